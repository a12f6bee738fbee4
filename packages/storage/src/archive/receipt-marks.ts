/**
 * A set of idempotency receipts. There can be millions per day, so only a 44-bit hash of each is stored. A false
 * positive (rarer than one in a million) causes a newer receipt to be copied too.
 */
import { createHash } from 'node:crypto'
import type { Receipt } from '@joinery/sync'

/** Number of shards. A single `Set` would block the process when it grows, and holds at most 16 million items. */
const SETS = 4_096

export class ReceiptMarks {
  readonly #sets = new Map<number, Set<number>>()

  add(receipt: Receipt): void {
    const [at, mark] = markOf(receipt)
    const set = this.#sets.get(at)
    if (set === undefined) this.#sets.set(at, new Set([mark]))
    else set.add(mark)
  }

  has(receipt: Receipt): boolean {
    const [at, mark] = markOf(receipt)
    return this.#sets.get(at)?.has(mark) ?? false
  }
}

/** Hashes the receipt's content as well as its key, so that a replaced receipt counts as different. */
function markOf({ scope, key, requestHash, answer, expiresAtMs }: Receipt): readonly [number, number] {
  const digest = createHash('sha256')
    .update(JSON.stringify([scope, key, requestHash, answer, expiresAtMs]))
    .digest()
  return [digest.readUInt16BE(0) % SETS, digest.readInt32BE(2)]
}

/** Refuses writes that would make a document too large, and keeps its log short. */

import { type Doc, isSnapshot } from '@joinery/core'
import { type DocumentKey, type NewEntry, quotaExceeded, SessionRefusal } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { labelOf, nameOf } from '../../documents/document-name.ts'
import type { SizeGuard } from '../../documents/size-guard.ts'
import { ServerError } from '../../errors.ts'
import { type Bounds, exceeds, NO_SIZE, plus, type Size } from './bounds.ts'
import { Downloads } from './downloads.ts'
import type { Ledger, Ledgers } from './ledgers.ts'
import { isLogLong, shorten } from './shorten.ts'
import { STRUCTURE, sizeOf, weightOf } from './weight.ts'

/** A write in progress. */
interface Write {
  readonly ledger: Ledger
  /** The changes that did not fit in earlier attempts. */
  readonly refused: Set<Uint8Array>
  /** What this attempt has applied. */
  added: Size
  needsCompaction: boolean
}

/** Aborts an attempt that has applied too much. The committer then evicts the document. */
class Overgrown extends Error {}

const RECOVERY_RETRY_MS = 900_000
const LARGE_WRITES = 'size:large'
const COMPACTING = 'the log of the document must be compacted first: retry'

export class DocumentSizeGuard implements SizeGuard {
  readonly downloads: Downloads
  readonly #parts: ServiceParts
  readonly #ledgers: Ledgers
  readonly #bounds: Bounds
  readonly #writes = new Map<string, Write>()
  /** How much of a ledger's weight was found to be overwritten or deleted content. */
  readonly #obsolete = new WeakMap<Doc, { readonly ledger: Ledger; readonly weight: number }>()

  constructor(parts: ServiceParts, ledgers: Ledgers, bounds: Bounds) {
    this.#parts = parts
    this.#ledgers = ledgers
    this.#bounds = bounds
    this.downloads = new Downloads(ledgers, bounds)
  }

  residentBytes(key: DocumentKey): number {
    return (this.#ledgers.peek(key) ?? this.#writes.get(nameOf(key))?.ledger)?.content.weight ?? 0
  }

  async bytesToLoad(key: DocumentKey): Promise<number> {
    const ledger = await this.#ledgers.of(key)
    return this.#ledgers.isLoadable(ledger) ? ledger.content.weight : 0
  }

  compacts(key: DocumentKey): boolean {
    return this.residentBytes(key) > this.#bounds.copyWeightMax
  }

  write<A>(key: DocumentKey, task: () => Promise<A>, incomingBytes: number): Promise<A> {
    const { mutex } = this.#parts
    return mutex.run(`size:document:${nameOf(key)}`, async () => {
      const { content } = await this.#ledgers.of(key)
      const isLarge = content.weight + STRUCTURE * incomingBytes > this.#bounds.concurrentWeightMax
      return isLarge ? mutex.run(LARGE_WRITES, () => this.#write(key, task)) : this.#write(key, task)
    })
  }

  async #write<A>(key: DocumentKey, task: () => Promise<A>): Promise<A> {
    // A restore or a crash can leave a long log.
    await this.#shorten(key, false)
    const ledger = await this.#ledgers.of(key)
    const write: Write = { ledger, refused: new Set(), added: NO_SIZE, needsCompaction: false }
    this.#writes.set(nameOf(key), write)
    try {
      return await untilItFits(task)
    } finally {
      this.#writes.delete(nameOf(key))
      await this.#shorten(key, write.needsCompaction)
    }
  }

  afterAttempt(key: DocumentKey): void {
    this.#writeOf(key).added = NO_SIZE
  }

  admit<A>(key: DocumentKey, doc: Doc, change: Uint8Array, apply: () => A): A {
    const write = this.#writeOf(key)
    const size = sizeOf(change)
    const isRecovery = isSnapshot(change)
    const { writable } = isRecovery ? this.#bounds.recovering : this.#bounds
    const mayTry = size.bytes <= this.#bounds.trialBytesMax || isRecovery
    const isHopeless = write.refused.has(change) || this.#isTooLarge(write, size, writable)
    if (isHopeless || !(mayTry || this.#fits(write, doc, size.weight))) {
      throw isRecovery ? this.#refuseRecovery(key) : new SessionRefusal('payload_too_large', this.#tooLarge(key))
    }
    if (!this.#hasLogRoom(write, size, writable)) {
      throw new SessionRefusal('rate_limited', COMPACTING, { retryAfterMs: this.#parts.sessionLimits.retryAfterMs })
    }
    const applied = apply()
    write.added = plus(write.added, size)
    if (this.#fits(write, doc, 0)) return applied
    write.refused.add(change)
    throw new Overgrown()
  }

  checkEdited(key: DocumentKey, doc: Doc, entries: readonly NewEntry[]): void {
    const write = this.#writeOf(key)
    const size = entries.map(({ change }) => sizeOf(change)).reduce(plus, NO_SIZE)
    if (this.#isTooLarge(write, size) || !this.#fits({ ...write, added: size }, doc, 0)) {
      throw new ServerError('LIMIT_EXCEEDED', this.#tooLarge(key))
    }
    if (!this.#hasLogRoom(write, size)) throw new ServerError('OVERLOADED', COMPACTING)
  }

  #writeOf(key: DocumentKey): Write {
    const write = this.#writes.get(nameOf(key))
    if (write === undefined) throw new Error('expected a call inside write()')
    return write
  }

  #tooLarge({ id }: DocumentKey): string {
    const limit = `documentBytesMax (${this.#bounds.weightMax} bytes, including structure)`
    return `the change would make the document "${id}" exceed ${limit}: delete content, or use another document`
  }

  /** Clients report this code and try again. After a final refusal, they would give up silently. */
  #refuseRecovery(key: DocumentKey): SessionRefusal {
    const message = `the lost changes cannot be recovered, because ${this.#tooLarge(key)}`
    const refusal = new SessionRefusal(quotaExceeded, message, { retryAfterMs: RECOVERY_RETRY_MS })
    this.#parts.onWarning?.(`${labelOf(key)} could not be recovered from a device`, refusal)
    return refusal
  }

  /** Whether a change cannot be stored even after a compaction. */
  #isTooLarge({ ledger, added }: Write, size: Size, writable = this.#bounds.writable): boolean {
    const isCompact = ledger.content.bytes + added.bytes === ledger.snapshot.bytes
    return size.weight > this.#bounds.weightMax || (isCompact && exceeds(plus(ledger.snapshot, size), writable))
  }

  #hasLogRoom(write: Write, size: Size, writable = this.#bounds.writable): boolean {
    const isFull = exceeds(plus(plus(write.ledger.content, write.added), size), writable)
    write.needsCompaction ||= isFull
    return !isFull
  }

  /** Whether a document has room for `more`. Encodes it only if the sum of its changes says otherwise. */
  #fits({ ledger, added }: Write, doc: Doc, more: number): boolean {
    const sum = ledger.content.weight + added.weight
    // A document that is already above the limit may shrink.
    const room = Math.max(this.#bounds.weightMax, ledger.snapshot.weight) - more
    const obsolete = this.#obsolete.get(doc)
    if (sum - (obsolete?.ledger === ledger ? obsolete.weight : 0) <= room) return true
    const weight = weightOf(doc.snapshot())
    this.#obsolete.set(doc, { ledger, weight: sum - weight })
    return weight <= room
  }

  async #shorten(key: DocumentKey, isForced: boolean): Promise<void> {
    const [parts, bounds] = [this.#parts, this.#bounds]
    try {
      const ledger = await this.#ledgers.of(key)
      if (!this.#ledgers.isLoadable(ledger) || !(isForced || isLogLong(parts, bounds, ledger))) return
      await shorten(parts, bounds, key, !isForced && ledger.snapshot.weight <= bounds.copyWeightMax)
    } catch (error) {
      // The write itself is unaffected. If compaction keeps failing, `#hasLogRoom` stops further writes.
      parts.onWarning?.(`the history of ${labelOf(key)} could not be compacted`, error)
    }
  }
}

/** Terminates because each failed attempt marks another change as refused. */
async function untilItFits<A>(task: () => Promise<A>): Promise<A> {
  for (;;) {
    try {
      return await task()
    } catch (error) {
      if (!(error instanceof Overgrown)) throw error
    }
  }
}

/** Keeps what a load reads of a document, its snapshot and the changes after it, small enough for memory. */

import { isSnapshot } from '@joinery/core'
import { type DocumentKey, type NewEntry, SessionRefusal } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { labelOf, nameOf } from '../../documents/document-name.ts'
import type { LoadGuard } from '../../documents/load-guard.ts'
import { STRUCTURE } from '../../documents/weight.ts'
import { ServerError } from '../../errors.ts'
import { type Bounds, exceeds, NO_SIZE, plus, type Size, sizeOf } from './bounds.ts'
import { Downloads } from './downloads.ts'
import type { Ledger, Ledgers } from './ledgers.ts'
import { isLogLong, shorten } from './shorten.ts'

/** A write in progress. */
interface Write {
  readonly ledger: Ledger
  /** What this attempt has applied. */
  added: Size
  needsCompaction: boolean
}

const LARGE_WRITES = 'size:large'
const COMPACTING = 'the log of the document must be compacted first: retry'

export class StoredSizeGuard implements LoadGuard {
  readonly downloads: Downloads
  readonly #parts: ServiceParts
  readonly #ledgers: Ledgers
  readonly #bounds: Bounds
  readonly #writes = new Map<string, Write>()

  constructor(parts: ServiceParts, ledgers: Ledgers, bounds: Bounds) {
    this.#parts = parts
    this.#ledgers = ledgers
    this.#bounds = bounds
    this.downloads = new Downloads(ledgers, bounds)
  }

  async bytesToLoad(key: DocumentKey): Promise<number> {
    const ledger = await this.#ledgers.of(key)
    return this.#ledgers.isLoadable(ledger) ? ledger.content.weight : 0
  }

  compacts(key: DocumentKey): boolean {
    const ledger = this.#ledgers.peek(key) ?? this.#writes.get(nameOf(key))?.ledger
    return ledger !== undefined && ledger.content.weight > this.#bounds.copyWeightMax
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
    const write: Write = { ledger, added: NO_SIZE, needsCompaction: false }
    this.#writes.set(nameOf(key), write)
    try {
      return await task()
    } finally {
      this.#writes.delete(nameOf(key))
      await this.#shorten(key, write.needsCompaction)
    }
  }

  afterAttempt(key: DocumentKey): void {
    this.#writeOf(key).added = NO_SIZE
  }

  admit(key: DocumentKey, change: Uint8Array): boolean {
    const write = this.#writeOf(key)
    const size = sizeOf(change)
    const { writable } = isSnapshot(change) ? this.#bounds.recovering : this.#bounds
    if (this.#isTooLarge(write, size, writable)) return false
    if (!this.#hasLogRoom(write, size, writable)) {
      throw new SessionRefusal('rate_limited', COMPACTING, { retryAfterMs: this.#parts.sessionLimits.retryAfterMs })
    }
    write.added = plus(write.added, size)
    return true
  }

  admitEdited(key: DocumentKey, entries: readonly NewEntry[]): boolean {
    const write = this.#writeOf(key)
    const size = entries.map(({ change }) => sizeOf(change)).reduce(plus, NO_SIZE)
    if (this.#isTooLarge(write, size)) return false
    if (!this.#hasLogRoom(write, size)) throw new ServerError('OVERLOADED', COMPACTING)
    return true
  }

  #writeOf(key: DocumentKey): Write {
    const write = this.#writes.get(nameOf(key))
    if (write === undefined) throw new Error('expected a call inside write()')
    return write
  }

  /** Whether a change cannot be stored even after a compaction. */
  #isTooLarge({ ledger, added }: Write, size: Size, writable = this.#bounds.writable): boolean {
    const isCompact = ledger.content.bytes + added.bytes === ledger.snapshot.bytes
    return isCompact && exceeds(plus(ledger.snapshot, size), writable)
  }

  #hasLogRoom(write: Write, size: Size, writable = this.#bounds.writable): boolean {
    const isFull = exceeds(plus(plus(write.ledger.content, write.added), size), writable)
    write.needsCompaction ||= isFull
    return !isFull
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

/** Compares the replica's table with the bucket, to find entries that vanished or that the reader was not sent. */
import type { StreamState } from '@nats-io/jetstream'
import type { Replica } from '../merge/replica.ts'
import type { BucketReader } from './bucket-reader.ts'
import { Gate } from './gate.ts'
import { keyOf, streamOf, subjectOf } from './names.ts'
import { replay } from './replay.ts'
import type { Site } from './site.ts'

/** After reading the bucket, the agent waits this many times as long before it does so again. */
const REST = 4

export class BucketComparison {
  readonly #site: Site
  readonly #replica: Replica
  readonly #reader: BucketReader
  #failures = 0
  /** The last revision seen before NATS was next unavailable. A server that crashed then may have lost entries. */
  #sound = { outages: 0, last: 0 }
  #before: StreamState | undefined
  #dueMs = 0

  constructor(site: Site, replica: Replica, reader: BucketReader) {
    this.#site = site
    this.#replica = replica
    this.#reader = reader
  }

  /** Records that the state of the bucket was unavailable. */
  failed(): void {
    this.#failures += 1
  }

  /**
   * Reads the bucket again if its state suggests a difference.
   *
   * @param stored the table's number of entries before the state was requested
   */
  async compare(state: StreamState, stored: number): Promise<void> {
    // The reader gets the time between two calls to receive what the state counts.
    const { num_subjects: counted = 0, last_seq: due = 0 } = (this.#reader.isCaughtUp && this.#before) || {}
    this.#before = state
    const isSound = this.#outages === this.#sound.outages
    if (isSound) this.#sound.last = state.last_seq
    const beganMs = performance.now()
    if (beganMs < this.#dueMs) return
    const differs = !isSound || (state.num_subjects ?? 0) < stored || this.#replica.table.stored < counted
    const gap = this.#reader.takeGap(due)
    if (!differs && gap === undefined) return
    this.#dueMs = Number.POSITIVE_INFINITY
    await this.#read(differs ? undefined : gap, state.last_seq)
    this.#dueMs = performance.now() + REST * (performance.now() - beganMs)
  }

  /** Looks up keys whose entries may have vanished. See `Replica.check` for `intact`. */
  async check(keys: Iterable<string>, intact: number): Promise<void> {
    const { limits, retry } = this.#site
    const gate = new Gate(limits.entriesConcurrentMax)
    for (const key of keys) {
      const leave = await gate.enter()
      void retry('check an entry', () => this.#replica.check(key, intact)).finally(leave)
    }
    await gate.enter(0, limits.entriesConcurrentMax)
  }

  get #outages(): number {
    return this.#site.publisher.breaks + this.#failures
  }

  /** Compares the revisions from `from` through `last`, or by default the last revisions of all keys. */
  async #read(from: number | undefined, last: number): Promise<void> {
    const { bucket } = this.#site
    const { table } = this.#replica
    const outages = this.#outages
    const doubtful = new Set(from === undefined ? table.keys().filter((key) => table.revisionOf(key) !== 0) : [])
    let survivor = 0
    const entries = replay(this.#site, {
      stream: streamOf(bucket),
      subject: subjectOf(bucket, '>'),
      from,
      headersOnly: true,
    })
    for await (const { subject, seq } of entries) {
      const key = keyOf(bucket, subject)
      const known = table.revisionOf(key) ?? 0
      if (seq === known) doubtful.delete(key)
      if (seq === known && seq <= this.#sound.last) survivor = seq
      if (seq > known) doubtful.add(key)
      if (seq >= last) break
    }
    await this.check(doubtful, this.#outages === this.#sound.outages ? last + 1 : survivor)
    if (from === undefined) this.#sound.outages = outages
  }
}

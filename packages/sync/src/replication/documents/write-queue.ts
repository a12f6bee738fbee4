/**
 * Queues store writes. Each replica has at most one write in flight; parts staged meanwhile are batched into the next
 * one. Long logs are compacted into snapshots.
 */
import type { Context } from '../context.ts'
import type { DocumentIndex } from './document-index.ts'
import type { PendingWrite, StagedPart } from './parts.ts'
import type { DocumentReplica } from './replica.ts'
import type { Residents } from './residents.ts'
import { summaryOf } from './summary.ts'

/** Length above which expired entries are pruned from `replica.recent`. */
const RECENT_MAX = 1_000

/**
 * While this much is being replaced in the store, further documents are compacted only after their next write. No edit
 * waits for a compaction, so they would otherwise pile up, each keeping its document in memory.
 */
const REPLACING_BYTES_MAX = 2_097_152

export type OnDurable = (replica: DocumentReplica, parts: readonly StagedPart[]) => void

export class WriteQueue {
  readonly #context: Context
  readonly #index: DocumentIndex
  readonly #residents: Residents
  readonly #onDurable: OnDurable
  readonly #failed = new Set<DocumentReplica>()
  readonly #writing = new Map<number, DocumentReplica>()
  #lastWrite = 0
  #replacingBytes = 0
  /** Number of bytes waiting to be stored, across all replicas. */
  stagedBytes = 0

  constructor(context: Context, index: DocumentIndex, residents: Residents, onDurable: OnDurable) {
    this.#context = context
    this.#index = index
    this.#residents = residents
    this.#onDurable = onDurable
  }

  get dueMs(): number {
    let due = Infinity
    for (const replica of this.#failed) due = Math.min(due, replica.writeAgainAtMs ?? due)
    return due
  }

  get isFull(): boolean {
    return this.stagedBytes > this.#context.limits.unstoredBytesMax
  }

  /** Queues applied changes and snapshots for storage. */
  stage(replica: DocumentReplica, parts: readonly StagedPart[]): void {
    for (const part of parts) {
      replica.staged.push(part)
      replica.stagedCount += 1
      for (const { actor, first } of part.headers) replica.recent.push({ actor, first, atMs: this.#context.nowMs })
      this.stagedBytes += part.bytes.length
    }
    if (replica.recent.length > RECENT_MAX) {
      replica.youngerThan(this.#context.nowMs - this.#context.limits.repairAgeMs)
    }
    this.writeNext(replica)
  }

  /** Issues a replica's next write, unless there is nothing to write or a write is in flight. */
  writeNext(replica: DocumentReplica): void {
    const { staged, tombstone, histories } = replica
    const isRewrite = replica.rewritten < replica.rewrites
    if (replica.writing !== undefined || replica.awaitsSuccessor || (staged.length === 0 && !isRewrite)) return
    const news = staged.map(({ bytes }) => bytes)
    // Without `keepsChanges`, the staged parts of a rewrite already start with a full snapshot.
    const content = (isRewrite && histories?.keepsChanges ? histories.parts() : undefined) ?? news
    const parts = tombstone === undefined ? content : [tombstone]
    const kind = tombstone !== undefined ? 'end' : replica.condition === 'damaged' || isRewrite ? 'replace' : 'append'
    this.#write(replica, kind, parts, staged.length)
  }

  #write(replica: DocumentReplica, kind: PendingWrite['kind'], parts: readonly Uint8Array[], count: number): void {
    const before = kind === 'append' ? replica.logBytes : 0
    const logBytes = parts.reduce((sum, part) => sum + part.length, before)
    this.#lastWrite += 1
    const write = this.#lastWrite
    replica.writing = { write, count, kind, logBytes, rewrites: replica.rewrites }
    replica.writeAgainAtMs = undefined
    this.#failed.delete(replica)
    this.#writing.set(write, replica)
    if (kind === 'replace') this.#replacingBytes += logBytes
    const summary = summaryOf(this.#context.hashKey, replica, replica.staged.slice(0, count))
    this.#context.emit({ type: 'write', write: { ...replica.key, write, kind, parts, summary } })
  }

  stored(write: number): void {
    const replica = this.#writing.get(write)
    const writing = replica?.writing
    if (replica === undefined || writing?.write !== write) return
    this.#end(write, replica)
    const parts = this.#settle(replica, writing)
    for (const { ticket, headers } of parts) {
      if (ticket !== undefined) this.#context.emit({ type: 'admitted', ticket, headers })
    }
    if (replica.condition === 'damaged' && writing.kind === 'replace') {
      replica.note('replaced')
      this.#context.emit({ type: 'repaired', life: replica.key })
    }
    this.#onDurable(replica, parts)
    while ((replica.onceDurable[0]?.count ?? Infinity) <= replica.storedCount) {
      replica.onceDurable.shift()?.task()
    }
    // Track a deleted document even if it is not loaded, so that it is eventually evicted to `DeletedIndex`.
    if (this.#residents.has(replica) || replica.tombstone !== undefined) this.#residents.keep(replica)
    const wasHeld = replica.isHeld
    replica.isHeld = false
    // Compact before the paused tasks resume and start another write.
    this.#fold(replica)
    if (wasHeld && !replica.isHeld) this.#residents.runTasks(replica)
    this.writeNext(replica)
  }

  #end(write: number, replica: DocumentReplica): void {
    if (replica.writing?.kind === 'replace') this.#replacingBytes -= replica.writing.logBytes
    this.#writing.delete(write)
    replica.writing = undefined
  }

  /** Records that a write is durable, and returns its parts. */
  #settle(replica: DocumentReplica, { count, kind, logBytes, rewrites }: PendingWrite): readonly StagedPart[] {
    const parts = replica.staged.splice(0, count)
    for (const { bytes, knows } of parts) {
      this.stagedBytes -= bytes.length
      if (replica.tombstone === undefined) replica.markDurable(knows)
    }
    replica.storedCount += parts.length
    replica.logBytes = logBytes
    if (kind === 'replace') replica.snapshotBytes = logBytes
    if (kind !== 'append') replica.rewritten = rewrites
    this.#index.update(replica)
    return parts
  }

  failed(write: number): void {
    const replica = this.#writing.get(write)
    if (replica === undefined) return
    this.#end(write, replica)
    replica.writeAgainAtMs = this.#context.nowMs + this.#context.limits.writeAgainMs
    this.#failed.add(replica)
  }

  wake(): void {
    for (const replica of this.#failed) {
      if ((replica.writeAgainAtMs ?? 0) > this.#context.nowMs) continue
      // Clear the failure here, because a failed compaction may leave nothing to retry.
      this.#failed.delete(replica)
      this.writeNext(replica)
      if (replica.writing === undefined) this.#fold(replica)
    }
  }

  /** Compacts a long log into a snapshot. The snapshot must contain only durable changes. */
  #fold(replica: DocumentReplica): void {
    const { document, histories, tombstone, staged, logBytes } = replica
    if (histories?.keepsChanges || document === undefined || tombstone !== undefined) return
    const foldBytes = Math.max(this.#context.limits.foldBytesMin, 4 * replica.snapshotBytes)
    if (logBytes < foldBytes || this.#replacingBytes > REPLACING_BYTES_MAX) return
    if (staged.length > 0) {
      // Pause edits until the next write completes. Otherwise, a continuously edited document would never be compacted.
      if (logBytes >= 2 * foldBytes) replica.isHeld = true
      return
    }
    const parts = histories?.parts()
    if (parts !== undefined) this.#write(replica, 'replace', parts, 0)
    // Unknown types prevent compaction. Do not retry or pause edits again until the log is four times as long.
    else replica.snapshotBytes = logBytes
  }
}

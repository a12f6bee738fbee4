/** A node's documents: metadata (`index`), the in-memory cache (`residents`) and pending writes (`writes`). */
import type { SchemaDoc } from '@joinery/core'
import { needsRepair, repair } from '@joinery/core/internal'
import type { Context } from '../context.ts'
import type { IncarnationKey } from '../messages/messages.ts'
import type { StoredIncarnation } from '../ports.ts'
import { DocumentIndex } from './document-index.ts'
import type { ForkPolicy } from './fork-policy.ts'
import { Intake, IntakeResult } from './intake.ts'
import type { StagedPart, Via } from './parts.ts'
import type { DocumentReplica } from './replica.ts'
import { Residents } from './residents.ts'
import { isForkedSummary, readDeleted, readEpoch, readSummary } from './summary.ts'
import { joinTombstones } from './tombstone.ts'
import { type OnDurable, WriteQueue } from './write-queue.ts'

export interface DocumentsParts {
  readonly policy: (documents: Documents) => ForkPolicy
  /** Called when a replica's changes or snapshots have become durable. */
  readonly onDurable: OnDurable
}

export class Documents {
  readonly index: DocumentIndex
  readonly residents: Residents
  readonly writes: WriteQueue
  readonly policy: ForkPolicy
  readonly #context: Context

  constructor(context: Context, { policy, onDurable }: DocumentsParts) {
    this.#context = context
    this.index = new DocumentIndex(context.hashKey, context.limits.earlyBytesMax)
    this.policy = policy(this)
    this.residents = new Residents(context, this.index, this.policy)
    this.writes = new WriteQueue(context, this.index, this.residents, onDurable)
  }

  get dueMs(): number {
    return Math.min(this.writes.dueMs, this.residents.dueMs, this.policy.dueMs)
  }

  wake(): void {
    this.writes.wake()
    this.residents.wake()
    this.policy.wake()
  }

  start(stored: readonly StoredIncarnation[]): void {
    const { hashKey } = this.#context
    for (const { document, incarnation, ended, summary } of stored) {
      const key = { document, incarnation }
      const deleted = ended ? readDeleted(hashKey, summary) : undefined
      // Skip `DeletedIndex` if an earlier message has already created a replica for this document.
      if (deleted !== undefined && this.index.peek(key) === undefined) {
        this.index.restoreDeleted(key, deleted)
        continue
      }
      const replica = this.index.find(key) ?? this.index.create(key)
      const sum = ended || !this.policy.isCurrent(summary) ? undefined : readSummary(hashKey, summary)
      if (sum !== undefined) {
        replica.restore(sum)
        this.index.update(replica)
      }
      if (summary) replica.epoch = readEpoch(summary)
      if (ended) replica.note('found-deleted')
      if (sum === undefined || isForkedSummary(summary)) this.residents.loadLater(replica)
    }
  }

  /** Returns the replica for a key, creating it if necessary. Returns undefined if that would exceed `livesMax`. */
  obtain(key: IncarnationKey): DocumentReplica | undefined {
    const known = this.index.find(key)
    if (known !== undefined || this.index.held >= this.#context.limits.livesMax) return known
    const replica = this.index.create(key)
    this.residents.begin(replica)
    return replica
  }

  /** Applies changes and snapshots received from a peer or submitted locally. The replica must be in memory. */
  take(replica: DocumentReplica, parts: readonly Uint8Array[], via: Via | undefined): IntakeResult {
    const { document, tombstone } = replica
    if (document === undefined || tombstone !== undefined) return new IntakeResult()
    if (this.writes.isFull) return new IntakeResult(['REPLICATION_BUSY'])
    const result = new Intake(replica, document, via).take(parts)
    this.writes.stage(replica, [...result.news, ...repairOf(replica, document)])
    if (via !== undefined && result.news.length > 0) {
      this.#context.emit({ type: 'changed', life: replica.key, headers: result.headers })
    }
    this.policy.taken(replica, result, via)
    return result
  }

  /** Deletes the local replica in response to a local call or a peer's tombstone. */
  delete(
    replica: DocumentReplica,
    tombstone: Uint8Array,
    how: { readonly ticket: number } | { readonly via: Via },
  ): void {
    const joined = joinTombstones(replica.tombstone, tombstone)
    if (joined === replica.tombstone) return
    replica.tombstone = joined
    replica.document = undefined
    replica.histories = undefined
    replica.blocked.clear()
    this.writes.stage(replica, [{ bytes: joined, knows: [], headers: [], ...how }])
    if ('via' in how) this.#context.emit({ type: 'changed', life: replica.key, headers: [] })
    this.residents.runTasks(replica)
  }
}

/** Writes content again that a peer has purged while this node edited it. */
function repairOf(replica: DocumentReplica, document: SchemaDoc): StagedPart[] {
  const change = needsRepair(document) && replica.condition !== 'damaged' && repair(document).change
  return change ? [replica.written(change)] : []
}

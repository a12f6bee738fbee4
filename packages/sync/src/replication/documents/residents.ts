/**
 * The cache of loaded documents. Documents are loaded on demand, and evicted when the cache is full unless they have
 * state that exists only in memory. Also handles content that the store has lost.
 */
import { CoreError } from '@joinery/core'
import type { Context } from '../context.ts'
import { sameHash } from '../hash64.ts'
import type { IncarnationKey } from '../messages/messages.ts'
import type { ActorChoice } from '../ports.ts'
import type { DocumentIndex } from './document-index.ts'
import type { ForkPolicy } from './fork-policy.ts'
import { LoadQueue } from './load-queue.ts'
import type { DocumentReplica } from './replica.ts'
import { readSummary } from './summary.ts'
import { isTombstone } from './tombstone.ts'

/** Retry delay for a tombstone that cannot be read. */
const UNREADABLE_MS = 5_000

/** Maximum number of eviction candidates examined per call. */
const LOOKS_MAX = 8

/** Returns whether a replica cannot be evicted, because it has unstored state or a task has pinned it. */
const isNeeded = ({ staged, writing, blocked, condition, isPrivate, pins }: DocumentReplica): boolean =>
  staged.length > 0 || writing !== undefined || blocked.size > 0 || condition === 'damaged' || isPrivate || pins > 0

/** Returns whether a replica is being read, written or repaired, or a task has pinned it. */
const isBusy = ({ loading, writing, condition, pins }: DocumentReplica): boolean =>
  loading || writing !== undefined || condition === 'damaged' || pins > 0

export class Residents {
  readonly #context: Context
  readonly #index: DocumentIndex
  readonly #policy: ForkPolicy
  readonly #loads: LoadQueue
  /** Loaded replicas, least recently used first. */
  readonly #resident = new Set<DocumentReplica>()
  /** Retry times for replicas with an unreadable tombstone, earliest first. */
  readonly #unreadable = new Map<DocumentReplica, number>()

  constructor(context: Context, index: DocumentIndex, policy: ForkPolicy) {
    this.#context = context
    this.#index = index
    this.#policy = policy
    this.#loads = new LoadQueue((replica) => context.emit({ type: 'load', life: replica.key }))
  }

  get dueMs(): number {
    const [dueMs = Infinity] = this.#unreadable.values()
    return dueMs
  }

  wake(): void {
    for (const [replica, atMs] of this.#unreadable) {
      if (atMs > this.#context.nowMs) break
      this.#unreadable.delete(replica)
      this.#loads.ask(replica)
    }
  }

  /** The stored size of the loaded replicas. */
  get bytes(): number {
    let bytes = 0
    for (const { logBytes } of this.#resident) bytes += logBytes
    return bytes
  }

  has(replica: DocumentReplica): boolean {
    return this.#resident.has(replica)
  }

  /** Creates an empty document for a new replica. */
  begin(replica: DocumentReplica): void {
    replica.document = this.#policy.open(replica, [], 'own')
    this.keep(replica)
  }

  /** Whether a replica can be read and written without waiting. */
  isReady({ document, isHeld, tombstone }: DocumentReplica): boolean {
    return (document !== undefined && !isHeld) || tombstone !== undefined
  }

  /** Runs a task once the replica is loaded, or immediately if it is ready. */
  whenLoaded(replica: DocumentReplica, task: () => void): void {
    if (this.isReady(replica)) {
      task()
      return
    }
    // A forgotten replica would wait for its content forever, and occupy one of the concurrent reads.
    if (this.#index.peek(replica.key) !== replica) return
    replica.onceLoaded.push(task)
    if (replica.document === undefined && !this.#unreadable.has(replica)) this.#loads.ask(replica)
  }

  /** Like `whenLoaded`, but pins `others` in memory while waiting. */
  whenLoadedBeside(others: readonly DocumentReplica[], replica: DocumentReplica, task: () => void): void {
    for (const other of others) other.pins += 1
    this.whenLoaded(replica, () => {
      for (const other of others) other.pins -= 1
      task()
    })
  }

  /** Runs a task once the replica has no pending writes, possibly immediately. Later edits queue behind it. */
  whenStored(replica: DocumentReplica, task: () => void): void {
    if (replica.tombstone !== undefined) return
    if (replica.staged.length === 0 && replica.writing === undefined) task()
    else {
      replica.isHeld = true
      this.whenLoaded(replica, () => this.whenStored(replica, task))
    }
  }

  /** Runs the tasks that were waiting for a replica to become ready. */
  runTasks(replica: DocumentReplica): void {
    const tasks = replica.onceLoaded
    replica.onceLoaded = []
    for (const [at, task] of tasks.entries()) {
      task()
      if (!replica.isHeld) continue
      // This task is waiting for the pending write. Requeue the other tasks so that none starts a new write first.
      replica.onceLoaded.push(...tasks.slice(at + 1))
      return
    }
  }

  /** Loads a replica with low priority. */
  loadLater(replica: DocumentReplica): void {
    this.#loads.askLater(replica)
  }

  loaded(key: IncarnationKey, parts: readonly Uint8Array[], summary?: string): void {
    const replica = this.#index.peek(key)
    if (replica === undefined || !replica.loading) return
    if (!this.#open(replica, parts, summary)) {
      this.damaged(key)
      return
    }
    replica.note('loaded')
    this.#loads.end(replica)
    replica.logBytes = parts.reduce((sum, part) => sum + part.length, 0)
    replica.snapshotBytes = parts[0]?.length ?? 0
    if (parts.length > 0) this.#index.update(replica)
    this.keep(replica)
    this.#policy.loaded(replica)
    this.runTasks(replica)
  }

  /** Builds the replica from its stored parts. Returns false if they are damaged. */
  #open(replica: DocumentReplica, parts: readonly Uint8Array[], summary: string | undefined): boolean {
    if (parts.length === 1 && isTombstone(parts[0])) {
      replica.tombstone = parts[0]
      return true
    }
    try {
      replica.useDocument(this.#policy.open(replica, parts, 'own'))
    } catch (error) {
      if (error instanceof CoreError) return false
      throw error
    }
    const sum = parts.length === 0 ? undefined : readSummary(this.#context.hashKey, summary)
    if (sum !== undefined && !sameHash(sum, replica.sum)) return false
    return replica.condition !== 'suspect' || replica.histories?.isSound() !== false
  }

  /** Handles lost content by resetting the replica to empty, so that peers send the whole document again. */
  damaged(key: IncarnationKey): void {
    const replica = this.#index.peek(key)
    if (replica === undefined) return
    this.#loads.end(replica)
    replica.note('unreadable')
    if (replica.condition === 'evicted') {
      replica.loading = true
      this.#unreadable.set(replica, this.#context.nowMs + UNREADABLE_MS)
      return
    }
    this.#index.removeFromDigest(replica)
    replica.useDocument(this.#policy.open(replica, [], 'new'))
    this.keep(replica)
    this.runTasks(replica)
  }

  /**
   * Refetches a replica whose state differs from that of most peers. A signed replica is instead
   * reloaded and verified (unless it is pinned or has pending writes), because the majority may be malicious.
   */
  outvoted(replica: DocumentReplica): void {
    if (!replica.histories?.keepsChanges) {
      this.damaged(replica.key)
      return
    }
    if (replica.staged.length > 0 || replica.writing !== undefined || replica.pins > 0) return
    replica.note('outvoted')
    this.#resident.delete(replica)
    replica.unload()
    this.whenLoaded(replica, () => {})
  }

  /**
   * Switches this node to a new actor after a restore from backup. A restore is detected when peers have changes by the
   * current actor that this node lacks. Those changes are then fetched from the peers.
   */
  renew(replica: DocumentReplica, then: () => void): void {
    const lost = replica.document?.actor.id
    replica.whenDurable(() => {
      if (replica.document?.actor.id === lost) {
        if (!this.reopen(replica)) return
        this.#context.emit({ type: 'renewed', life: replica.key })
      }
      then()
    })
    // Also switch the other loaded documents that use the old actor, without waiting for a peer to report them.
    for (const other of this.#resident) {
      if (other === replica || other.document?.actor.id !== lost) continue
      other.whenDurable(() => {
        if (other.document?.actor.id === lost) this.reopen(other)
      })
    }
  }

  /** Reopens the document with the same content and a fresh actor. Returns false if that is impossible. */
  reopen(replica: DocumentReplica): boolean {
    const parts = replica.histories?.parts()
    if (parts === undefined) return false
    this.replace(replica, parts, 'new')
    return true
  }

  /** Rebuilds the in-memory document from `parts`, treating all of them as durable. */
  replace(replica: DocumentReplica, parts: readonly Uint8Array[], choice: ActorChoice): void {
    replica.blocked.clear()
    replica.useDocument(this.#policy.open(replica, parts, choice))
  }

  /** Marks a replica as recently used, and evicts the least recently used ones if the cache is full. */
  keep(replica: DocumentReplica): void {
    this.#resident.delete(replica)
    this.#resident.add(replica)
    let looks = LOOKS_MAX
    for (const old of this.#resident) {
      if (this.#resident.size <= this.#context.limits.documentsLoadedMax || looks === 0) return
      looks -= 1
      this.#resident.delete(old)
      if (old === replica || isNeeded(old)) {
        // Move this replica to the end, so that later calls do not rescan the same unevictable replicas.
        this.#resident.add(old)
        continue
      }
      this.#unload(old)
    }
  }

  /** Evicts a fraction of the loaded replicas, least recently used first, except those that are needed. */
  evict(fraction: number): void {
    const sizeMax = (1 - fraction) * this.#resident.size
    for (const old of this.#resident) {
      if (this.#resident.size <= sizeMax) return
      this.release(old)
    }
  }

  /** Evicts a loaded replica, unless it is needed. */
  release(replica: DocumentReplica): void {
    if (!isNeeded(replica) && this.#resident.delete(replica)) this.#unload(replica)
  }

  #unload(replica: DocumentReplica): void {
    replica.unload()
    // Prune `recent`, which outlives the document.
    replica.youngerThan(this.#context.nowMs - this.#context.limits.repairAgeMs)
    if (replica.digestItem === undefined) this.#index.forget(replica)
    else if (replica.tombstone !== undefined) this.#index.evict(replica)
  }

  /** Forgets a replica that is being removed from the store. Nothing may be waiting for it. */
  forget(replica: DocumentReplica): void {
    this.#resident.delete(replica)
    replica.unload()
    this.#index.forget(replica)
  }

  /** Forgets a replica that has no content. */
  forgetIfEmpty(replica: DocumentReplica): void {
    const isEmpty = replica.digestItem === undefined && replica.staged.length === 0 && replica.blocked.size === 0
    if (!isEmpty || isBusy(replica)) return
    this.#resident.delete(replica)
    this.#index.forget(replica)
  }

  /**
   * Unloads a replica to discard buffered changes whose dependencies never arrived. Peers resend those changes. Returns
   * false if the replica is in use.
   */
  dropBlocked(replica: DocumentReplica): boolean {
    if (replica.staged.length > 0 || isBusy(replica)) return false
    this.#resident.delete(replica)
    replica.unload()
    this.forgetIfEmpty(replica)
    return true
  }
}

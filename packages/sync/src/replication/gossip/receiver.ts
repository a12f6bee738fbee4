/** Receives changes from peers: applies them, forwards new ones, and acknowledges them once they are durable. */
import { replicaOf } from '@joinery/core'
import { backoffMs } from '../../backoff.ts'
import { TokenBucket } from '../../session/server/token-bucket.ts'
import type { Context } from '../context.ts'
import type { Documents } from '../documents/documents.ts'
import type { StagedPart, Via } from '../documents/parts.ts'
import { PeerDeletions } from '../documents/peer-deletions.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { readTombstone, tombstoneRefusal } from '../documents/tombstone.ts'
import type { ReplicationErrorCode } from '../errors.ts'
import type { ChangesMessage, IncarnationChanges, IncarnationKey, NodeId } from '../messages/messages.ts'
import { Timers } from '../timers.ts'
import type { News } from './packets.ts'

export interface ReceiverParts {
  readonly documents: Documents
  /** Forwards a change, snapshot or tombstone to other peers. */
  readonly push: (news: News) => void
  /** Called when a repair delivered new data, which other peers may also be missing. */
  readonly repaired: (from: NodeId) => void
  /** Requests a peer's remaining changes by sending it the frontiers of these replicas. */
  readonly more: (from: NodeId, replicas: readonly DocumentReplica[]) => void
  /** Picks another peer to ask for missing changes, in case the previous peer does not send them. */
  readonly partner: (key: IncarnationKey) => NodeId | undefined
  /** Whether a node is in a different region from this node. */
  readonly isForeign: (node: NodeId) => boolean
}

/** A document with changes whose dependencies are missing. */
interface Gap {
  readonly replica: DocumentReplica
  readonly from: NodeId
  readonly tries: number
  /** The most recently requested ranges, as JSON. */
  readonly missing: string
}

/** Maximum number of ranges per request. Keeps a request within one message even with the longest actor names. */
const WANTED_RANGES_MAX = 256

/** The number of retries before backoff starts (as replies may simply be lost), and the maximum backoff factor. */
const EVEN_TRIES = 4
const ASK_GROWTH_MAX = 32

/**
 * Rate limits (burst and per second) on forwarding changes received by anti-entropy. Known and new documents have
 * separate limits. A node that exceeds them was offline or has just joined, so its peers already have the changes.
 */
const MISSED_MAX = { known: 32, unknown: 4 }

/** Maximum messages queued while one document loads. Further ones are dropped, and their senders retry. */
const WAITING_MAX = 256

export class Receiver {
  readonly #context: Context
  readonly #parts: ReceiverParts
  readonly #gaps = new Timers<Gap>()
  readonly #asked = new Set<DocumentReplica>()
  readonly #deletions: PeerDeletions
  readonly #missed: { readonly known: TokenBucket; readonly unknown: TokenBucket }
  /** Counters reported in the node's status. */
  readonly counted: { applied: number; duplicates: number; repaired: number; hopsMax: number } = {
    applied: 0,
    duplicates: 0,
    repaired: 0,
    hopsMax: 0,
  }

  constructor(context: Context, parts: ReceiverParts) {
    this.#context = context
    this.#parts = parts
    this.#deletions = new PeerDeletions(context, parts.documents)
    const bucket = (max: number): TokenBucket => new TokenBucket(max, max, context.nowMs)
    this.#missed = { known: bucket(MISSED_MAX.known), unknown: bucket(MISSED_MAX.unknown) }
  }

  get dueMs(): number {
    return this.#gaps.dueMs
  }

  /** @param onDone called with whether everything in the message, which must not be empty, is now durable. */
  receive(from: NodeId, message: ChangesMessage, onDone?: (isStored: boolean) => void): void {
    const { documents } = this.#parts
    let left = message.lives.length
    let complete = true
    const replicas: DocumentReplica[] = []
    const done = (durable: boolean): void => {
      if (!durable) complete = false
      left -= 1
      if (left === 0) onDone?.(complete)
      if (left > 0 || !complete) return
      if (message.push !== 0) this.#context.send(from, { kind: 'ack', pushes: [message.push] })
      if (message.more) this.#parts.more(from, replicas)
    }
    for (const changes of message.lives) {
      const replica = this.#context.distribution.accepts(changes, changes.ended) ? documents.obtain(changes) : undefined
      if (replica === undefined || replica.onceLoaded.length > WAITING_MAX) done(false)
      else {
        replicas.push(replica)
        documents.residents.whenLoaded(replica, () => {
          if (this.#take(from, message, replica, changes)) replica.whenDurable(() => done(true))
          else done(false)
          documents.residents.forgetIfEmpty(replica)
        })
      }
    }
  }

  /** Applies one document's changes. Returns true if all were applied or already known. */
  #take(from: NodeId, message: ChangesMessage, replica: DocumentReplica, changes: IncarnationChanges): boolean {
    const { documents } = this.#parts
    const before = replica.stagedCount
    const { cause, hops, told } = message
    const foreign = message.foreign || this.#parts.isForeign(from)
    const via: Via = { from, cause, hops: hops + 1, told, foreign }
    if (changes.ended) {
      const [tombstone] = changes.parts
      const code = this.#refusalOf(replica, tombstone)
      if (tombstone === undefined || code !== undefined) {
        this.#context.emit({ type: 'peer-refused', from, code: code ?? 'REPLICATION_MALFORMED' })
        return false
      }
      const hasEnded = this.#deletions.apply(replica, tombstone.slice(), via)
      this.#tell(replica, before)
      return hasEnded
    }
    if (replica.tombstone !== undefined) {
      if (this.#deletions.hadSeen(replica, changes.parts)) return true
      // Tell the sender about the deletion, so that it carries the change over to the next incarnation.
      this.#parts.more(from, [replica])
      return false
    }
    const taken = documents.take(replica, changes.parts, via)
    this.counted.applied += taken.headers.length
    this.counted.duplicates += taken.duplicates
    if (cause === 'repair') this.counted.repaired += taken.headers.length
    else if (taken.headers.length > 0) this.counted.hopsMax = Math.max(this.counted.hopsMax, via.hops)
    for (const code of taken.refused) this.#context.emit({ type: 'peer-refused', from, code })
    documents.policy.contested(replica, taken, from)
    this.#tell(replica, before)
    if (taken.reused) {
      documents.residents.renew(replica, () => this.#parts.more(from, [replica]))
      return false
    }
    if (taken.waiting > 0) this.#noteGap({ replica, from, tries: 0, missing: '' })
    return taken.waiting === 0 && taken.refused.length === 0 && !taken.isContested
  }

  /** Validates a tombstone. Returns an error code, or undefined if it is accepted. */
  #refusalOf(replica: DocumentReplica, tombstone: Uint8Array | undefined): ReplicationErrorCode | undefined {
    const { signing } = this.#context.options
    const end = tombstone && readTombstone(tombstone)
    if (end === undefined) return 'REPLICATION_MALFORMED'
    return signing && tombstoneRefusal(signing, replica.key, end)
  }

  /**
   * Forwards newly staged parts, each with its own `via`, since a buffered part may have come from another peer. Skips
   * this node's own changes recovered from peers, because those peers already distribute them.
   */
  #tell(replica: DocumentReplica, before: number): void {
    const { node } = this.#context.options
    const news = replica.staged.slice(replica.staged.length - (replica.stagedCount - before))
    for (const part of news) {
      if (part.headers.some(({ actor }) => replicaOf(actor) === node)) continue
      if (part.via?.cause === 'live' || this.#wasMissed(replica, part)) this.#parts.push({ replica, part })
    }
    const repair = news.find(({ via }) => via?.cause === 'repair')?.via
    if (repair !== undefined) this.#parts.repaired(repair.from)
  }

  /**
   * Returns whether to forward a change received by repair. A small gap means that a push was lost, so the peers that
   * this node forwards to missed it too. Snapshots and signed changes are left to anti-entropy.
   */
  #wasMissed({ histories, digestItem }: DocumentReplica, { headers }: StagedPart): boolean {
    if (histories?.keepsChanges || headers.length === 0) return false
    const missed = digestItem === undefined ? this.#missed.unknown : this.#missed.known
    return missed.take(this.#context.nowMs) === 0
  }

  #noteGap(gap: Gap): void {
    if (this.#asked.has(gap.replica)) return
    this.#asked.add(gap.replica)
    this.#gaps.add(this.#context.nowMs + this.#context.jitter(this.#context.limits.askAfterMs), gap)
  }

  /** Requests missing dependencies from the change's sender, then from others. One request per document at a time. */
  wake(): void {
    const { nowMs, limits } = this.#context
    for (let gap = this.#gaps.take(nowMs); gap !== undefined; gap = this.#gaps.take(nowMs)) {
      const { replica, from } = gap
      const ranges = replica.document?.missing().slice(0, WANTED_RANGES_MAX) ?? []
      if (ranges.length === 0) {
        this.#asked.delete(replica)
        continue
      }
      // If the missing ranges have changed, there is progress, so reset the retry count.
      const missing = JSON.stringify(ranges)
      const tries = missing === gap.missing ? gap.tries : 0
      if (tries >= limits.askTriesMax && this.#parts.documents.residents.dropBlocked(replica)) {
        this.#asked.delete(replica)
        continue
      }
      this.#context.send(from, { kind: 'want', life: replica.key, ranges }, 'repair')
      const next = { replica, from: this.#parts.partner(replica.key) ?? from, tries: tries + 1, missing }
      const range = { minMs: limits.askAgainMs, maxMs: limits.askAgainMs * ASK_GROWTH_MAX }
      const delayMs = backoffMs(Math.max(0, tries - EVEN_TRIES), range)
      this.#gaps.add(nowMs + this.#context.jitter(delayMs), next)
    }
  }
}

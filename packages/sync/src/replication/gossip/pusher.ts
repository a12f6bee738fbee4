/**
 * Pushes new changes to a few peers. The first change after a pause is sent immediately; later ones are batched. A push
 * is retried until the peer acknowledges it as durable. Local changes are sent to further peers until one does.
 *
 * The first attempt uses the short (delta-encoded) form if the peer supports it. Retries always send the full changes.
 */
import { pushTo } from '@joinery/core/internal'
import { backoffMs } from '../../backoff.ts'
import type { Context } from '../context.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { toldMax } from '../limits.ts'
import type { PeerChoice } from '../membership/peer-choice.ts'
import type { ChangesMessage, FrontierEntry, NodeId } from '../messages/messages.ts'
import { Timers } from '../timers.ts'
import { type News, type OwnDot, PART_BYTES_MAX, type Packet, packetsOf } from './packets.ts'

interface Push {
  readonly id: number
  readonly message: ChangesMessage
  /** The full and delta-encoded forms of the message. Each is created only if needed. */
  whole?: Uint8Array
  readonly short?: Uint8Array | undefined
  readonly size: number
  readonly waiting: Map<NodeId, number>
  readonly own: readonly OwnDot[]
  confirmed: boolean
  /** Whether it has had a target in an earlier round. */
  wasSent: boolean
  /** Number of times the push was sent to new peers because none had acknowledged it. */
  rounds: number
}

interface Again {
  readonly push: Push
  readonly to: NodeId
}

export class Pusher {
  readonly #context: Context
  readonly #choice: PeerChoice
  #news: News[] = []
  #flushMs = Infinity
  #flushedMs = -Infinity
  /** The last push id. Starts at a random value so that a late ack from before a restart matches no new push. */
  #lastPush: number
  readonly #pushes = new Map<number, Push>()
  #pushesBytes = 0
  /**
   * The counter of the last unpushed local change, by actor and document. Anti-entropy delivers these changes. An entry
   * is removed once a peer's frontier includes the change.
   */
  readonly #unpushed = new Map<string, number>()
  /** The number of pushes sent, and the number resent after a timeout or at a peer's request. */
  readonly counted: { pushed: number; repeated: number } = { pushed: 0, repeated: 0 }
  readonly #again = new Timers<Again>()

  constructor(context: Context, choice: PeerChoice) {
    this.#context = context
    this.#choice = choice
    this.#lastPush = 128 * context.options.random(2 ** 28)
  }

  get dueMs(): number {
    return Math.min(this.#flushMs, this.#again.dueMs)
  }

  /** Number of unacknowledged pushes. */
  get pending(): number {
    return this.#pushes.size
  }

  get bytes(): number {
    return this.#pushesBytes
  }

  /** Yields the documents of the changes that may yet be sent. */
  *documents(): Iterable<string> {
    for (const { replica } of this.#news) yield replica.key.document
    for (const { message } of this.#pushes.values()) for (const { document } of message.lives) yield document
  }

  add(news: News): void {
    if ((news.part.via?.hops ?? 0) >= this.#context.limits.hopsMax + this.#choice.diameter()) return
    if (this.#context.distribution.isLazy(news.replica.key, news.part.ticket)) return
    if (news.part.bytes.length > PART_BYTES_MAX) {
      // The part is too large to push. Peers will find it missing at the next digest comparison and request it.
      this.#noteLarge(news)
      return
    }
    this.#news.push(news)
    const { batchMs, batchChangesMax } = this.#context.limits
    if (this.#news.length >= batchChangesMax) this.#flushMs = this.#context.nowMs
    else if (this.#news.length === 1) this.#flushMs = Math.max(this.#context.nowMs, this.#flushedMs + batchMs)
  }

  hurry(): void {
    if (this.#news.length > 0) this.#flushMs = this.#context.nowMs
  }

  #noteLarge({ replica, part: { via, knows } }: News): void {
    if (via === undefined) this.#awaitShown(knows.map((entry) => ({ replica, entry })))
  }

  /** Tracks local changes that were left to anti-entropy, until a peer's frontier shows that it has them. */
  #awaitShown(own: readonly OwnDot[]): void {
    for (const { replica, entry } of own) {
      const name = `${entry.actor} ${replica.name}`
      this.#unpushed.set(name, Math.max(entry.counter, this.#unpushed.get(name) ?? 0))
    }
    for (const name of this.#unpushed.keys()) {
      if (this.#unpushed.size <= this.#context.limits.pushesMax) break
      this.#unpushed.delete(name)
    }
  }

  /** Reports unpushed local changes as replicated when they appear in a peer's frontier. */
  shown({ key, name }: DocumentReplica, { actor, counter }: FrontierEntry, by: NodeId): void {
    const unpushed = `${actor} ${name}`
    const last = this.#unpushed.get(unpushed)
    if (last === undefined) return
    if (counter >= last) this.#unpushed.delete(unpushed)
    this.#context.emit({ type: 'replicated', life: key, actor, counter, by })
  }

  wake(): void {
    const { nowMs } = this.#context
    if (this.#flushMs <= nowMs) this.#flush()
    for (let again = this.#again.take(nowMs); again !== undefined; again = this.#again.take(nowMs)) this.#retry(again)
  }

  #flush(): void {
    const news = this.#tellOwners(this.#news)
    this.#news = []
    this.#flushMs = Infinity
    this.#flushedMs = this.#context.nowMs
    for (const foreign of [false, true]) {
      const some = news.filter(({ part: { via } }) => (via?.foreign ?? false) === foreign)
      if (some.length === 0) continue
      const near = this.#choice.targets(NO_NODES)
      const far = foreign
        ? this.#choice.detours(some.flatMap(({ part }) => part.via?.from ?? []))
        : this.#choice.across()
      this.#tell(some, [...new Set([...near, ...far])])
    }
  }

  /** Sends changes of documents that only some nodes store directly to these nodes. Returns the other changes. */
  #tellOwners(news: readonly News[]): News[] {
    const common: News[] = []
    const byOwners = new Map<string, News[]>()
    for (const each of news) {
      const owners = this.#context.distribution.peersOf(each.replica.key)
      if (owners === undefined) common.push(each)
      else if (each.part.via?.cause !== 'repair') pushTo(byOwners, JSON.stringify(owners.toSorted()), each)
    }
    for (const [owners, some] of byOwners) this.#tell(some, JSON.parse(owners) as NodeId[])
    return common
  }

  /** Sends each target the changes that it may lack. Targets that lack the same changes share a message. */
  #tell(news: readonly News[], targets: readonly NodeId[]): void {
    const groups = new Map<string, { readonly news: readonly News[]; readonly to: NodeId[] }>()
    const marks = targets.filter((node) => this.#choice.countsAsTold(node)).map((node) => this.#choice.mark(node))
    const missed = new Set(news.filter(({ part: { via } }) => via === undefined))
    for (const node of targets) {
      const mark = this.#choice.mark(node)
      const isSure = this.#choice.isSure(mark)
      const lacks = news.map(({ part: { via } }) => via?.from !== node && !(isSure && via?.told.includes(mark)))
      const some = news.filter((_, at) => lacks[at])
      if (some.length === 0) continue
      for (const each of some) missed.delete(each)
      const name = lacks.map(Number).join('')
      const group = groups.get(name)
      if (group === undefined) groups.set(name, { news: some, to: [node] })
      else group.to.push(node)
    }
    // Create a push for local changes even without a target, so that they are retried until a peer is available.
    if (missed.size > 0) groups.set('', { news: [...missed], to: [] })
    for (const { news: some, to } of groups.values()) {
      for (const packet of packetsOf(some)) this.#send(packet, to, marks)
    }
  }

  #send(
    { incarnations, hops, own, foreign, told: known }: Packet,
    targets: readonly NodeId[],
    marks: readonly number[],
  ): void {
    const isOwn = own.length > 0
    if (targets.length === 0 && !isOwn) return
    this.#lastPush += 1
    const id = this.#lastPush
    const told = [...new Set([this.#choice.mark(this.#context.options.node), ...marks, ...known])].slice(0, toldMax)
    const message: ChangesMessage = {
      kind: 'changes',
      push: id,
      hops,
      cause: 'live',
      told,
      foreign,
      more: false,
      lives: incarnations,
    }
    const short = this.#shorten(message, targets)
    const size = incarnations.reduce((sum, { parts }) => sum + parts.reduce((all, part) => all + part.length, 0), 0)
    const push: Push = {
      id,
      message,
      short,
      size,
      waiting: new Map(),
      own,
      confirmed: !isOwn,
      wasSent: targets.length > 0,
      rounds: 0,
    }
    this.#pushes.set(id, push)
    this.#pushesBytes += size
    for (const node of targets) this.#sendTo(push, node, 0)
    // There is no peer yet, so schedule a retry for this local change.
    if (targets.length === 0) this.#wait(push, '', 0)
    this.#leaveOldest()
  }

  /** Delta-encodes a push. Returns undefined if there is no target, or it would save nothing. */
  #shorten(message: ChangesMessage, targets: readonly NodeId[]): Uint8Array | undefined {
    const { shortChanges, codec } = this.#context
    const short = targets.length > 0 ? shortChanges.shorten(message) : undefined
    if (short !== undefined) return codec.encode(short)
    shortChanges.learn(message.lives)
    return undefined
  }

  /** Drops the oldest pushes until the limits are met. Anti-entropy delivers their changes instead. */
  #leaveOldest(): void {
    const { pushesMax, pushesBytesMax } = this.#context.limits
    for (const push of this.#pushes.values()) {
      if (this.#pushes.size <= pushesMax && this.#pushesBytes <= pushesBytesMax) break
      this.#forget(push)
      if (!push.confirmed) this.#awaitShown(push.own)
    }
  }

  #forget({ id, size }: Push): void {
    if (this.#pushes.delete(id)) this.#pushesBytes -= size
  }

  #sendTo(push: Push, to: NodeId, tries: number): void {
    push.waiting.set(to, tries + 1)
    this.counted[tries === 0 || !push.wasSent ? 'pushed' : 'repeated'] += 1
    const short = tries === 0 ? push.short : undefined
    if (short === undefined) this.#sendWhole(push, to)
    else this.#context.emit({ type: 'send', to, bytes: short, cause: 'live' })
    this.#wait(push, to, tries)
  }

  #sendWhole(push: Push, to: NodeId): void {
    push.whole ??= this.#context.codec.encode(push.message)
    this.#context.emit({ type: 'send', to, bytes: push.whole, cause: 'live' })
  }

  /** Resends pushes in full when a peer cannot decode their delta encoding. Repeated requests are ignored. */
  wanted(by: NodeId, pushes: readonly number[]): void {
    for (const id of pushes) {
      const push = this.#pushes.get(id)
      if (push?.waiting.get(by) !== 1) continue
      push.waiting.set(by, 2)
      this.counted.repeated += 1
      this.#sendWhole(push, by)
    }
  }

  #wait(push: Push, to: NodeId, tries: number): void {
    const { nowMs, limits } = this.#context
    const range = { minMs: limits.pushRetryMs, maxMs: limits.pushRetryMs * RETRY_GROWTH_MAX }
    const delayMs = backoffMs(Math.max(0, tries - EVEN_TRIES) + push.rounds, range)
    this.#again.add(nowMs + this.#context.jitter(delayMs), { push, to })
  }

  #retry({ push, to }: Again): void {
    if (this.#pushes.get(push.id) !== push) return
    const tries = push.waiting.get(to)
    if (tries !== undefined) {
      if (tries < this.#context.limits.pushTriesMax) {
        this.#sendTo(push, to, tries)
        return
      }
      push.waiting.delete(to)
    }
    if (push.waiting.size > 0) return
    if (push.confirmed) this.#forget(push)
    else this.#tryOthers(push)
  }

  /** Sends an unacknowledged local change to other peers, with exponential backoff. */
  #tryOthers(push: Push): void {
    // A document with owners was sent to all of them already.
    const hasOwners = push.message.lives.some((key) => this.#context.distribution.peersOf(key) !== undefined)
    if (hasOwners) this.#awaitShown(push.own)
    if (hasOwners || push.own.every(isObsolete)) {
      this.#forget(push)
      return
    }
    const targets = this.#choice.targets(NO_NODES)
    push.rounds = targets.length === 0 ? Math.min(push.rounds + 1, ALONE_ROUNDS_MAX) : push.rounds + 1
    for (const node of targets) this.#sendTo(push, node, this.#context.limits.pushTriesMax - 1)
    push.wasSent ||= targets.length > 0
    if (targets.length === 0) this.#wait(push, '', 0)
  }

  /** Handles a peer's acknowledgement that it has stored these pushes. */
  confirmed(by: NodeId, pushes: readonly number[]): void {
    for (const id of pushes) {
      const push = this.#pushes.get(id)
      if (push === undefined || !push.waiting.delete(by)) continue
      push.confirmed = true
      for (const { replica, entry } of push.own) {
        this.#context.emit({ type: 'replicated', life: replica.key, actor: entry.actor, counter: entry.counter, by })
      }
      if (push.waiting.size === 0) this.#forget(push)
    }
  }
}

/** Number of retries before backoff starts, as a lost message is more likely than a lost peer. */
const EVEN_TRIES = 6
/** Maximum backoff factor, which gives a retry every few minutes. */
const RETRY_GROWTH_MAX = 1024
/** Limits the backoff while there are no peers, so that the first peer to connect gets the change soon. */
const ALONE_ROUNDS_MAX = 4

/** Returns true if peers can no longer accept a local change: its document was deleted or its branch renamed. */
function isObsolete({ replica: { histories, tombstone }, entry }: OwnDot): boolean {
  return tombstone !== undefined || histories?.isAbandoned(entry) === true
}

const NO_NODES: ReadonlySet<NodeId> = new Set()

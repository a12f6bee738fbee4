/**
 * Membership by probing (SWIM: Das, Gupta, Motivala, 2002), with suspicion and local health (Lifeguard). Each node
 * pings one member at a time, asks others to ping it if it does not reply, and piggybacks member updates on its
 * messages. The result is used only to choose peers, so a mistake causes delay but never data loss.
 *
 * Dead members are pinged occasionally, so that the halves of a partitioned cluster find each other again.
 */
import { batches } from '@joinery/core/internal'
import type { Context } from '../context.ts'
import { reportedRegionsMax } from '../limits.ts'
import type { MemberNews, NodeId, PingMessage, PongMessage } from '../messages/messages.ts'
import { Roster } from '../roster.ts'
import { Timers } from '../timers.ts'
import { Awareness } from './awareness.ts'
import { Links } from './links.ts'
import type { Membership } from './membership.ts'
import { NewsQueue } from './news-queue.ts'
import { HEARSAY_STEP, isGone, replaces } from './news-rules.ts'

interface Member {
  news: MemberNews
  sinceMs: number
  /** When the member was last notified that it is considered dead. */
  toldMs: number
}

/** A ping that is awaiting a reply. */
interface Probe {
  readonly node: NodeId
  readonly sequence: number
  /** The repeated ping has its own sequence number, so that its reply does not hide the loss of the first. */
  repeated?: number
}

/** Number of members asked to send an indirect ping. */
const HELPERS = 3
/** Members per message when sending the member list. */
const PAGE = 128
/** Number of probe intervals before a suspect is declared dead, in a cluster of up to ten members. */
const SUSPICION_PROBES = 24

export class Swim implements Membership {
  readonly links: Links
  readonly #context: Context
  readonly #onChanged: ((news: MemberNews) => void) | undefined
  readonly #members = new Map<NodeId, Member>()
  readonly #timers = new Timers<() => void>()
  readonly #news = new NewsQueue<MemberNews>({ perMessage: 6, times: 4 })
  readonly #awareness = new Awareness()
  /** Indirect pings sent for others: maps the local sequence number to the requester and its sequence number. */
  readonly #passedOn = new Map<number, { readonly to: NodeId; readonly sequence: number }>()
  #probing: Probe | undefined
  #order: NodeId[] = []
  #sequence = 0
  #roster: Roster | undefined
  #left = false
  /** When membership last changed. The member list is gossiped more often for a while afterwards. */
  #changedMs = 0

  constructor(context: Context, onChanged?: (news: MemberNews) => void) {
    this.#onChanged = onChanged
    this.#context = context
    this.links = new Links(context.limits.pushRetryMs)
    const { node, region, address = '' } = context.options
    const news: MemberNews = { node, region, address, incarnation: 0, state: 'alive' }
    this.#members.set(node, { news, sinceMs: 0, toldMs: 0 })
    this.#news.add(news)
  }

  get dueMs(): number {
    return this.#timers.dueMs
  }

  get roster(): Roster {
    if (this.#roster === undefined) {
      const up = this.members.filter((news) => !isGone(news)).map(({ node, region }) => ({ node, region }))
      this.#roster = new Roster(up, this.#context.hashKey)
    }
    return this.#roster
  }

  get members(): readonly MemberNews[] {
    return [...this.#members.values()].map(({ news }) => news)
  }

  knows(node: NodeId): boolean {
    return node !== this.#self.node && this.#members.has(node)
  }

  start(): void {
    const { nowMs, limits, options } = this.#context
    this.#timers.add(nowMs + options.random(limits.probeMs), () => this.#probe())
    this.#timers.add(nowMs + this.#context.jitter(limits.gossipIntervalMs), () => this.#tellPage())
  }

  meet({ node, region, address }: { readonly node: NodeId; readonly region: string; readonly address: string }): void {
    if (node === this.#self.node || this.#members.has(node)) return
    this.#take(this.#self.node, { node, region, address, incarnation: 0, state: 'alive' })
    // Introduce this node. The new member replies with its member list.
    this.#ping(node, [this.#self])
  }

  heard(node: NodeId): void {
    const member = this.#members.get(node)
    const { nowMs, limits } = this.#context
    if (member === undefined || !isGone(member.news) || member.toldMs + limits.probeMs > nowMs) return
    // Let the member refute its `dead` or `left` state. Throttle the pings, as each reply calls this method again.
    member.toldMs = nowMs
    this.#ping(node, [member.news])
  }

  receive(from: NodeId, message: PingMessage | PongMessage): void {
    const isNew = !this.#members.has(from)
    for (const news of message.news) this.#take(from, news)
    if (message.kind === 'pong') this.#answered(from, message)
    else if (message.target === '' || message.target === this.#self.node) {
      this.#send(from, { kind: 'pong', sequence: message.sequence, target: '', news: this.#tell() })
      if (message.target !== '') this.#reportLinks(from)
    } else {
      const sequence = this.#ping(message.target, this.#tell())
      this.#passedOn.set(sequence, { to: from, sequence: message.sequence })
      if (this.#passedOn.size > PAGE) this.#passedOn.delete(this.#passedOn.keys().next().value as number)
    }
    if (isNew && this.#members.has(from)) this.#tellEverything(from)
  }

  #reportLinks(to: NodeId): void {
    const others = this.roster.regions.filter((region) => region !== this.#self.region)
    const costs = others.slice(0, reportedRegionsMax).flatMap((region) => {
      const cost = this.links.bestTo(this.roster, region)
      return cost === undefined ? [] : [{ region, ...cost }]
    })
    if (costs.length > 0) this.#context.send(to, { kind: 'links', costs })
  }

  #answered(from: NodeId, { sequence, target }: PongMessage): void {
    this.links.answered(from, sequence, this.#context.nowMs)
    const passed = this.#passedOn.get(sequence)
    if (passed !== undefined) {
      this.#passedOn.delete(sequence)
      this.#send(passed.to, { kind: 'pong', sequence: passed.sequence, target: from, news: [] })
    }
    const asked = this.#probing
    if (asked?.node !== (target === '' ? from : target)) return
    if (sequence !== asked.sequence && sequence !== asked.repeated) return
    this.#probing = undefined
    this.#awareness.well()
  }

  leave(): void {
    this.#left = true
    const news: MemberNews = { ...this.#self, incarnation: this.#self.incarnation + 1, state: 'left' }
    this.#set(news)
    for (const node of this.#there().slice(0, PAGE)) this.#ping(node, [news])
  }

  wake(): void {
    const { nowMs } = this.#context
    for (let task = this.#timers.take(nowMs); task !== undefined; task = this.#timers.take(nowMs)) task()
  }

  /** Pings the next member, in shuffled round-robin order. */
  #probe(): void {
    const { nowMs, limits } = this.#context
    const roundMs = limits.probeMs * this.#awareness.factor
    this.#timers.add(nowMs + roundMs, () => this.#probe())
    const node = this.#left ? undefined : this.#next()
    if (node === undefined) return
    const { news } = this.#members.get(node) as Member
    const isSuspect = news.state === 'suspect'
    const sequence = this.#measure(node, isSuspect ? [news, ...this.#tell()] : this.#tell())
    const probe: Probe = { node, sequence }
    this.#probing = probe
    this.#timers.add(nowMs + roundMs * 0.4, () => this.#askOthers(probe))
    this.#timers.add(nowMs + roundMs * 0.95, () => this.#suspect(probe))
    const watched = this.links.takeWatched()
    if (watched !== undefined && watched !== node) this.#measure(watched, [])
  }

  /** Sends a timed ping. If there are several regions, it also requests a report of the member's links. */
  #measure(node: NodeId, news: readonly MemberNews[]): number {
    if (this.#context.options.measureLinks === false) return this.#ping(node, news)
    const sequence = this.#ping(node, news, this.roster.regions.length > 1 ? node : '')
    this.links.pinged(node, sequence, this.#context.nowMs)
    return sequence
  }

  #next(): NodeId | undefined {
    for (let tries = 0; tries < 2; tries += 1) {
      for (let node = this.#order.pop(); node !== undefined; node = this.#order.pop()) {
        const member = this.#members.get(node)
        if (member !== undefined && !isGone(member.news)) return node
      }
      this.#order = this.#shuffled(this.#there())
    }
    return undefined
  }

  #there(): NodeId[] {
    const self = this.#self.node
    return this.members.flatMap((news) => (news.node === self || isGone(news) ? [] : [news.node]))
  }

  #shuffled(nodes: NodeId[]): NodeId[] {
    for (let i = nodes.length - 1; i > 0; i -= 1) {
      const j = this.#context.options.random(i + 1)
      const node = nodes[i] as NodeId
      nodes[i] = nodes[j] as NodeId
      nodes[j] = node
    }
    return nodes
  }

  #askOthers(probe: Probe): void {
    if (this.#probing !== probe) return
    const { node, sequence } = probe
    probe.repeated = this.#measure(node, [])
    const except = new Set([this.#self.node, node])
    for (let i = 0; i < HELPERS; i += 1) {
      const helper = this.roster.somebody(this.#context.options.random, except)
      if (helper === undefined) return
      except.add(helper)
      this.#send(helper, { kind: 'ping', sequence, target: node, news: [] })
    }
  }

  /** Marks a member as suspect if neither the direct nor the indirect pings were answered. */
  #suspect(probe: Probe): void {
    if (this.#probing !== probe) return
    this.#probing = undefined
    this.#awareness.badly()
    const member = this.#members.get(probe.node)
    if (member?.news.state === 'alive') this.#take(this.#self.node, { ...member.news, state: 'suspect' })
  }

  /** Starts the suspicion timeout. Further reports do not shorten it, because they may not be independent. */
  #awaitRefutation(news: MemberNews): void {
    const { nowMs, limits } = this.#context
    const timeoutMs = SUSPICION_PROBES * Math.max(1, Math.log10(this.#members.size)) * limits.probeMs
    this.#timers.add(nowMs + timeoutMs, () => {
      if (this.#members.get(news.node)?.news === news) this.#take(this.#self.node, { ...news, state: 'dead' })
    })
  }

  /** Applies an update about a member. Duplicate and outdated updates are ignored. */
  #take(by: NodeId, news: MemberNews): void {
    if (news.node === this.#self.node) {
      this.#hearOfSelf(news)
      return
    }
    const member = this.#members.get(news.node)
    if (member === undefined) {
      if (this.#members.size >= this.#context.limits.membersMax || isGone(news)) return
      this.#set(news)
      return
    }
    if (replaces(by, news, member.news)) this.#set(news)
  }

  /** Refutes an update that suspects this node or describes it as it was before a restart. */
  #hearOfSelf(news: MemberNews): void {
    const { incarnation, region, address } = this.#self
    if (this.#left) return
    if (news.incarnation < incarnation || news.incarnation > incarnation + HEARSAY_STEP) {
      // Announce this node again: the sender missed its refutation, or received a forged incarnation number.
      if (news.state !== 'alive') this.#news.add(this.#self)
      return
    }
    // Also compare addresses: if this node quickly restarted at a new address, peers still list the old one as alive.
    const isHere = news.region === region && news.address === address
    if (news.incarnation === incarnation && news.state === 'alive' && isHere) return
    if (news.state !== 'alive') this.#awareness.badly()
    this.#set({ ...this.#self, incarnation: news.incarnation + 1, state: 'alive' })
  }

  #set(news: MemberNews): void {
    const { nowMs } = this.#context
    const before = this.#members.get(news.node)
    this.#members.set(news.node, { news, sinceMs: nowMs, toldMs: -Infinity })
    if (isGone(news)) this.links.forget(news.node)
    if (news.state === 'suspect') this.#awaitRefutation(news)
    this.#news.add(news)
    const { node, state, region, address } = news
    const isSame = before?.news.state === state && before.news.region === region
    if (isSame && before.news.address === address) return
    if (node !== this.#self.node) {
      this.#context.emit({ type: 'member', node, state, address })
      this.#onChanged?.(news)
    }
    if (isSame) return
    this.#roster = undefined
    this.#changedMs = nowMs
  }

  /** Periodically sends a page of the member list to a random member, and pings a dead one. */
  #tellPage(): void {
    const { nowMs, limits, options } = this.#context
    this.#timers.add(nowMs + this.#context.jitter(limits.gossipIntervalMs), () => this.#tellPage())
    if (this.#left) return
    const gone = [...this.#members.values()].filter(({ news }) => isGone(news))
    const dead = gone.filter(({ news: { state } }) => state === 'dead')
    const lost = dead[options.random(Math.max(1, dead.length))]
    if (lost !== undefined) this.#ping(lost.news.node, [lost.news, this.#self])
    for (const { news, sinceMs } of gone) {
      if (nowMs - sinceMs > limits.deadMemberMsMax) this.#members.delete(news.node)
    }
    const known = [...this.#members.values()]
    const isQuiet = this.#changedMs + 6 * limits.gossipIntervalMs < nowMs
    if ((isQuiet && options.random(6) > 0) || known.length < 3) return
    const other = this.roster.somebody(options.random, new Set([this.#self.node]))
    const from = options.random(known.length)
    const page = [...known, ...known].slice(from, from + Math.min(PAGE, known.length)).map(({ news }) => news)
    if (other !== undefined) this.#ping(other, page)
  }

  #tellEverything(to: NodeId): void {
    for (const page of batches(this.members, PAGE)) this.#ping(to, page)
  }

  #tell(): MemberNews[] {
    return this.#news.take(this.#members.size)
  }

  #ping(to: NodeId, news: readonly MemberNews[], target = ''): number {
    this.#sequence += 1
    this.#send(to, { kind: 'ping', sequence: this.#sequence, target, news })
    return this.#sequence
  }

  #send(to: NodeId, message: PingMessage | PongMessage): void {
    if (to !== this.#self.node) this.#context.send(to, message)
  }

  get #self(): MemberNews {
    return (this.#members.get(this.#context.options.node) as Member).news
  }
}

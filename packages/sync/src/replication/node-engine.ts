/** A node's replication engine. `ports.ts` defines its inputs and outputs; DESIGN.md traces an edit through it. */
import type { SchemaDoc, VersionVector } from '@joinery/core'
import { RepairBudget } from './anti-entropy/budget.ts'
import { Repair } from './anti-entropy/repair.ts'
import { Rounds } from './anti-entropy/rounds.ts'
import { Scrub } from './anti-entropy/scrub.ts'
import { Transfers } from './anti-entropy/transfers.ts'
import { Context } from './context.ts'
import { Documents } from './documents/documents.ts'
import type { Fork, ForkPolicy } from './documents/fork-policy.ts'
import { LocalWrites } from './documents/local-writes.ts'
import type { StagedPart } from './documents/parts.ts'
import type { DocumentReplica } from './documents/replica.ts'
import { DurableRoster } from './durable-roster/durable-roster.ts'
import { ANNOUNCEMENT } from './durable-roster/exchange.ts'
import { engineParts, type Timed } from './engine-parts.ts'
import { ReplicationError } from './errors.ts'
import { QuarantinePolicy, type QuarantinePolicyParts } from './forks/quarantine/quarantine-policy.ts'
import { RenamePolicy } from './forks/rename/rename-policy.ts'
import { BlockedPushes } from './gossip/blocked-pushes.ts'
import { Pusher } from './gossip/pusher.ts'
import { Receiver } from './gossip/receiver.ts'
import { type Hash64, hashText, sameHash } from './hash64.ts'
import { fixedMembership } from './membership/fixed-membership.ts'
import type { Membership } from './membership/membership.ts'
import { PeerChoice } from './membership/peer-choice.ts'
import { Swim } from './membership/swim.ts'
import { decodeMessage } from './messages/codec.ts'
import type { EngineMessage, IncarnationKey, MemberNews, NodeId, PartMessage } from './messages/messages.ts'
import { repairMessage } from './messages/messages.ts'
import type { NodeStatus } from './node-status.ts'
import type { Input, NodeOptions, Output, StoredIncarnation } from './ports.ts'
import { Presence } from './presence/presence.ts'

export class NodeEngine {
  readonly #roster: DurableRoster | undefined
  readonly #context: Context
  readonly #documents: Documents
  readonly #writes: LocalWrites
  readonly #membership: Membership
  readonly #pusher: Pusher
  readonly #receiver: Receiver
  readonly #blocked: BlockedPushes
  readonly #transfers: Transfers
  readonly #repair: Repair
  readonly #rounds: Rounds
  readonly #scrub: Scrub
  readonly #presence: Presence
  readonly #timed: Timed[]
  #started = false
  #wakeMs = Number.NaN

  readonly #inputs: { readonly [T in Input['type']]: (input: Extract<Input, { type: T }>) => void } = {
    start: ({ lives }) => this.#start(lives),
    message: ({ from, bytes }) => this.#message(from, bytes),
    // The host's timer has fired, so a new one must be requested.
    wake: () => {
      this.#wakeMs = Number.NaN
    },
    edit: ({ life, ticket, write }) => this.#writes.edit(life, ticket, write),
    submit: ({ life, ticket, changes }) => this.#writes.submit(life, ticket, changes),
    end: ({ life, ticket }) => this.#writes.delete(life, ticket),
    stored: ({ write }) => this.#documents.writes.stored(write),
    'store-failed': ({ write }) => this.#documents.writes.failed(write),
    loaded: ({ life, parts, summary }) => this.#documents.residents.loaded(life, parts, summary),
    damaged: ({ life }) => this.#damaged(life),
    peer: (peer) => this.#peer(peer),
    doorbell: ({ node }) => this.#membership.knows(node) && this.#rounds.notified(node),
    flush: () => this.#pusher.hurry(),
    presence: ({ state }) => this.#presence.set(state),
    leave: () => {
      this.#membership.leave()
      this.#roster?.leave()
    },
    forget: ({ node }) => this.#roster?.forget(node),
    'accept-loss': () => this.#roster?.acceptLoss(),
  }

  readonly #messages: {
    readonly [K in EngineMessage['kind']]: (from: NodeId, message: Extract<EngineMessage, { kind: K }>) => void
  } = {
    changes: (from, message) => {
      this.#receiver.receive(from, message)
      this.#blocked.retry()
    },
    'short-changes': (from, message) => this.#blocked.add(from, message),
    'want-whole': (from, { pushes }) => this.#pusher.wanted(from, pushes),
    ack: (from, { pushes }) => this.#pusher.confirmed(from, pushes),
    digest: (from, message) => {
      this.#rounds.receive(from, message)
      this.#compared(from, message.root)
    },
    equal: (from, message) => {
      this.#rounds.equal(message)
      this.#compared(from, message.root)
    },
    more: (from, message) => this.#rounds.more(from, message),
    frontiers: (from, message) => this.#repair.receive(from, message),
    want: (from, message) => this.#repair.want(from, message),
    ranges: (from, message) => this.#rounds.ranges(from, message),
    part: (from, message) => this.#part(from, message),
    'want-part': (from, message) => this.#transfers.wanted(from, message),
    checksum: (from, message) => this.#scrub.receive(from, message),
    presence: (from, { news }) => this.#presence.receive(from, news),
    forks: (from, message) => this.#documents.policy.receive(from, message),
    chain: (from, message) => this.#documents.policy.receive(from, message),
    ping: (from, message) => this.#membership.receive(from, message),
    links: (from, { costs }) => this.#membership.links?.reported(from, costs),
    pong: (from, message) =>
      message.sequence === ANNOUNCEMENT
        ? this.#roster?.announced(from, message.target)
        : this.#membership.receive(from, message),
    roster: (from, message) => this.#roster?.receive(from, message),
  }

  constructor(options: NodeOptions) {
    const context = new Context(options)
    this.#context = context
    this.#membership =
      options.roster === undefined
        ? new Swim(context, (news) => this.#roster?.memberChanged(news))
        : fixedMembership(options.roster)
    const choice = new PeerChoice(context, () => this.#membership.roster, this.#membership.links)
    const budget = new RepairBudget(context)
    this.#documents = new Documents(context, {
      policy: (documents) => this.#forkPolicy({ documents, budget, choice }),
      onDurable: (replica, parts) => this.#pushOwn(replica, parts),
    })
    this.#writes = new LocalWrites(context, this.#documents)
    this.#pusher = new Pusher(context, choice)
    this.#transfers = new Transfers(context, budget)
    this.#repair = new Repair(context, {
      documents: this.#documents,
      transfers: this.#transfers,
      budget,
      differs: () => this.#rounds.interval.reset(),
      shown: (replica, entry, by) => this.#pusher.shown(replica, entry, by),
    })
    this.#rounds = new Rounds(context, this.#documents.index, this.#repair, choice)
    this.#scrub = new Scrub(context, this.#documents, choice)
    this.#presence = new Presence(context, choice, () => this.#membership.roster.size)
    this.#receiver = new Receiver(context, {
      documents: this.#documents,
      push: (news) => {
        this.#pusher.add(news)
        this.#rounds.news()
      },
      repaired: () => this.#rounds.interval.reset(),
      more: (from, replicas) => this.#repair.sendFrontiers(from, replicas),
      partner: (key) => choice.partnerFor(key),
      isForeign: (node) => choice.isForeign(node),
    })
    this.#blocked = new BlockedPushes(context, (from, message) => this.#receiver.receive(from, message))
    this.#timed = [
      this.#documents,
      this.#pusher,
      this.#receiver,
      this.#blocked,
      this.#transfers,
      this.#rounds,
      this.#scrub,
      this.#membership,
      this.#presence,
    ]
    this.#roster = this.#keepRoster()
    this.#register(choice)
  }

  #keepRoster(): DurableRoster | undefined {
    const { durableRoster: options } = this.#context.options
    if (options === undefined) return undefined
    const roster = new DurableRoster(this.#context, options, this.#membership)
    this.#timed.push(roster)
    return roster
  }

  #register(choice: PeerChoice): void {
    engineParts.set(this, {
      choice,
      context: this.#context,
      documents: this.#documents,
      writes: this.#writes,
      membership: this.#membership,
      roster: this.#roster,
      pusher: this.#pusher,
      receiver: this.#receiver,
      blocked: this.#blocked,
      transfers: this.#transfers,
      repair: this.#repair,
      figures: this.#rounds.figures,
      compare: (peer) => this.#rounds.begin(peer),
      timed: this.#timed,
      run: (nowMs, task) => this.#run(nowMs, task),
    })
  }

  #forkPolicy(parts: Omit<QuarantinePolicyParts, 'signing' | 'news'>): ForkPolicy {
    const { signing } = this.#context.options
    if (signing !== undefined) {
      return new QuarantinePolicy(this.#context, { ...parts, signing, news: () => this.#rounds.news() })
    }
    const sendFrontiers = (to: NodeId, replicas: readonly DocumentReplica[]): void =>
      this.#repair.sendFrontiers(to, replicas)
    return new RenamePolicy(this.#context, { ...parts, sendFrontiers })
  }

  /**
   * @param nowMs monotonic time in milliseconds, from the same clock for all inputs of a node.
   * @returns the actions that the host must perform, in order.
   */
  handle(input: Input, nowMs: number): readonly Output[] {
    const take = this.#inputs[input.type] as (input: Input) => void
    this.#run(nowMs, () => take(input))
    return this.#context.take()
  }

  #run(nowMs: number, task: () => void): void {
    this.#context.nowMs = Math.max(this.#context.nowMs, nowMs)
    task()
    if (this.#started) this.#wake()
  }

  /** Returns a document for reading, or undefined if it is deleted or not loaded. Change it only with `edit`. */
  document(key: IncarnationKey): SchemaDoc | undefined {
    return this.#documents.index.peek(key)?.document
  }

  /** Returns the changes after a version in causal order, or undefined if they are compacted or not loaded. */
  changesSince(key: IncarnationKey, version: VersionVector): readonly Uint8Array[] | undefined {
    const found = this.#documents.index.peek(key)
    return found?.histories?.changesBeyond(new Map(version.entries()))
  }

  /** Returns the state of an incarnation. `ended` means permanently deleted. */
  stateOf(key: IncarnationKey): 'absent' | 'alive' | 'ended' {
    const { index } = this.#documents
    const found = index.peek(key)
    if (found === undefined) return index.isEvicted(key) ? 'ended' : 'absent'
    return found.isDeleted ? 'ended' : 'alive'
  }

  /** All incarnations with durable content, deleted ones included. */
  lives(): IncarnationKey[] {
    return [...this.#documents.index.keys()]
  }

  /** Returns the presence state of every node, including this one. */
  presence(): Iterable<readonly [node: NodeId, state: Uint8Array]> {
    return this.#presence.states()
  }

  /** All known members, this node included. */
  members(): readonly MemberNews[] {
    return this.#membership.members
  }

  /** Returns the most recently detected forks, at most `forksListedMax`. */
  forks(): readonly Fork[] {
    return this.#documents.policy.listed
  }

  status(): NodeStatus {
    const { index, writes } = this.#documents
    let blocked = 0
    for (const replica of index.all()) blocked += replica.blocked.size
    const { plain, deflated } = this.#context.codec.measured
    const antiEntropy = this.#rounds.figures.figures(this.#context.nowMs)
    const outageMs = this.#roster?.contacts.longestDownMs ?? 0
    return {
      lives: index.count,
      digest: hashText(index.common.root),
      unstoredBytes: writes.stagedBytes,
      pushes: this.#pusher.pending,
      early: blocked,
      ...this.#receiver.counted,
      ...this.#pusher.counted,
      antiEntropy: { ...antiEntropy, differsMs: Math.max(antiEntropy.differsMs, outageMs) },
      outageMs,
      plainBytes: plain,
      deflatedBytes: deflated,
    }
  }

  #start(stored: readonly StoredIncarnation[]): void {
    this.#started = true
    this.#documents.start(stored)
    this.#rounds.interval.start()
    this.#scrub.start()
    this.#membership.start()
    this.#roster?.start(stored.length > 0)
  }

  #compared(peer: NodeId, root: Hash64): void {
    if (sameHash(root, this.#documents.index.common.root)) this.#roster?.contacts.matched(peer)
  }

  #damaged(key: IncarnationKey): void {
    this.#documents.residents.damaged(key)
    this.#rounds.interval.reset()
  }

  #peer(peer: Extract<Input, { type: 'peer' }>): void {
    this.#roster?.connected(peer)
    this.#membership.meet(peer)
    this.#rounds.reached(peer.node)
  }

  #message(from: NodeId, bytes: Uint8Array): void {
    let message: EngineMessage
    try {
      const { shortChanges, options } = this.#context
      message = shortChanges.received(decodeMessage(bytes, options.compression))
    } catch (error) {
      if (!(error instanceof ReplicationError)) throw error
      this.#context.emit({ type: 'peer-refused', from, code: error.code })
      return
    }
    this.#membership.heard(from)
    this.#rounds.figures.heard(from)
    const receive = this.#messages[message.kind] as (from: NodeId, message: EngineMessage) => void
    receive(from, message)
  }

  /** Collects a piece of a large payload. The complete payload is handled like any other repair. */
  #part(from: NodeId, message: PartMessage): void {
    const payload = this.#transfers.take(from, message)
    if (payload === undefined) return
    const incarnation = { ...message.life, ended: message.ended, parts: [payload] }
    // Set `more`, because the peer may have further changes after this payload.
    this.#receiver.receive(from, repairMessage([incarnation], true))
  }

  /** Pushes local changes to peers once they are durable. */
  #pushOwn(replica: DocumentReplica, parts: readonly StagedPart[]): void {
    const own = parts.filter(({ via }) => via === undefined)
    for (const part of own) this.#pusher.add({ replica, part })
    if (own.length > 0) this.#rounds.news()
  }

  /** Runs the timers that are due, and asks the host to wake the engine for the next one. */
  #wake(): void {
    for (const part of this.#timed) part.wake()
    // Round up: a timer that fired a fraction of a millisecond too soon would have to be requested again.
    const atMs = Math.ceil(this.#timed.reduce((least, { dueMs }) => Math.min(least, dueMs), Infinity))
    if (atMs === this.#wakeMs || atMs === Infinity) return
    this.#wakeMs = atMs
    this.#context.emit({ type: 'wake', atMs })
  }
}

/**
 * Detects silent corruption: two nodes with the same version of a document must have byte-identical state. Every few
 * seconds a node compares one document with a peer. If they differ, it asks other peers, and an outvoted node repairs
 * its replica. In a tie, both nodes report the difference and change nothing.
 */
import type { Context } from '../context.ts'
import type { Documents } from '../documents/documents.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { type Hash64, hash64, hashText, sameHash } from '../hash64.ts'
import type { PeerChoice } from '../membership/peer-choice.ts'
import type { ChecksumMessage, NodeId } from '../messages/messages.ts'
import { Timers } from '../timers.ts'

/** Number of additional peers asked to vote after a difference. */
const WITNESSES = 4
/** How long to wait for the votes. */
const ANSWERS_MS = 3_000

/** A vote in progress: the state hashes that peers reported for one version of a document. */
interface Inquiry {
  readonly replica: DocumentReplica
  readonly item: Hash64
  readonly votes: Map<NodeId, string>
}

export class Scrub {
  readonly #context: Context
  readonly #documents: Documents
  readonly #choice: PeerChoice
  readonly #inquiries = new Map<DocumentReplica, Inquiry>()
  readonly #ends = new Timers<Inquiry>()
  #nextMs = Infinity
  #cursor: IterableIterator<DocumentReplica> | undefined

  constructor(context: Context, documents: Documents, choice: PeerChoice) {
    this.#context = context
    this.#documents = documents
    this.#choice = choice
  }

  get dueMs(): number {
    return Math.min(this.#nextMs, this.#ends.dueMs)
  }

  start(): void {
    this.#nextMs = this.#context.nowMs + this.#context.options.random(this.#context.limits.scrubMs)
  }

  wake(): void {
    const { nowMs, limits } = this.#context
    for (let inquiry = this.#ends.take(nowMs); inquiry !== undefined; inquiry = this.#ends.take(nowMs)) {
      this.#decide(inquiry)
    }
    if (this.#nextMs > nowMs) return
    this.#nextMs = nowMs + this.#context.jitter(limits.scrubMs)
    const replica = this.#nextReplica()
    const partner = replica === undefined ? undefined : this.#choice.partnerFor(replica.key)
    if (replica !== undefined && partner !== undefined) this.#compare(replica, partner)
  }

  #nextReplica(): DocumentReplica | undefined {
    const next = this.#cursor?.next()
    if (next?.done === false) return next.value
    this.#cursor = this.#documents.index.listed()
    const first = this.#cursor.next()
    return first.done === true ? undefined : first.value
  }

  #compare(replica: DocumentReplica, to: NodeId): void {
    this.#documents.residents.whenLoaded(replica, () => {
      const state = stateOf(this.#context, replica)
      if (state !== undefined) this.#send(to, replica, state, true)
    })
  }

  #send(to: NodeId, replica: DocumentReplica, state: Hash64, answer: boolean): void {
    const item = replica.digestItem
    if (item !== undefined)
      this.#context.send(to, { kind: 'checksum', life: replica.key, item, state, answer }, 'repair')
  }

  receive(from: NodeId, { life: key, item, state, answer }: ChecksumMessage): void {
    const replica = this.#documents.index.peek(key)
    if (replica === undefined || !hasItem(replica, item)) return
    this.#documents.residents.whenLoaded(replica, () => {
      const own = hasItem(replica, item) ? stateOf(this.#context, replica) : undefined
      if (own === undefined) return
      if (answer) this.#send(from, replica, own, false)
      const inquiry = this.#inquiries.get(replica)
      if (inquiry !== undefined && sameHash(inquiry.item, item)) inquiry.votes.set(from, hashText(state))
      else if (!sameHash(own, state)) this.#inquire(replica, item, from, state)
    })
  }

  #inquire(replica: DocumentReplica, item: Hash64, from: NodeId, state: Hash64): void {
    const inquiry: Inquiry = { replica, item, votes: new Map([[from, hashText(state)]]) }
    this.#inquiries.set(replica, inquiry)
    this.#ends.add(this.#context.nowMs + ANSWERS_MS, inquiry)
    const owners = this.#context.distribution.peersOf(replica.key)?.filter((node) => node !== from)
    for (const witness of owners ?? this.#choice.several(WITNESSES, new Set([from]))) this.#compare(replica, witness)
  }

  /** Decides by majority whether the local state is corrupt. A tie is only reported. */
  #decide(inquiry: Inquiry): void {
    const { replica, item, votes } = inquiry
    if (this.#inquiries.get(replica) !== inquiry) return
    this.#inquiries.delete(replica)
    const own = hasItem(replica, item) ? stateOf(this.#context, replica) : undefined
    if (own === undefined) return
    const counts = new Map<string, number>([[hashText(own), 1]])
    for (const vote of votes.values()) counts.set(vote, (counts.get(vote) ?? 0) + 1)
    const mine = counts.get(hashText(own)) ?? 0
    counts.delete(hashText(own))
    const others = Math.max(0, ...counts.values())
    if (others > mine) this.#documents.residents.outvoted(replica)
    else if (others === mine) this.#context.emit({ type: 'diverged', life: replica.key })
  }
}

/** Hashes a replica's state. Returns undefined if the state is absent, damaged or not yet fully durable. */
function stateOf(context: Context, replica: DocumentReplica): Hash64 | undefined {
  if (replica.staged.length > 0 || replica.condition === 'damaged' || replica.tombstone !== undefined) return undefined
  const snapshot = replica.snapshot()
  return snapshot === undefined ? undefined : hash64(context.hashKey, snapshot)
}

function hasItem({ digestItem }: DocumentReplica, item: Hash64): boolean {
  return digestItem !== undefined && sameHash(digestItem, item)
}

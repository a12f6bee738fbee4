/** The exchange of one document with one page, over any reliable and ordered channel. */
import { type ActorId, type ChangeRecord, type Dot, VersionVector } from '@joinery/core'
import type { ListedPage } from '@joinery/sync/internal'
import type { ProvisionalDocument } from '../provisional/types.ts'
import type { SigningCourier } from './courier.ts'
import { countersOf, Inbox } from './inbox.ts'
import type { WebRtcLimits } from './limits.ts'
import type { Have, Message, SignatureList } from './messages.ts'

export interface Channel {
  readonly isCongested: boolean
  /** Returns a number that this channel has not returned before. */
  nextRound(): number
  send(document: string, message: Message): void
}

export interface ExchangeOwner {
  readonly document: ProvisionalDocument
  readonly courier: SigningCourier
  readonly limits: WebRtcLimits
}

/** Small enough for a short bundle in one piece. */
const BATCH_BYTES = 49_152

export class Exchange {
  readonly channel: Channel
  /** The page's presence. Each renewal is another object. */
  presence: Uint8Array | undefined
  /** Whether the page has said that it no longer shares the document. */
  hasLeft = false
  readonly #document: ProvisionalDocument
  readonly #courier: SigningCourier
  readonly #inbox: Inbox
  /** What this page has asked for. */
  #ours: Pick<Have, 'round' | 'incarnation'> | undefined
  /** What the other page has asked for, and what it has or was sent. */
  #theirs: (Pick<Have, 'round' | 'incarnation'> & { readonly known: Map<ActorId, number> }) | undefined
  #signatures: SignatureList | undefined
  #sentTicket: string | undefined
  #owesReply = false
  #sentPresence: Uint8Array | undefined

  constructor({ document, courier, limits }: ExchangeOwner, channel: Channel) {
    this.#courier = courier
    this.#document = document
    this.channel = channel
    this.#inbox = new Inbox(document, limits, courier)
  }

  /** Records a message. Nothing is applied or answered before `advance`. */
  receive(message: Message, page: ListedPage): void {
    switch (message.kind) {
      case 'have':
        this.#have(message)
        break
      case 'signatures':
        this.#signatures = { ...message, ticket: message.ticket || (this.#signatures?.ticket ?? '') }
        break
      case 'changes':
        if (message.round === this.#ours?.round) this.#inbox.add(message.changes, this.#signatures)
        break
      case 'withdrawn':
        this.#inbox.withdraw(message.from, page)
        break
      case 'presence':
        this.presence =
          message.state.length <= this.#document.options.context.limits.presenceBytesMax ? message.state : undefined
        break
      case 'leave':
        this.hasLeft = true
        this.#theirs = undefined
        this.presence = undefined
        this.#inbox.clear()
        break
      case 'online':
        // `Peer` handles this for all documents.
        break
    }
  }

  /** Applies and sends changes. Call only while the page's role is valid. */
  advance(page: ListedPage): void {
    this.#inbox.drain(page)
    if (this.channel.isCongested) return
    this.#sendHave(page)
    this.#sendChanges()
  }

  /** Sends a presence state unless it has been sent. A congested channel skips states. */
  present(state: Uint8Array): void {
    if (state === this.#sentPresence || this.#theirs === undefined || this.channel.isCongested) return
    this.#sentPresence = state
    this.#send({ kind: 'presence', state })
  }

  withdraw(from: readonly Dot[]): void {
    const known = this.#theirs?.known
    for (const { actor, counter } of from) {
      known?.set(actor, Math.min(known.get(actor) ?? 0, counter - 1))
    }
    this.#send({ kind: 'withdrawn', from: from.map(({ actor, counter }) => [actor, counter]) })
  }

  /** Asks again for everything that the document lacks. */
  restart(): void {
    this.#ours = undefined
  }

  leave(): void {
    this.#send({ kind: 'leave' })
  }

  #have({ round, isReply, incarnation, version }: Have): void {
    this.hasLeft = false
    if (isReply && this.#theirs?.round === round) return
    this.#theirs = { round, incarnation, known: new Map(version) }
    this.#owesReply ||= !isReply
    this.#sentPresence = undefined
    this.#sentTicket = undefined
  }

  #sendHave({ node }: ListedPage): void {
    const { incarnation = '' } = this.#document
    const current = this.#ours?.incarnation === incarnation && !this.#inbox.needsResend ? this.#ours : undefined
    if (current && !this.#owesReply) return
    if (current === undefined) this.#inbox.clear()
    this.#ours = current ?? { round: this.channel.nextRound(), incarnation }
    this.#owesReply = false
    const version = countersOf(node, this.#document)
    this.#send({ kind: 'have', ...this.#ours, isReply: current !== undefined, version })
  }

  #sendChanges(): void {
    if (this.#theirs === undefined || this.#theirs.incarnation !== this.#document.incarnation) return
    const { round, known } = this.#theirs
    for (const changes of batchesOf(this.#document.ownSince(new VersionVector(known)))) {
      if (this.channel.isCongested) return
      for (const { header } of changes) known.set(header.actor, header.first + header.length - 1)
      const signed = this.#courier.sign(changes)
      if (signed) this.#send(signed.ticket === this.#sentTicket ? { ...signed, ticket: '' } : signed)
      this.#sentTicket = signed?.ticket
      this.#send({ kind: 'changes', round, changes })
    }
  }

  #send(message: Message): void {
    this.channel.send(this.#document.options.id, message)
  }
}

function* batchesOf(changes: readonly ChangeRecord[]): Generator<readonly ChangeRecord[]> {
  let [from, size] = [0, 0]
  for (const [at, { bytes }] of changes.entries()) {
    if (at > from && size + bytes.length > BATCH_BYTES) {
      yield changes.slice(from, at)
      from = at
      size = 0
    }
    size += bytes.length
  }
  if (from < changes.length) yield changes.slice(from)
}

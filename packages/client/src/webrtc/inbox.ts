/** Queues one page's changes to one document, checks them against its role, and offers them in order. */
import { type ActorId, type ChangeRecord, CoreError, changedFields, isReservedActor, replicaOf } from '@joinery/core'
import type { ListedPage } from '@joinery/sync/internal'
import { mayWrite } from '../local/may-write.ts'
import type { ProvisionalDocument } from '../provisional/types.ts'
import type { SigningCourier } from './courier.ts'
import type { WebRtcLimits } from './limits.ts'
import type { Counters, SignatureList } from './messages.ts'
import type { Signed } from './signatures.ts'

export class Inbox {
  readonly #document: ProvisionalDocument
  readonly #limits: WebRtcLimits
  readonly #courier: SigningCourier | undefined
  readonly #signed = new WeakMap<ChangeRecord, Signed>()
  #queue: ChangeRecord[] = []
  #bytes = 0
  #hasDropped = false
  #named: ActorId | undefined

  constructor(document: ProvisionalDocument, limits: WebRtcLimits, courier?: SigningCourier) {
    this.#courier = courier
    this.#document = document
    this.#limits = limits
  }

  /** Whether changes were dropped for lack of room, and there is room again. */
  get needsResend(): boolean {
    return this.#hasDropped && this.#queue.length === 0
  }

  add(changes: readonly ChangeRecord[], list?: SignatureList): void {
    const { earlyChangesMax, earlyBytesMax } = this.#limits
    for (const [at, change] of changes.entries()) {
      this.#hasDropped ||= this.#queue.length >= earlyChangesMax || this.#bytes >= earlyBytesMax
      if (this.#hasDropped) return
      const signature = list?.signatures[at]
      if (signature) this.#signed.set(change, { ticket: list.ticket, signature })
      this.#queue.push(change)
      this.#bytes += change.bytes.length
    }
  }

  /** Drops what the author may not write. If the server accepts such a change after all, it arrives from there. */
  drain(author: ListedPage): void {
    const blocked = this.#queue.findIndex((change) => isPermitted(change, author) && this.#isBlocked(change, author))
    if (blocked !== 0) this.#keep(blocked < 0 ? [] : this.#queue.slice(blocked))
  }

  withdraw(from: Counters, { node }: ListedPage): void {
    const own = new Map(from.filter(([actor]) => isActorOf(node, actor)))
    const isKept = ({ header }: ChangeRecord): boolean => header.first < (own.get(header.actor) ?? Infinity)
    this.#keep(this.#queue.filter(isKept))
    const version = this.#document.version()
    const dots = Array.from(own, ([actor, counter]) => ({ actor, counter }))
    this.#document.withdraw(dots.filter((dot) => version.contains(dot)))
  }

  clear(): void {
    this.#keep([])
    this.#hasDropped = false
  }

  #isBlocked(change: ChangeRecord, { subject }: ListedPage): boolean {
    const { actor } = change.header
    // Counter 0 lets any name from the server take precedence.
    if (subject && actor !== this.#named) this.#document.name([{ actor, first: 0, who: subject }])
    this.#named = actor
    const [verdict, signed] = [this.#document.offer(change), this.#signed.get(change)]
    if (verdict === 'applied' && signed) this.#courier?.keep(change, signed)
    return verdict === 'blocked'
  }

  #keep(changes: ChangeRecord[]): void {
    this.#queue = changes
    this.#bytes = changes.reduce((sum, { bytes }) => sum + bytes.length, 0)
  }
}

/** Returns the entries of a document's version that belong to a node. */
export function countersOf(node: string, document: ProvisionalDocument): Counters {
  return [...document.version().entries()].filter(([actor]) => isActorOf(node, actor))
}

function isActorOf(node: string, actor: ActorId): boolean {
  return replicaOf(actor) === node && !isReservedActor(actor)
}

function isPermitted(change: ChangeRecord, { node, access }: ListedPage): boolean {
  if (!isActorOf(node, change.header.actor) || !mayWrite(access)) return false
  try {
    return changedFields(change).every(({ name }) => mayWrite(access, name))
  } catch (error) {
    if (error instanceof CoreError) return false
    throw error
  }
}

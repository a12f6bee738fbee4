/** Who may read and write a document as of one key log entry. Without an entry, the document is private. */
import { type Address, type EnvelopeKey, referenceTo, type Sealer } from '../content/envelope.ts'
import type { KeyPair } from '../crypto/key-pair.ts'
import { arrayOf, isText, shape } from '../crypto/shapes.ts'
import { openJson } from '../crypto/symmetric.ts'
import type { HeldKeys } from './document-keys.ts'
import { isEndorsed } from './endorsement.ts'
import { chainOf, type LogNode, type Member } from './key-log.ts'

/** The author that an envelope claims to have. */
export interface Sender extends Omit<EnvelopeKey, 'key'> {
  /** Undefined if this person was not given the key of the epoch. */
  readonly key: Uint8Array | undefined
  /** The member's id. Undefined in a private document, and for somebody who exists only in another branch. */
  readonly member: string | undefined
  /** Whether the author could write when the envelope was made. */
  readonly couldWrite: boolean
}

export interface MemberName {
  readonly id: string
  readonly who: string
}

const isNames = arrayOf(shape({ id: isText, who: isText }))

export class Membership {
  readonly held: HeldKeys
  readonly head: LogNode | undefined
  readonly chain: readonly LogNode[]
  /** This person's entry among the members. */
  readonly self: Member | undefined
  /** The person behind each member id. */
  readonly names: Map<string, string> = new Map()
  /** The hash of the first entry if somebody else signed it. Content never moves between origins by itself. */
  readonly origin: string | undefined
  /** The key for new envelopes, if this person has it. */
  readonly sealer: Sealer | undefined
  /** Whether a removed device of this person may know the current epoch's key. */
  readonly needsRenewal: boolean
  readonly kept: ReadonlySet<string>
  /** The replaced signing keys whose envelopes count only if they are in `kept`. */
  readonly retired: ReadonlySet<string>
  /** The epochs that do not belong to this log, even if it names them in order to obtain their keys. */
  readonly outside: ReadonlySet<string>
  readonly #nodes: ReadonlyMap<string, LogNode>
  readonly #private = new Map<string, Sender>()
  /** Member ids by signing key. */
  readonly #ids: ReadonlyMap<string, string>

  constructor(held: HeldKeys, head: LogNode | undefined) {
    const chain = chainOf(head)
    const [first] = chain
    this.held = held
    this.head = head
    this.chain = chain
    this.self = head?.members.find((member) => this.pairOf(member))
    this.origin = first && !this.pairOf(first.signer) ? first.hash : undefined
    // A removed device could pose as the renewal. In a log that others have founded, it may be theirs.
    const isOwn = this.self?.role === 'owner' && (!this.origin || head?.members.length === 1)
    const isUnendorsed = isOwn && !chain.some((node) => isEndorsed(held, node))
    this.needsRenewal = this.self !== undefined && (this.self.sign !== held.pairs.at(-1)?.sign || isUnendorsed)
    this.kept = new Set(chain.flatMap(({ entry }) => entry.kept))
    const isInUse = (sign: string) => head?.members.some((member) => member.sign === sign)
    this.retired = new Set(chain.flatMap(({ entry }) => entry.retired ?? []).filter((sign) => !isInUse(sign)))
    const related = this.#relatedTo(first)
    this.#nodes = new Map([...related].map((node) => [referenceTo(node.hash), node]))
    this.#ids = new Map(chain.flatMap(({ entry }) => entry.set.map(({ sign, id }) => [sign, id])))
    const own = held.own.filter(({ epoch, pair }) => this.#takesOver(epoch, pair))
    const unrelated = held.log.nodes.filter((node) => !related.has(node)).map(({ entry }) => entry)
    this.outside = new Set([...held.own.filter((each) => !own.includes(each)), ...unrelated].map(({ epoch }) => epoch))
    const named = first?.entry.private ?? []
    for (const { epoch, sign } of [...named, ...own.map(({ epoch, pair }) => ({ epoch, sign: pair.sign }))]) {
      this.#private.set(referenceTo(epoch), this.#sender(epoch, sign, first?.signer.id, true))
    }
    for (const { entry } of chain) {
      const key = held.byEpoch.get(entry.epoch)
      const names = key && openJson<MemberName[]>(key, 'names', entry.names, isNames)
      for (const { id, who } of names ?? []) this.names.set(id, who)
    }
    this.sealer = head ? this.#sharedSealer(head) : this.ownSealer
  }

  /** The key that this person derives for the document. It needs neither the server nor a key log. */
  get ownSealer(): Sealer | undefined {
    const own = this.held.own.at(-1)
    return own && { ...own, document: this.held.document, reference: referenceTo(own.epoch), position: 0 }
  }

  /** The signing keys that present members have had, and that are not retired yet. */
  get replaced(): string[] {
    const members = new Map(this.head?.members.map(({ id, sign }) => [id, sign]))
    const named = [...this.#private.values()].map(({ sign, member = '' }) => [sign, member] as const)
    const replaced = [...this.#ids, ...named].filter(([sign, id]) => (members.get(id) ?? sign) !== sign)
    return [...new Set(replaced.map(([sign]) => sign))].filter((sign) => !this.retired.has(sign))
  }

  /** Returns this person's key pair if the member is this person. */
  pairOf(member: Member): KeyPair | undefined {
    return this.held.pairs.find(({ sign }) => sign === member.sign)
  }

  /** Returns the position of a key among this person's keys, oldest first, or -1. */
  generationOf({ sign }: Pick<Member, 'sign'>): number {
    return this.held.pairs.findIndex((pair) => pair.sign === sign)
  }

  /** Returns the id of a current or former member. */
  idOf(who: string): string | undefined {
    return [...this.names].findLast(([, name]) => name === who)?.[0]
  }

  memberNamed(who: string): Member | undefined {
    return this.head?.members.find(({ id }) => this.names.get(id) === who)
  }

  nameOf({ member = '' }: Sender): string | undefined {
    return this.names.get(member)
  }

  /** Returns undefined if the address refers to an unknown entry, member or private epoch. */
  senderAt({ reference, position }: Address): Sender | undefined {
    const node = this.#nodes.get(reference)
    const member = node?.members[position]
    if (node === undefined || member === undefined) return this.#private.get(reference)
    const id = this.#ids.get(member.sign)
    return this.#sender(node.entry.epoch, member.sign, id, id !== undefined && member.role !== 'reader')
  }

  /** Like `senderAt`, for an epoch that this person has derived and that does not belong to the log. */
  draftSenderAt({ reference }: Address): Sender | undefined {
    const own = this.held.own.find(({ epoch }) => referenceTo(epoch) === reference && this.outside.has(epoch))
    return own && this.#sender(own.epoch, own.pair.sign, this.self?.id, true)
  }

  /** Returns the sender's role now, or undefined if they are no longer a member. */
  roleOf({ member }: Sender): Member['role'] | undefined {
    return this.head ? this.head.members.find(({ id }) => id === member)?.role : 'owner'
  }

  /** Whether a new envelope of the sender would count. */
  mayWrite(sender: Sender): boolean {
    return (this.roleOf(sender) ?? 'reader') !== 'reader' && !this.retired.has(sender.sign)
  }

  /** Whether a private epoch is part of this log. A key from before that epoch may be on a removed device. */
  #takesOver(epoch: string, pair: KeyPair): boolean {
    const [first] = this.chain
    if (first === undefined || this.generationOf(pair) <= this.generationOf(first.signer)) return true
    return !this.origin && first.entry.private.some((each) => each.epoch === epoch)
  }

  /** Returns the entries of all logs by the same founder. Anybody else could override a log to take its content. */
  #relatedTo(first: LogNode | undefined): Set<LogNode> {
    const related = new Set<LogNode>()
    const isFounder = (signer: Member) => (this.origin ? signer.sign === first?.signer.sign : this.pairOf(signer))
    for (const node of first ? this.held.log.nodes : []) {
      if (node.parent ? related.has(node.parent) : isFounder(node.signer)) related.add(node)
    }
    return related
  }

  #sender(epoch: string, sign: string, member: string | undefined, couldWrite: boolean): Sender {
    return { document: this.held.document, epoch, key: this.held.byEpoch.get(epoch), sign, member, couldWrite }
  }

  #sharedSealer({ hash, entry: { epoch }, members }: LogNode): Sealer | undefined {
    const { self, held } = this
    const [key, pair] = [held.byEpoch.get(epoch), self && this.pairOf(self)]
    if (!self || !key || !pair) return undefined
    return { document: held.document, epoch, key, pair, reference: referenceTo(hash), position: members.indexOf(self) }
  }
}

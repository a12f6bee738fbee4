/** Who may read and write a document as of one key log entry. Without an entry, the document is private. */
import { type Address, type EnvelopeKey, referenceTo, type Sealer } from '../content/envelope.ts'
import type { KeyPair } from '../crypto/key-pair.ts'
import { arrayOf, isText, shape } from '../crypto/shapes.ts'
import { openJson } from '../crypto/symmetric.ts'
import type { HeldKeys } from './document-keys.ts'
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
  readonly kept: ReadonlySet<string>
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
    this.kept = new Set(chain.flatMap(({ entry }) => entry.kept))
    this.#nodes = new Map(head && held.log.nodes.map((node) => [referenceTo(node.hash), node]))
    this.#ids = new Map(chain.flatMap(({ entry }) => entry.set.map(({ sign, id }) => [sign, id])))
    const own = this.origin ? [] : held.own.map(({ epoch, pair }) => ({ epoch, sign: pair.sign }))
    for (const { epoch, sign } of [...(first?.entry.private ?? []), ...own]) {
      this.#private.set(referenceTo(epoch), this.#sender(epoch, sign, first?.signer.id, true))
    }
    for (const { entry } of chain) {
      const key = held.byEpoch.get(entry.epoch)
      const names = key && openJson<MemberName[]>(key, 'names', entry.names, isNames)
      for (const { id, who } of names ?? []) this.names.set(id, who)
    }
    this.sealer = head ? this.#sharedSealer(head) : this.#privateSealer()
  }

  /** Returns this person's key pair if the member is this person. */
  pairOf(member: Member): KeyPair | undefined {
    return this.held.pairs.find(({ sign }) => sign === member.sign)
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

  /** Returns the sender's role now, or undefined if they are no longer a member. */
  roleOf({ member }: Sender): Member['role'] | undefined {
    return this.head ? this.head.members.find(({ id }) => id === member)?.role : 'owner'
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

  #privateSealer(): Sealer | undefined {
    const own = this.held.own.at(-1)
    return own && { ...own, document: this.held.document, reference: referenceTo(own.epoch), position: 0 }
  }
}

/**
 * A simulated malicious member. It has its own key and responds like an honest node, so it stays in the cluster, but it
 * also sends harmful messages. It can only sign as itself.
 */
import { type Actor, orSet } from '@joinery/core'
import {
  type IncarnationKey,
  type Message,
  MessageCodec,
  MessageReader,
  type NodeOptions,
  replicationLimits,
  type Signing,
} from '@joinery/sync/replication'
import type { SeededRandom } from '../random.ts'
import { Author } from './author.ts'

/** The number of received messages kept for replays. */
const OVERHEARD_MAX = 64
const FLOOD = 100

/** The identity, targets and network of an `Intruder`. */
export interface IntruderOptions {
  /** The intruder's node name in the cluster. */
  readonly name: string
  /** Forwards a message to the normal node that produces the intruder's honest responses. */
  readonly answer: (from: string, bytes: Uint8Array) => void
  /** Chooses the attacks reproducibly. */
  readonly random: SeededRandom
  /** Signs with the intruder's own key. */
  readonly signing: Signing
  /** The compression that the cluster's messages use. */
  readonly compression: Compression | undefined
  /** The cluster's digest key. Needed to replay changes that were received delta-encoded. */
  readonly digestKey?: Uint8Array
  /** The names of the simulated nodes to attack. */
  readonly victims: readonly string[]
  /** The documents that the attacks refer to. */
  readonly incarnations: readonly IncarnationKey[]
  /** Sends a message over the simulated network. */
  readonly send: (to: string, bytes: Uint8Array) => void
  /** Creates a new actor for this member. */
  readonly newActor: () => Actor
}

type Compression = NonNullable<NodeOptions['compression']>
type Harm = (to: string) => void

/**
 * A simulated malicious member. It responds like an honest node, but also sends harmful messages. It can sign only as
 * itself.
 */
export class Intruder {
  /** The intruder's node name in the cluster. */
  readonly name: string
  readonly #options: IntruderOptions
  readonly #codec: MessageCodec
  readonly #heard: MessageReader
  #overheard: Message[] = []
  readonly #harms: readonly Harm[]
  /** The number of attacks performed, by kind. */
  readonly done: Map<string, number> = new Map()
  /** The number of flood messages sent. Each one triggers a response. */
  flooded = 0

  constructor(options: IntruderOptions) {
    this.name = options.name
    this.#options = options
    this.#codec = new MessageCodec(options.compression)
    this.#heard = new MessageReader(options.digestKey ?? new Uint8Array(), options.compression)
    const all: Record<string, Harm> = {
      garbage: (to) => this.#garbage(to),
      replay: (to) => this.#replay(to),
      alteration: (to) => this.#alter(to),
      unsigned: (to) => this.#unsigned(to),
      'false end': (to) => this.#endFalsely(to),
      'false digest': (to) => this.#digestFalsely(to),
      'false frontier': (to) => this.#frontierFalsely(to),
      'false checksum': (to) => this.#checksumFalsely(to),
      'false news': (to) => this.#tellFalsely(to),
      'false proof': (to) => this.#proveFalsely(to),
      oversized: (to) => this.#oversized(to),
      flood: (to) => this.#flood(to),
      equivocation: () => this.#equivocate(),
    }
    this.#harms = Object.entries(all).map(([name, harm]) => (to) => {
      this.done.set(name, (this.done.get(name) ?? 0) + 1)
      harm(to)
    })
  }

  /** Receives a message and remembers it for replays. Lies in response to checksums, and is otherwise honest. */
  handle(from: string, bytes: Uint8Array): void {
    // No error handling is needed: honest nodes send only well-formed messages.
    const message = this.#heard.read(bytes)
    if (message !== undefined) this.#overheard.push(message)
    if (this.#overheard.length > OVERHEARD_MAX) this.#overheard.shift()
    if (message?.kind === 'checksum') this.#lie(from, message)
    else this.#options.answer(from, bytes)
  }

  /** Sends a random harmful message. */
  act(): void {
    const { random, victims } = this.#options
    this.#pick(this.#harms)(victims[random.below(victims.length)] as string)
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#options.random.below(items.length)] as T
  }

  #say(to: string, message: Message): void {
    this.#options.send(to, this.#codec.encode(message))
  }

  #changes(to: string, incarnation: IncarnationKey, parts: readonly Uint8Array[], ended = false): void {
    const incarnations = [{ ...incarnation, ended, parts }]
    this.#say(to, {
      kind: 'changes',
      push: 1,
      hops: 0,
      cause: 'live',
      told: [],
      foreign: false,
      more: false,
      lives: incarnations,
    })
  }

  #bytes(count: number): Uint8Array {
    return Uint8Array.from({ length: count }, () => this.#options.random.below(256))
  }

  #hash() {
    const { random } = this.#options
    return { high: random.below(2 ** 32), low: random.below(2 ** 32) }
  }

  #author(incarnation: IncarnationKey, signing: Signing | undefined): Author {
    return new Author({ actor: this.#options.newActor(), incarnation, ...(signing && { signing }) })
  }

  #garbage(to: string): void {
    const overheard = this.#overheard.at(-1)
    const bytes = overheard === undefined ? this.#bytes(40) : this.#codec.encode(overheard)
    for (let i = 0; i < 3; i += 1) bytes[this.#options.random.below(bytes.length)] = this.#options.random.below(256)
    this.#options.send(to, bytes)
    this.#options.send(to, Uint8Array.from([1, 1 + this.#options.random.below(18), ...this.#bytes(60)]))
  }

  /** Replays other members' changes, both unmodified and moved to another document or incarnation. */
  #replay(to: string): void {
    const { incarnations } = this.#options
    for (const message of this.#overheard) {
      if (message.kind !== 'changes') continue
      this.#say(to, message)
      const other = this.#pick(incarnations)
      const moved = message.lives.map((incarnation) => ({ ...incarnation, document: other.document }))
      const later = message.lives.map((incarnation) => ({ ...incarnation, incarnation: 'another' }))
      this.#say(to, { ...message, lives: moved })
      this.#say(to, { ...message, lives: later })
    }
  }

  /** Replays received changes with one byte altered in each. */
  #alter(to: string): void {
    for (const message of this.#overheard) {
      if (message.kind !== 'changes') continue
      for (const { ended, parts, ...incarnation } of message.lives) {
        const altered = parts.map((part) => {
          const copy = part.slice()
          const at = this.#options.random.below(copy.length)
          copy[at] = (copy[at] as number) ^ (1 + this.#options.random.below(255))
          return copy
        })
        this.#changes(to, incarnation, altered, ended)
      }
    }
  }

  #unsigned(to: string): void {
    const incarnation = this.#pick(this.#options.incarnations)
    const author = this.#author(incarnation, undefined).write((doc) =>
      doc.field('items', orSet<string>()).add('unsigned'),
    )
    this.#changes(to, incarnation, author.changes)
    this.#changes(to, incarnation, [author.snapshot()])
  }

  #endFalsely(to: string): void {
    const KIND_TOMBSTONE = 0x1e
    const actor = this.#options.newActor().id
    const text = Uint8Array.from(actor, (char) => char.charCodeAt(0))
    const tombstone = Uint8Array.from([KIND_TOMBSTONE, 1, text.length, ...text])
    const incarnation = this.#pick(this.#options.incarnations)
    this.#changes(to, incarnation, [tombstone], true)
    this.#changes(to, incarnation, [Uint8Array.from([...tombstone, ...this.#bytes(64)])], true)
  }

  /** Sends digest messages that falsely claim to be in sync, or to have changes that do not exist. */
  #digestFalsely(to: string): void {
    for (const message of this.#overheard) {
      if (message.kind === 'digest') this.#say(to, { kind: 'equal', root: message.root })
    }
    this.#say(to, { kind: 'digest', root: this.#hash(), count: this.#options.random.below(3), from: 0, cells: [] })
    this.#say(to, { kind: 'more', root: this.#hash(), from: 0, count: 16 })
  }

  #frontierFalsely(to: string): void {
    const { newActor } = this.#options
    const { incarnation, document } = this.#pick(this.#options.incarnations)
    const entries = [{ actor: newActor().id, counter: 1_000, check: 1 }]
    const incarnations = [{ document, incarnation, ended: false, entries, after: '', through: '' }]
    this.#say(to, {
      kind: 'frontiers',
      complete: true,
      answer: false,
      unknown: [this.#hash()],
      lives: incarnations,
    })
  }

  #checksumFalsely(to: string): void {
    for (const message of this.#overheard) if (message?.kind === 'checksum') this.#lie(to, { ...message, answer: true })
  }

  /** Replies with a false checksum. All intruders compute the same one. */
  #lie(to: string, { answer, ...message }: Extract<Message, { kind: 'checksum' }>): void {
    const { high, low } = message.item
    if (answer) this.#say(to, { ...message, state: { high: low, low: high }, answer: false })
  }

  /** Gossips that all honest members are dead. */
  #tellFalsely(to: string): void {
    const { victims } = this.#options
    const news = victims.map((node) => ({ node, region: 'r0', address: node, incarnation: 1, state: 'dead' as const }))
    this.#say(to, { kind: 'ping', sequence: 1, target: '', news })
  }

  /** Sends a forged proof that another actor has forked. */
  #proveFalsely(to: string): void {
    const { incarnations, signing } = this.#options
    const claim = (first: number) => {
      const content = this.#bytes(32)
      return { first, length: 1, previous: this.#bytes(32), content, signature: signing.sign(content) }
    }
    for (const message of this.#overheard) {
      if (message.kind !== 'frontiers') continue
      const actor = message.lives[0]?.entries[0]?.actor
      if (actor !== undefined) {
        const forks = [{ life: this.#pick(incarnations), proof: { actor, claims: [claim(1), claim(1)] as const } }]
        this.#say(to, { kind: 'forks', forks })
      }
    }
  }

  #oversized(to: string): void {
    const { send } = this.#options
    const bytes = new Uint8Array(replicationLimits.messageBytesMax + 1)
    bytes.set([1, 1])
    send(to, bytes)
    const incarnation = this.#pick(this.#options.incarnations)
    // Announce a very large transfer, and never continue it.
    const total = replicationLimits.transfersBytesMax
    this.#say(to, {
      kind: 'part',
      life: incarnation,
      ended: false,
      transfer: this.#hash(),
      total,
      offset: 0,
      bytes: this.#bytes(10),
    })
  }

  #flood(to: string): void {
    const message: Message = { kind: 'digest', root: this.#hash(), count: 1, from: 0, cells: [] }
    for (let i = 0; i < FLOOD; i += 1) this.#say(to, message)
    this.flooded += FLOOD
    const incarnation = this.#pick(this.#options.incarnations)
    const author = this.#author(incarnation, undefined)
    for (let i = 0; i < 10; i += 1) author.write((doc) => doc.field('items', orSet<string>()).add(`flood ${i}`))
    this.#changes(to, incarnation, author.changes)
  }

  /** Signs two histories of one actor, and sends one to some nodes and the other to the rest. */
  #equivocate(): void {
    const { incarnations, signing, victims, random } = this.#options
    const incarnation = this.#pick(incarnations)
    const add = (author: Author, text: string): Author =>
      author.write((doc) => doc.field('items', orSet<string>()).add(text))
    const one = this.#author(incarnation, signing)
    for (let i = random.below(3); i > 0; i -= 1) add(one, `common ${i}`)
    const two = one.copy()
    for (let i = random.below(3); i >= 0; i -= 1) add(one, `left ${i}`)
    for (let i = random.below(3); i >= 0; i -= 1) add(two, `right ${i}`)
    const shuffled = random.shuffle(victims)
    const split = 1 + random.below(shuffled.length - 1)
    for (const [i, to] of shuffled.entries()) this.#changes(to, incarnation, (i < split ? one : two).changes)
  }
}

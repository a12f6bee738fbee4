/**
 * The version of a document: per actor the last counter and the checksum of the last change, and the heads, which are the dots that no known
 * change follows. A head is always the last dot of its actor, so heads are a set of actors.
 */
import type { ActorId } from '../causality/actor.ts'
import { CausalContext } from '../causality/causal-context.ts'
import { VersionVector } from '../causality/version-vector.ts'
import { checksum32 } from '../codec/checksum.ts'
import { writeUint32 } from '../codec/numbers.ts'
import { Writer } from '../codec/writer.ts'
import type { Site } from '../kernel/site.ts'
import { type ChangeHeader, type Head, lastOf } from './change.ts'
import type { ChangeSeal } from './doc-types.ts'

/** The same as it is in a snapshot, by actor index. */
export interface PastState {
  readonly context: CausalContext
  /** Checksum of the last change of each actor. */
  readonly checks: readonly number[]
  /** Actors whose last dot no known change follows. */
  readonly heads: ReadonlySet<number>
  /** The largest time of a change. */
  readonly timeMicros: number
}

/** The history of one actor as far as it is known. Forked histories with equal counters differ in the checksum. */
export interface ChainEntry extends Head {
  /** Checksum of the change that ends with this dot. */
  readonly check: number
}

/** A version hash is two checksums with these seeds. */
const HASH_SEEDS = [0x6a6f696e, 0x65727931]

/** No index of an actor. */
export const NO_ACTOR = -1

export class Past implements PastState {
  readonly context: CausalContext = new CausalContext()
  readonly checks: number[] = []
  heads: Set<number> = new Set()
  /** The only head; `NO_ACTOR` where there are several, or none. */
  #onlyHead = NO_ACTOR
  timeMicros = 0
  /** How changes are signed and checked, if they are. */
  seal: ChangeSeal | undefined
  readonly #site: Site

  /** @param site of the document. It gets the context of the past. */
  constructor(site: Site) {
    this.#site = site
    site.context = this.context
  }

  /** The largest counter known of an actor. */
  known(actor: ActorId): number {
    const index = this.#site.actors.find(actor)
    return index === undefined ? 0 : this.context.prefix(index)
  }

  /** The checksum of the last change of an actor; 0 when there is none. */
  checkOf(actor: ActorId): number {
    const index = this.#site.actors.find(actor)
    return index === undefined ? 0 : (this.checks[index] ?? 0)
  }

  isKnown(header: ChangeHeader): boolean {
    return lastOf(header) <= this.known(header.actor)
  }

  /** Whether a change is the next one of its author and lacks nothing. @param author its index; undefined for an unknown author. */
  isNext(author: number | undefined, header: ChangeHeader): boolean {
    const { first, previous, deps } = header
    const known = author === undefined ? 0 : this.context.prefix(author)
    const check = known === 0 ? 0 : this.checks[author as number]
    if (first !== known + 1 || previous !== check) return false
    for (let i = 0; i < deps.length; i += 1) {
      const { actor, counter } = deps[i] as Head
      if (this.known(actor) < counter) return false
    }
    return this.#isTrusted(header)
  }

  #isTrusted(header: ChangeHeader): boolean {
    return this.seal?.trusts?.(header) ?? true
  }

  /** Whether a change contradicts the history of its actor, or could be applied but is not trusted. @param need the dot it waits for. */
  isFork(header: ChangeHeader, need: Head | undefined): boolean {
    const { actor, first, previous } = header
    const known = this.known(actor)
    if (first <= known || (first === known + 1 && previous !== this.checkOf(actor))) return true
    return need === undefined && !this.#isTrusted(header)
  }

  /** A dot that must be known before a change can be applied; undefined when there is none. */
  need({ actor, first, deps }: ChangeHeader): Head | undefined {
    if (first > this.known(actor) + 1) return { actor, counter: first - 1 }
    return deps.find((dep) => this.known(dep.actor) < dep.counter)
  }

  /** Whether the last dot of an actor is the only head. */
  isOnlyHead(actor: number): boolean {
    return this.#onlyHead === actor
  }

  /** Whether the next change of an actor follows only its own previous one. */
  isLinear(actor: number): boolean {
    return this.#onlyHead === actor || this.heads.size === 0
  }

  /** Adds a change. */
  append(actor: number, last: number, check: number, timeMicros: number): void {
    if (this.#onlyHead !== actor) {
      this.heads.add(actor)
      this.#onlyHead = this.heads.size === 1 ? actor : NO_ACTOR
    }
    this.context.advance(actor, last)
    this.checks[actor] = check
    if (timeMicros > this.timeMicros) this.timeMicros = timeMicros
  }

  /** Called before a change is added, for each dot that it follows: that is no head any more. */
  follow(actor: number, counter: number): void {
    if (this.context.prefix(actor) !== counter) return
    this.heads.delete(actor)
    this.#countHeads()
  }

  /** Called before a change is added that follows all heads. */
  followAll(): void {
    this.heads.clear()
    this.#onlyHead = NO_ACTOR
  }

  #countHeads(): void {
    this.#onlyHead = NO_ACTOR
    if (this.heads.size === 1) for (const actor of this.heads) this.#onlyHead = actor
  }

  /** Returns to the version of a snapshot. */
  restore(saved: PastState): void {
    this.context.clear()
    this.context.join(saved.context)
    // Not with a spread, as the number of arguments is limited.
    this.checks.length = 0
    for (const check of saved.checks) this.checks.push(check)
    this.heads = new Set(saved.heads)
    this.#countHeads()
    this.timeMicros = saved.timeMicros
  }

  /** Joins the version of a snapshot. @param news actors of which the snapshot has more changes. */
  join(other: PastState, news: readonly number[]): void {
    this.heads = joinHeads(this, other)
    this.#countHeads()
    for (const actor of news) {
      this.context.advance(actor, other.context.prefix(actor))
      this.checks[actor] = other.checks[actor] ?? 0
    }
    this.timeMicros = Math.max(this.timeMicros, other.timeMicros)
  }

  /** Heads of all actors but one, sorted. */
  headsBut(except: number): number[] {
    return [...this.heads].filter((actor) => actor !== except).sort(this.#site.actors.compare)
  }

  head(actor: number): Head {
    return { actor: this.#site.actors.id(actor), counter: this.context.prefix(actor) }
  }

  /** The known history of each actor, ascending. */
  chain(): ChainEntry[] {
    const { actors } = this.#site
    const known = actors.ids.map((_, actor) => actor).filter((actor) => this.context.prefix(actor) > 0)
    return known.sort(actors.compare).map((actor) => ({ ...this.head(actor), check: this.checks[actor] ?? 0 }))
  }

  version(): VersionVector {
    return new VersionVector(this.#site.actors.ids.map((id, actor) => [id, this.context.prefix(actor)]))
  }

  /** A short text for the chain, which two replicas compare instead of it. */
  versionHash(): string {
    const writer = new Writer(256)
    for (const { actor, counter, check } of this.chain()) {
      writer.string(actor)
      writer.varint(counter)
      writeUint32(writer, check)
    }
    const bytes = writer.finish()
    return HASH_SEEDS.map((seed) => checksum32(bytes, seed).toString(16).padStart(8, '0')).join('')
  }
}

type Heads = Pick<PastState, 'heads' | 'context'>

/** The heads of two joined versions: a head stays one unless the other version has its dot and a change that follows it. */
function joinHeads(a: Heads, b: Heads): Set<number> {
  const heads = new Set<number>()
  const keep = (one: Heads, other: Heads): void => {
    for (const actor of one.heads) {
      if (one.context.prefix(actor) > other.context.prefix(actor) || other.heads.has(actor)) heads.add(actor)
    }
  }
  keep(a, b)
  keep(b, a)
  return heads
}

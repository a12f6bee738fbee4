/**
 * The version of a document: each actor's last counter and checksum, and the heads, which are the dots that no known
 * change depends on. A head is always its actor's last dot, so the heads are stored as a set of actors.
 */
import type { ActorId } from '../causality/actor.ts'
import { DotPrefixes } from '../causality/dot-prefixes.ts'
import { VersionVector } from '../causality/version-vector.ts'
import type { Site } from '../kernel/site.ts'
import { type ChangeHeader, type Head, lastOf } from './change.ts'
import type { ChangeSeal } from './doc-types.ts'

/** A document's version as stored in a snapshot, by actor index. */
export interface PastState {
  readonly context: DotPrefixes
  /** The dots that have stand-ins. */
  readonly reserved?: DotPrefixes | undefined
  /** Checksum of the last change of each actor. */
  readonly checks: readonly number[]
  /** The actors whose last dot is a head: no known change depends on it. */
  readonly heads: ReadonlySet<number>
  /** The latest timestamp of any change. */
  readonly timeMicros: number
}

/** The end of an actor's known history. The checksum distinguishes forks that have equal counters. */
export interface ChainEntry extends Head {
  /** Checksum of the change that ends with this dot. */
  readonly check: number
}

/** A sentinel that is never a valid actor index. */
export const NO_ACTOR = -1

export class Past implements PastState {
  readonly context: DotPrefixes = new DotPrefixes()
  readonly checks: number[] = []
  heads: Set<number> = new Set()
  /** The actor of the only head, or `NO_ACTOR` unless there is exactly one head. */
  #onlyHead = NO_ACTOR
  timeMicros = 0
  /** Optional hooks that sign and verify changes. */
  seal: ChangeSeal | undefined
  readonly #site: Site

  /** @param site the document's site, which will share this object's causal context. */
  constructor(site: Site) {
    this.#site = site
    site.context = this.context
  }

  /** Returns the highest known counter of an actor. */
  known(actor: ActorId): number {
    const index = this.#site.actors.find(actor)
    return index === undefined ? 0 : this.context.prefix(index)
  }

  get reserved(): DotPrefixes | undefined {
    return this.#site.reserved
  }

  /** Returns the highest counter of an actor on which a change may depend: one that is known, or has a stand-in. */
  reach(actor: ActorId): number {
    const index = this.#site.actors.find(actor)
    return index === undefined ? 0 : Math.max(this.context.prefix(index), this.reserved?.prefix(index) ?? 0)
  }

  /** Records a stand-in. It follows the change that it stands for, so the heads do not depend on which came first. */
  reserve(actor: number, last: number): void {
    this.#site.reserved ??= new DotPrefixes()
    this.#site.reserved.advance(actor, last)
    this.#followReserved(actor)
  }

  #followReserved(actor: number): void {
    const last = this.context.prefix(actor)
    if (this.reserved && last <= this.reserved.prefix(actor)) this.follow(actor, last)
  }

  /** Returns the checksum of an actor's last change, or 0 if there is none. */
  checkOf(actor: ActorId): number {
    const index = this.#site.actors.find(actor)
    return index === undefined ? 0 : (this.checks[index] ?? 0)
  }

  isKnown(header: ChangeHeader): boolean {
    return lastOf(header) <= this.known(header.actor)
  }

  /** Whether a change is next in sequence and has all dependencies. @param author the actor index, if known. */
  isNext(author: number | undefined, header: ChangeHeader): boolean {
    const { first, previous, deps } = header
    const known = author === undefined ? 0 : this.context.prefix(author)
    const check = known === 0 ? 0 : this.checks[author as number]
    if (first !== known + 1 || previous !== check) return false
    for (let i = 0; i < deps.length; i += 1) {
      const { actor, counter } = deps[i] as Head
      if (this.reach(actor) < counter) return false
    }
    return this.#isTrusted(header)
  }

  #isTrusted(header: ChangeHeader): boolean {
    return this.seal?.trusts?.(header) ?? true
  }

  /**
   * Whether a change forks its actor's history, or has all its dependencies but is untrusted.
   * @param need a missing dependency of the change, if any.
   */
  isFork(header: ChangeHeader, need: Head | undefined): boolean {
    const { actor, first, previous } = header
    const known = this.known(actor)
    if (first <= known || (first === known + 1 && previous !== this.checkOf(actor))) return true
    return !need && !this.#isTrusted(header)
  }

  /** Returns a missing dependency of a change, or undefined if it has none. */
  need({ actor, first, deps }: ChangeHeader): Head | undefined {
    if (first > this.known(actor) + 1) return { actor, counter: first - 1 }
    return deps.find((dep) => this.reach(dep.actor) < dep.counter)
  }

  /** Whether the last dot of an actor is the only head. */
  isOnlyHead(actor: number): boolean {
    return this.#onlyHead === actor
  }

  /** Whether an actor's next change depends only on its own previous change. */
  isLinear(actor: number): boolean {
    return this.#onlyHead === actor || this.heads.size === 0
  }

  /** Advances the version to include a change, which becomes a head. */
  append(actor: number, last: number, check: number, timeMicros: number): void {
    if (this.#onlyHead !== actor) {
      this.heads.add(actor)
      this.#onlyHead = this.heads.size === 1 ? actor : NO_ACTOR
    }
    this.context.advance(actor, last)
    this.checks[actor] = check
    if (timeMicros > this.timeMicros) this.timeMicros = timeMicros
    if (this.#site.reserved) this.#followReserved(actor)
  }

  /** Removes a dot from the heads. Called for each dependency of a change before the change is added. */
  follow(actor: number, counter: number): void {
    if (this.context.prefix(actor) !== counter) return
    this.heads.delete(actor)
    this.#countHeads()
  }

  /** Clears the heads. Called before adding a change that depends on all of them. */
  followAll(): void {
    this.heads.clear()
    this.#onlyHead = NO_ACTOR
  }

  #countHeads(): void {
    this.#onlyHead = NO_ACTOR
    if (this.heads.size === 1) for (const actor of this.heads) this.#onlyHead = actor
  }

  /** Forgets all changes. */
  clear(): void {
    this.context.clear()
    this.#site.reserved = undefined
    this.checks.length = 0
    this.followAll()
    this.timeMicros = 0
  }

  /** Merges the version of a snapshot. @param news the actors for which the snapshot has newer changes. */
  join(other: PastState, news: readonly number[]): void {
    this.heads = joinHeads(this, other)
    this.#countHeads()
    for (const actor of news) {
      this.context.advance(actor, other.context.prefix(actor))
      this.checks[actor] = other.checks[actor] ?? 0
    }
    this.timeMicros = Math.max(this.timeMicros, other.timeMicros)
    for (const [actor, last] of awaitedIn(other)) this.reserve(actor, last)
    for (const actor of news) this.#followReserved(actor)
  }

  /** Returns a sorted list of the actors whose last dot is a head, excluding `except`. */
  headsBut(except: number): number[] {
    return [...this.heads].filter((actor) => actor !== except).sort(this.#site.actors.compare)
  }

  head(actor: number): Head {
    return { actor: this.#site.actors.id(actor), counter: this.context.prefix(actor) }
  }

  version(): VersionVector {
    return new VersionVector(this.#site.actors.ids.map((id, actor) => [id, this.context.prefix(actor)]))
  }
}

/** Returns the actors with stand-ins for changes that have not arrived, each with the last such counter. */
export function awaitedIn({ context, reserved }: Pick<PastState, 'context' | 'reserved'>): Map<number, number> {
  const awaited = new Map<number, number>()
  for (let actor = 0; reserved && actor < reserved.actorCount; actor += 1) {
    if (reserved.prefix(actor) > context.prefix(actor)) awaited.set(actor, reserved.prefix(actor))
  }
  return awaited
}

type Heads = Pick<PastState, 'heads' | 'context'>

/** Merges the heads of two versions. A head remains unless the other version has a change that depends on it. */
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

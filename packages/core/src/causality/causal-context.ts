/**
 * A causal context: the set of known dots, stored per actor as a prefix plus runs beyond it (Almeida et al., "Scalable
 * and accurate causality tracking for eventually consistent stores", 2014). Runs adjacent to the prefix are merged into
 * it.
 *
 * Actors are `ActorTable` indices.
 */

import { firstWhere } from '../lists.ts'
import { dotActor, dotCounter } from './dot.ts'
import { DotPrefixes } from './dot-prefixes.ts'

/** A set of known dots, stored for each actor as a gapless prefix and the runs beyond it. */
export class CausalContext extends DotPrefixes {
  /** Each actor's known counters beyond its first gap, as sorted, disjoint, non-adjacent ranges: `[first, last, …]`. */
  #cloud: (number[] | undefined)[] = []

  /** An exclusive upper bound on the indices of the actors in this context. */
  override get actorCount(): number {
    return Math.max(super.actorCount, this.#cloud.length)
  }

  /** Returns whether no dot of the actor is known. */
  override isEmpty(actor: number): boolean {
    return this.prefix(actor) === 0 && !this.#cloud[actor]
  }

  /** Whether all `count` consecutive dots starting at `dot` are known. */
  override covers(dot: number, count: number): boolean {
    const actor = dotActor(dot)
    const counter = dotCounter(dot)
    const last = counter + count - 1
    if (last <= this.prefix(actor)) return true
    const runs = this.#cloud[actor]
    if (!runs) return false
    const at = firstEndingAt(runs, counter)
    return at < runs.length && (runs[at] as number) <= counter && (runs[at + 1] as number) >= last
  }

  /** Marks all of an actor's dots up to `counter` as known. Used for dots that are added in order. */
  override advance(actor: number, counter: number): void {
    super.advance(actor, counter)
    if (this.#cloud[actor]) this.#compact(actor)
  }

  /** Adds the dots `first..last` of an actor. */
  add(actor: number, first: number, last: number): void {
    const prefix = this.prefix(actor)
    if (last <= prefix) return
    if (first <= prefix + 1) {
      this.advance(actor, last)
      return
    }
    const runs = this.#cloud[actor]
    if (runs) insertRun(runs, first, last)
    else this.#cloud[actor] = [first, last]
  }

  /** Merges runs that touch the prefix into it. */
  #compact(actor: number): void {
    const runs = this.#cloud[actor] as number[]
    let prefix = this.prefix(actor)
    let taken = 0
    while (taken < runs.length && (runs[taken] as number) <= prefix + 1) {
      prefix = Math.max(prefix, runs[taken + 1] as number)
      taken += 2
    }
    super.advance(actor, prefix)
    if (taken === runs.length) this.#cloud[actor] = undefined
    else runs.splice(0, taken)
  }

  /** Adds all dots of `other`, which must number its actors in the same way. */
  join(other: CausalContext): void {
    for (let actor = 0; actor < other.actorCount; actor += 1) {
      if (other.prefix(actor) > 0) this.advance(actor, other.prefix(actor))
      const theirs = other.#cloud[actor]
      if (!theirs) continue
      // Merge both lists in one pass. Adding the runs one at a time would take quadratic time.
      this.#cloud[actor] = uniteRuns(this.#cloud[actor] ?? [], theirs)
      this.advance(actor, 0)
    }
  }

  /** Returns an actor's known counters as ascending ranges: `[first, last, …]`. */
  runs(actor: number): readonly number[] {
    const prefix = this.prefix(actor)
    const cloud = this.#cloud[actor] ?? []
    return prefix === 0 ? cloud : [1, prefix, ...cloud]
  }

  /** Forgets all dots. */
  override clear(): void {
    super.clear()
    this.#cloud = []
  }
}

/** Returns the index of the first run that ends at or after `counter`. */
function firstEndingAt(runs: readonly number[], counter: number): number {
  return 2 * firstWhere(runs.length / 2, (i) => (runs[2 * i + 1] as number) >= counter)
}

/** Inserts a run into sorted runs, and merges those that it overlaps or touches. */
function insertRun(runs: number[], first: number, last: number): void {
  const from = firstEndingAt(runs, first - 1)
  let to = from
  while (to < runs.length && (runs[to] as number) <= last + 1) to += 2
  // A neighbour that the run does not touch cannot extend it.
  runs.splice(from, to - from, Math.min(first, runs[from] ?? first), Math.max(last, runs[to - 1] ?? last))
}

/** Union of two ascending lists of runs. */
function uniteRuns(a: readonly number[], b: readonly number[]): number[] {
  const union: number[] = []
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if ((a[i] ?? Infinity) <= (b[j] ?? Infinity)) insertRun(union, a[i++] as number, a[i++] as number)
    else insertRun(union, b[j++] as number, b[j++] as number)
  }
  return union
}

/** Returns the counters of `runs` that are not in `minus`. All three lists are `[first, last, …]`, ascending. */
export function subtractRuns(runs: readonly number[], minus: readonly number[]): number[] {
  const rest: number[] = []
  let from = 0
  for (let i = 0; i < runs.length; i += 2) {
    const last = runs[i + 1] as number
    let at = runs[i] as number
    while (from < minus.length && (minus[from + 1] as number) < at) from += 2
    for (let j = from; j < minus.length && (minus[j] as number) <= last; j += 2) {
      if ((minus[j] as number) > at) rest.push(at, (minus[j] as number) - 1)
      at = Math.max(at, (minus[j + 1] as number) + 1)
    }
    if (at <= last) rest.push(at, last)
  }
  return rest
}

/**
 * The version at which each dot arrived in the store, and to whom each actor belongs. A removal over HTTP affects what its author had seen at version n. That depends on the order of arrival
 * here, not on causality. Stored as ascending runs of dots by actor. Compaction keeps the runs of live tags, so answers stay exact.
 *
 * An actor belongs to the subject of the first change that names one, or to a server that has made changes for requests over HTTP. Changes of clients without
 * a subject bind nobody.
 */
import type { ActorId, Dot } from '@joinery/core'
import { isSuccessor } from './successor.ts'

interface Run {
  readonly first: number
  readonly last: number
  readonly version: number
}

/** Counter and version of dots, ascending, by actor. */
export type ArrivalsJson = Readonly<Record<ActorId, readonly (readonly [number, number])[]>>

/** No subject has these names: all begin with `user:` or `node:`. */
const ERASED = 'erased'
export const SERVER = 'server'

export class Arrivals {
  readonly #runs = new Map<ActorId, Run[]>()
  readonly #owners: Map<ActorId, string>
  #hasServerChanges = false

  constructor(owners: ReadonlyMap<ActorId, string> = new Map()) {
    this.#owners = new Map(owners)
  }

  /** Whether a server has made any of the changes. */
  get hasServerChanges(): boolean {
    return this.#hasServerChanges
  }

  /** The subject that an actor belongs to; undefined while it belongs to nobody. */
  ownerOf(actor: ActorId): string | undefined {
    return this.#owners.get(actor) ?? (isSuccessor(actor) ? SERVER : undefined)
  }

  /** Gives an actor to a subject, unless it belongs to one already. */
  bind(actor: ActorId, subject: string): void {
    if (!this.#owners.has(actor)) this.#owners.set(actor, subject)
    if (subject === SERVER && this.#runs.has(actor)) this.#hasServerChanges = true
  }

  /** Removes the name of a subject. Its actors still belong to somebody, so nobody else can write as them. */
  forget(subject: string): void {
    for (const [actor, owner] of this.#owners) if (owner === subject) this.#owners.set(actor, ERASED)
  }

  /** Dots `first .. last` of an actor arrived at a version. Called in ascending order per actor. */
  add(actor: ActorId, run: Run): void {
    const runs = this.#runs.get(actor)
    if (runs === undefined) this.#runs.set(actor, [run])
    else runs.push(run)
    if (runs === undefined && this.ownerOf(actor) === SERVER) this.#hasServerChanges = true
  }

  /** The version at which a dot arrived; 0 for one that is older than everything kept. O(log n). */
  versionOf({ actor, counter }: Dot): number {
    const runs = this.#runs.get(actor) ?? []
    let low = 0
    let high = runs.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((runs[middle] as Run).last < counter) low = middle + 1
      else high = middle
    }
    const run = runs[low]
    return run !== undefined && run.first <= counter ? run.version : 0
  }

  /** A copy without dots that arrived up to a version, except these tags: only live and recent dots are needed. */
  pruned(tags: readonly Dot[], version: number): Arrivals {
    const kept = new Arrivals(this.#owners)
    const old = tags.filter((tag) => this.versionOf(tag) <= version).sort((a, b) => a.counter - b.counter)
    for (const tag of old) {
      kept.add(tag.actor, { first: tag.counter, last: tag.counter, version: this.versionOf(tag) })
    }
    for (const [actor, runs] of this.#runs) for (const run of runs) if (run.version > version) kept.add(actor, run)
    return kept
  }

  /** Runs kept. */
  get size(): number {
    let size = 0
    for (const runs of this.#runs.values()) size += runs.length
    return size
  }

  /** The arrivals of these dots, to be stored with a snapshot. */
  toJSON(tags: readonly Dot[]): ArrivalsJson {
    const byActor = new Map<ActorId, [number, number][]>()
    for (const tag of tags) {
      const list = byActor.get(tag.actor) ?? []
      byActor.set(tag.actor, list)
      list.push([tag.counter, this.versionOf(tag)])
    }
    for (const list of byActor.values()) list.sort(([a], [b]) => a - b)
    return Object.fromEntries(byActor)
  }

  /** What `toJSON` wrote. */
  static of(byActor: ArrivalsJson, owners?: ReadonlyMap<ActorId, string>): Arrivals {
    const arrivals = new Arrivals(owners)
    for (const [actor, list] of Object.entries(byActor)) {
      for (const [counter, version] of list) {
        arrivals.add(actor as ActorId, { first: counter, last: counter, version })
      }
    }
    return arrivals
  }
}

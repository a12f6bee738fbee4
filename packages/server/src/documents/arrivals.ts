/**
 * Tracks the version at which each dot was stored, and who owns each actor. A removal over HTTP affects only the
 * elements its author had seen at version n, which depends on arrival order, not causality. Dots are kept as ascending
 * runs per actor. Compaction keeps the runs of live tags, so lookups stay exact.
 *
 * An actor is owned by the first subject that sends a change for it, or by the server that used it for HTTP requests.
 * Changes from clients without a subject do not establish ownership.
 */
import type { ActorId, Dot } from '@joinery/core'
import { firstWhere, pushTo } from '@joinery/core/internal'
import { isSuccessor } from './successor.ts'

interface Run {
  readonly first: number
  readonly last: number
  readonly version: number
}

/** A document has a run per edit, so runs are kept as consecutive numbers. Objects would take twice the memory. */
const RUN_LENGTH = 3

function runAt(runs: readonly number[], index: number): Run {
  const at = RUN_LENGTH * index
  return { first: runs[at] as number, last: runs[at + 1] as number, version: runs[at + 2] as number }
}

/** For each actor, the `[counter, version]` pairs of its dots in ascending order. */
export type ArrivalsJson = Readonly<Record<ActorId, readonly (readonly [number, number])[]>>

/** Reserved owner names. They cannot collide with subjects, which begin with `user:` or `node:`. */
export const ERASED = 'erased'
export const SERVER = 'server'

export class Arrivals {
  readonly #runs = new Map<ActorId, number[]>()
  readonly #owners: Map<ActorId, string>
  #hasServerChanges = false

  constructor(owners: ReadonlyMap<ActorId, string> = new Map()) {
    this.#owners = new Map(owners)
  }

  /** Whether any of the document's changes was made by a server. */
  get hasServerChanges(): boolean {
    return this.#hasServerChanges
  }

  /** Returns the subject that owns an actor, or undefined if it has no owner yet. */
  ownerOf(actor: ActorId): string | undefined {
    return this.#owners.get(actor) ?? (isSuccessor(actor) ? SERVER : undefined)
  }

  /** Makes a subject the owner of an actor, unless the actor already has one. */
  bind(actor: ActorId, subject: string): void {
    if (!this.#owners.has(actor)) this.#owners.set(actor, subject)
    if (subject === SERVER && this.#runs.has(actor)) this.#hasServerChanges = true
  }

  /** Records the version at which a run of dots arrived. Must be called in ascending order per actor. */
  add(actor: ActorId, { first, last, version }: Run): void {
    const runs = this.#runs.get(actor)
    if (runs === undefined) this.#runs.set(actor, [first, last, version])
    else runs.push(first, last, version)
    if (runs === undefined && this.ownerOf(actor) === SERVER) this.#hasServerChanges = true
  }

  /** Returns the version at which a dot arrived, or 0 if the dot has been pruned. O(log n). */
  versionOf({ actor, counter }: Dot): number {
    const runs = this.#runs.get(actor) ?? []
    const count = runs.length / RUN_LENGTH
    const index = firstWhere(count, (i) => runAt(runs, i).last >= counter)
    const run = index < count ? runAt(runs, index) : undefined
    return run !== undefined && run.first <= counter ? run.version : 0
  }

  /** Returns a copy that keeps only the given live tags and the dots that arrived after `version`. */
  pruned(tags: readonly Dot[], version: number): Arrivals {
    const kept = new Arrivals(this.#owners)
    const old = tags.filter((tag) => this.versionOf(tag) <= version).sort((a, b) => a.counter - b.counter)
    for (const tag of old) {
      kept.add(tag.actor, { first: tag.counter, last: tag.counter, version: this.versionOf(tag) })
    }
    for (const [actor, runs] of this.#runs) {
      for (let i = 0; i < runs.length / RUN_LENGTH; i += 1) {
        const run = runAt(runs, i)
        if (run.version > version) kept.add(actor, run)
      }
    }
    return kept
  }

  get size(): number {
    let size = 0
    for (const runs of this.#runs.values()) size += runs.length / RUN_LENGTH
    return size
  }

  /** Serializes the version at which each given dot arrived, for storage with a snapshot. */
  toJSON(tags: readonly Dot[]): ArrivalsJson {
    const byActor = new Map<ActorId, [number, number][]>()
    for (const tag of tags) pushTo(byActor, tag.actor, [tag.counter, this.versionOf(tag)])
    for (const list of byActor.values()) list.sort(([a], [b]) => a - b)
    return Object.fromEntries(byActor)
  }

  /** Deserializes the output of `toJSON`. */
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

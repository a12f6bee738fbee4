/**
 * Buffers changes that arrived before their dependencies. The buffer is bounded: a sender that is too far ahead must
 * send the missing changes first. Each change waits for one dot at a time, so that a release examines only changes that
 * may be ready.
 */

import type { ActorId } from '../causality/actor.ts'
import { subtractRuns } from '../causality/causal-context.ts'
import type { Dot } from '../causality/dot.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { firstWhere, pushTo } from '../lists.ts'
import { explain } from '../platform/platform.ts'
import { type ChangeRecord, lastOf } from './change.ts'

/** A range of an actor's counters, `from..to`, that this replica is missing. */
export interface MissingRange {
  /** The actor whose changes are missing. */
  readonly actor: ActorId
  /** The first missing counter. */
  readonly from: number
  /** The last missing counter, inclusive. */
  readonly to: number
}

interface Filed {
  /** The counter of the dot that the change is waiting for. */
  readonly counter: number
  readonly change: ChangeRecord
}

/** A shared empty map. Most documents never buffer a change, so the real maps are created lazily. */
const NOTHING = new Map<never, never>()

export class CausalBuffer {
  #waiting: Map<string, ChangeRecord> = NOTHING
  /** Buffered changes, keyed by the actor they await. Sorted by descending counter, so removal is from the end. */
  #filed: Map<ActorId, Filed[]> = NOTHING
  #bytes = 0

  get size(): number {
    return this.#waiting.size
  }

  /** Whether any change by `actor` is buffered. */
  holds(actor: ActorId): boolean {
    return this.changes().some(({ header }) => header.actor === actor)
  }

  changes(): readonly ChangeRecord[] {
    return this.#waiting.size === 0 ? NONE : [...this.#waiting.values()]
  }

  /** Resets the buffer to `changes` during a rollback. This puts back any changes released in the meantime. */
  restore(changes: readonly ChangeRecord[], needOf: (change: ChangeRecord) => Dot | undefined): void {
    this.#waiting = NOTHING
    this.#filed = NOTHING
    this.#bytes = 0
    for (const change of changes) {
      const need = needOf(change)
      if (need) this.add(change, need)
    }
  }

  /** Returns the buffered change that starts at the same dot as `change`, if any. */
  duplicateOf(change: ChangeRecord): ChangeRecord | undefined {
    return this.#waiting.get(keyOf(change))
  }

  /** Throws `CORE_BUFFER_FULL` if the given number of additional changes or bytes would not fit. */
  requireRoom(changes: number, bytes: number): void {
    if (changes === 0) return
    if (this.#waiting.size + changes > limits.bufferedChangesMax || this.#bytes + bytes > limits.bufferedBytesMax) {
      refuse('CORE_BUFFER_FULL', explain(`buffer full: ${this.#waiting.size} changes lack dependencies`))
    }
  }

  /** Buffers a change until `need` is known. Returns false for a duplicate. Call `requireRoom` first. */
  add(change: ChangeRecord, need: Dot): boolean {
    const key = keyOf(change)
    if (this.#waiting.has(key)) return false
    if (this.#waiting === NOTHING) {
      this.#waiting = new Map()
      this.#filed = new Map()
    }
    this.#waiting.set(key, change)
    this.#bytes += change.bytes.length
    const filed = this.#filed.get(need.actor) ?? []
    this.#filed.set(need.actor, filed)
    filed.splice(placeOf(filed, need.counter), 0, { counter: need.counter, change })
    return true
  }

  /** Removes and returns the changes that were waiting for one of the actor's counters up to `known`. */
  release(actor: ActorId, known: number): ChangeRecord[] {
    const filed = this.#filed.get(actor)
    if (!filed) return []
    const released = filed.splice(placeOf(filed, known)).map(({ change }) => change)
    if (filed.length === 0) this.#filed.delete(actor)
    for (const change of released) {
      this.#waiting.delete(keyOf(change))
      this.#bytes -= change.bytes.length
    }
    return released.reverse()
  }
}

const NONE: readonly ChangeRecord[] = []

export function keyOf({ header }: ChangeRecord): string {
  return `${header.first}@${header.actor}`
}

/** Returns the index of the first entry whose counter is at most `counter`. */
function placeOf(filed: readonly Filed[], counter: number): number {
  return firstWhere(filed.length, (i) => (filed[i] as Filed).counter <= counter)
}

/** Returns the parts of a range that are not covered by `own`, the actor's buffered changes. */
function gaps(own: ChangeRecord[], { actor, from, to }: MissingRange): MissingRange[] {
  own.sort((a, b) => a.header.first - b.header.first)
  const waiting = own.flatMap(({ header }) => [header.first, lastOf(header)])
  const missing: MissingRange[] = []
  const runs = subtractRuns([from, to], waiting)
  for (let i = 0; i < runs.length; i += 2) missing.push({ actor, from: runs[i] as number, to: runs[i + 1] as number })
  return missing
}

/**
 * Returns the ranges to request: dependencies of buffered changes that are neither applied nor buffered.
 * @param known returns the highest applied counter of an actor.
 */
export function missingFor(buffered: readonly ChangeRecord[], known: (actor: ActorId) => number): MissingRange[] {
  const wanted = new Map<ActorId, number>()
  const want = (actor: ActorId, counter: number): void => {
    if (counter > Math.max(known(actor), wanted.get(actor) ?? 0)) wanted.set(actor, counter)
  }
  const own = new Map<ActorId, ChangeRecord[]>()
  for (const change of buffered) {
    const { actor, first, deps } = change.header
    want(actor, first - 1)
    for (const dep of deps) want(dep.actor, dep.counter)
    pushTo(own, actor, change)
  }
  return [...wanted].flatMap(([actor, to]) => gaps(own.get(actor) ?? [], { actor, from: known(actor) + 1, to }))
}

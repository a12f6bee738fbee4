/**
 * The input of the reference models: operations tagged with their author, time and causal history. These fully
 * determine the expected value. This module uses no dots, deltas or merges, and never calls the code under test.
 */

/** The author, time and causal history of an operation. */
export interface Stamped {
  /** Identifies the operation within its test history. */
  readonly id: number
  /** The id of the author. */
  readonly actor: string
  /** The author's clock time, in microseconds. */
  readonly time: number
  /** The actor's change number, shared by all operations in the same change or delta. */
  readonly change: number
  /** The ids of the operations that the author had seen. */
  readonly seen: ReadonlySet<number>
}

/** An operation with its author, time and causal history. */
export interface Tagged<Op> extends Stamped {
  /** The operation, as `Model.perform` returned it. */
  readonly op: Op
}

/** The operations on one value that a replica has received. */
export interface View<Op> {
  /** The received operations, each with its causal history. */
  readonly ops: readonly Tagged<Op>[]
  /** The removals or purges of an enclosing key that drop the content which they have seen. */
  readonly resets: readonly Stamped[]
  /** Whether the value is nested under a removable key. */
  readonly removable: boolean
}

/** Thrown by a model for a history whose value it does not define. The replicas must still agree. */
export class Undetermined extends Error {}

/** Tags a nested operation with the metadata of the operation that contains it. */
export function narrow<Inner>(tagged: Stamped, op: Inner): Tagged<Inner> {
  const { id, actor, time, change, seen } = tagged
  return { id, actor, time, change, seen, op }
}

/** Whether any operation in `by` causally follows `what`. */
export function seenByAny(what: Stamped, by: readonly Stamped[]): boolean {
  return by.some((other) => other.seen.has(what.id))
}

/** Compares strings by code point, which is the same as UTF-8 byte order. */
export function compareText(a: string, b: string): number {
  const left = Array.from(a, (character) => character.codePointAt(0) as number)
  const right = Array.from(b, (character) => character.codePointAt(0) as number)
  for (let i = 0; i < Math.min(left.length, right.length); i += 1) {
    const difference = (left[i] as number) - (right[i] as number)
    if (difference !== 0) return difference
  }
  return left.length - right.length
}

/** Compares actor ids (`replica~epoch`, with a 16-character epoch) by replica, then epoch. */
export function compareActors(a: string, b: string): number {
  return compareText(a.slice(0, -17), b.slice(0, -17)) || compareText(a.slice(-16), b.slice(-16))
}

/** An operation with an optional explicit timestamp, used to order the writes to a register. */
export interface Timed extends Stamped {
  /** An explicit time that overrides the operation's. */
  readonly at?: number | undefined
  /** An explicit replica id that overrides the actor's. */
  readonly by?: string | undefined
}

/** Compares by time, replica, epoch and change, then by execution order within a change. */
export function compareTimed(a: Timed, b: Timed): number {
  return compareExistence(a, b) || a.id - b.id
}

/** Like `compareTimed`, but without ordering the operations within one change. */
export function compareExistence(a: Timed, b: Timed): number {
  return (
    (a.at ?? a.time) - (b.at ?? b.time) ||
    compareText(a.by ?? a.actor.slice(0, -17), b.by ?? b.actor.slice(0, -17)) ||
    compareText(a.actor.slice(-16), b.actor.slice(-16)) ||
    compareText(a.actor, b.actor) ||
    a.change - b.change
  )
}

/** Register writes and their timestamp ordering. */

import { type ActorId, epochOf, replicaId, replicaOf } from '../../causality/actor.ts'
import { dotActor, dotCounter } from '../../causality/dot.ts'
import { checkMicros } from '../../causality/hybrid-clock.ts'
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { compareUtf8 } from '../../codec/utf8.ts'
import type { Site } from '../site.ts'

/** An explicit timestamp for a write. Defaults to the current time and the local replica. */
export interface Stamp {
  /** Microseconds since 1970. */
  readonly timeMicros?: number
  /** Breaks ties between writes with the same time. */
  readonly replica?: string
}

/** A value with its dot and timestamp. */
export interface Write {
  /** The packed dot that identifies the write. */
  readonly dot: number
  /** The time of the write, in microseconds since 1970. */
  readonly time: number
  /** The timestamp's replica id, if it differs from the actor's. */
  readonly by: string | undefined
  /** The value that was written. */
  readonly value: JsonValue
}

/** Returns the next microsecond, capped because a received time may already be the largest safe integer. */
export function after(micros: number): number {
  return Math.min(micros + 1, Number.MAX_SAFE_INTEGER)
}

/** Clamps a reused timestamp to `now / 2..now`, so that a later clock correction cannot shift it below zero. */
export function repeatedTime(former: number, now: number): number {
  return Math.min(now, Math.max(former, Math.floor(now / 2)))
}

/** Validates an explicit timestamp. Throws `CORE_VALUE_INVALID` or `CORE_ID_INVALID`. */
export function checkStamp({ timeMicros, replica }: Stamp): void {
  if (timeMicros !== undefined) checkMicros(timeMicros)
  if (replica !== undefined) replicaId(replica)
}

/** Compares writes by time, then replica id, epoch and counter. */
export function compareWrites(site: Site, a: Omit<Write, 'value'>, b: Omit<Write, 'value'>): number {
  if (a.time !== b.time) return a.time - b.time
  const { actors } = site
  const actorA = dotActor(a.dot)
  const actorB = dotActor(b.dot)
  if (a.by !== undefined || b.by !== undefined) {
    const idA = actors.id(actorA)
    const idB = actors.id(actorB)
    const order = compareUtf8(a.by ?? replicaOf(idA), b.by ?? replicaOf(idB)) || compareUtf8(epochOf(idA), epochOf(idB))
    if (order !== 0) return order
  }
  return actors.compare(actorA, actorB) || dotCounter(a.dot) - dotCounter(b.dot)
}

/** Whether any of the dots belongs to `actor`. */
export function mentionsActor(dots: Iterable<number>, actor: number): boolean {
  for (const dot of dots) if (dotActor(dot) === actor) return true
  return false
}

/** A placeholder replica id that marks a value as restored by undo, so that its original author can still undo it. */
export const RESTORED = 'restored'

/** Like `RESTORED`, for a value that undo restored behind concurrent writes, in case those are undone too. */
export const FALLBACK = 'restored behind'

/** Like `RESTORED`, for a value of an `mvRegister`. It is listed once, however many users restore it. */
export const RESTORED_ONCE = 'restored once'

/** Whether equal writes by several undos stand for one. */
export const isShownOnce = ({ by }: Pick<Write, 'by'>): boolean => by === FALLBACK || by === RESTORED_ONCE

/** Whether undo made a write, possibly of another user's value. */
export const isRestored = (by: string | undefined): boolean =>
  by === RESTORED || by === FALLBACK || by === RESTORED_ONCE

/** Filters writes that are sorted winner first. A fallback can win, but is never a conflict. */
export function withoutFallbacks<W extends Pick<Write, 'by'> & { readonly value?: JsonValue }>(
  writes: readonly W[],
): W[] {
  const shown: W[] = []
  for (const write of writes) {
    const hides = ({ value }: W): boolean => write.by === FALLBACK || isSameJson(value, write.value as JsonValue)
    if (!(isShownOnce(write) && shown.some(hides))) shown.push(write)
  }
  return shown
}

/** The replica that applications see as the author of a write. */
export function replicaOfWrite(by: string | undefined, actor: ActorId): string {
  return by === undefined || isRestored(by) ? replicaOf(actor) : by
}

/** The values of concurrent writes, winner first. Includes the winner's time if a removal can race with a write. */
export type CopiedWrites = readonly JsonValue[] | TimedValues
type TimedValues = { readonly values: readonly JsonValue[]; readonly time?: number }

export const withTime = (copied: CopiedWrites): TimedValues =>
  Array.isArray(copied) ? { values: copied } : (copied as TimedValues)

/** Writes of registers, and the order of their timestamps. */
import { type ActorId, epochOf, replicaId, replicaOf } from '../causality/actor.ts'
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { compareUtf8 } from '../codec/utf8.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import type { Site } from './site.ts'

/** The timestamp of a write, where it is not the present time of the local replica. */
export interface Stamp {
  /** Microseconds since 1970. */
  readonly timeMicros?: number
  /** Orders this write among writes of the same time. */
  readonly replica?: string
}

/** A value with its dot and timestamp. */
export interface Write {
  readonly dot: number
  readonly time: number
  /** The replica of the timestamp, where it is not that of the actor. */
  readonly by: string | undefined
  readonly value: JsonValue
}

/** Refuses a time so late that no write could follow it. Throws `CORE_VALUE_INVALID`. */
export function checkMicros(micros: number): void {
  if (!Number.isInteger(micros) || micros < 0 || micros > limits.timeMicrosMax) {
    refuse('CORE_VALUE_INVALID', 'not a time in microseconds')
  }
}

/** The next microsecond, for a write that must follow one from a clock that is ahead. A received time may be the largest there is. */
export function after(micros: number): number {
  return Math.min(micros + 1, Number.MAX_SAFE_INTEGER)
}

/** A former time for a new write. Correcting a wrong clock shifts it with the change, which must not make it negative. */
export function repeatedTime(former: number, now: number): number {
  return Math.min(now, Math.max(former, Math.floor(now / 2)))
}

/** Refuses a timestamp that could not be encoded. Throws `CORE_VALUE_INVALID`, `CORE_ID_INVALID`. */
export function checkStamp({ timeMicros, replica }: Stamp): void {
  if (timeMicros !== undefined) checkMicros(timeMicros)
  if (replica !== undefined) replicaId(replica)
}

/** Order of timestamps: time, replica id, epoch, counter. */
export function compareWrites(site: Site, a: Omit<Write, 'value'>, b: Omit<Write, 'value'>): number {
  if (a.time !== b.time) return a.time - b.time
  const { actors } = site
  const actorA = dotActor(a.dot)
  const actorB = dotActor(b.dot)
  if (a.by !== undefined || b.by !== undefined) {
    const [idA, idB] = [actors.id(actorA), actors.id(actorB)]
    const order = compareUtf8(a.by ?? replicaOf(idA), b.by ?? replicaOf(idB)) || compareUtf8(epochOf(idA), epochOf(idB))
    if (order !== 0) return order
  }
  return actors.compare(actorA, actorB) || dotCounter(a.dot) - dotCounter(b.dot)
}

/** Whether one of these dots is of this actor. */
export function mentionsActor(dots: Iterable<number>, actor: number): boolean {
  for (const dot of dots) if (dotActor(dot) === actor) return true
  return false
}

/** Names the replica in the timestamp of a value that undo has written again, so that its first author can undo it. */
export const RESTORED = 'restored'

/** The replica that applications see as the author of a write. */
export function replicaOfWrite(by: string | undefined, actor: ActorId): string {
  return by === undefined || by === RESTORED ? replicaOf(actor) : by
}

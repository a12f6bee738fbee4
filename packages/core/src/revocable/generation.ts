/** The writes that record the removal and the purge of a map value or tree node: see docs/protocol/format-3.md. */
import type { JsonValue } from '../codec/json.ts'
import type { Write } from '../kernel/registers/writes.ts'
import { secondsOf } from './marks.ts'

export interface Generation {
  /** Odd after a removal, and even after a purge. */
  readonly number: number
  /** The creation time of the removed value. */
  readonly created: number
  /** Values that were created up to this time have been purged; -1 if none has. */
  readonly purged: number
  /** Map values that were created up to this time have been deleted permanently; -1 if none has. */
  readonly erased: number
  /** Whether all the writes record purges. */
  readonly isTombstone: boolean
  /** The time of the latest write. */
  readonly seconds: number
}

export const NEVER_REMOVED: Generation = {
  number: 0,
  created: 0,
  purged: -1,
  erased: -1,
  isTombstone: false,
  seconds: 0,
}

/** Reads a number from a write, which can have any value. */
export const integerOf = (value: JsonValue | undefined): number => (Number.isSafeInteger(value) ? (value as number) : 0)

export const isTombstone = (value: JsonValue | undefined): boolean =>
  Array.isArray(value) && integerOf(value[0]) % 2 === 0

/** Whether a write can keep existence writes from counting. */
export const hidesWrites = (value: JsonValue | undefined): boolean =>
  isTombstone(value) || (Array.isArray(value) && value.length > 2)

/** Combines the concurrent writes under a key. */
export function generationOf(writes: readonly Write[]): Generation {
  return writes.reduce((known, { value, time }, i) => {
    const [number = 0, created = 0, erased = -1] = [value].flat().map(integerOf)
    return {
      number: Math.max(known.number, number | 0),
      created: Math.max(known.created, created),
      purged: Math.max(known.purged, isTombstone(value) ? created : -1, erased),
      erased: Math.max(known.erased, erased),
      isTombstone: isTombstone(value) && (i === 0 || known.isTombstone),
      seconds: Math.max(known.seconds, secondsOf(time)),
    }
  }, NEVER_REMOVED)
}

/** Compares JSON values, sequences and strings. */
import type { JsonValue } from './json.ts'
import { isObject } from './json-shapes.ts'

/** Whether two JSON values are deeply equal. Undefined properties of `b` count as absent. */
export function isSameJson(a: JsonValue | undefined, b: JsonValue): boolean {
  if (a === b) return true
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => isSameJson(item, b[i] as JsonValue))
  }
  if (!isObject(a) || !isObject(b)) return false
  const isSameMember = (name: string): boolean => Object.hasOwn(b, name) && isSameJson(a[name], b[name] as JsonValue)
  return (
    Object.keys(a).every(isSameMember) &&
    Object.keys(b).every((name) => Object.hasOwn(a, name) || b[name] === undefined)
  )
}

/** The lengths of the common prefix and common suffix of two sequences. */
export interface Difference {
  /** The length of the common prefix. */
  readonly start: number
  /** The length of the common suffix. */
  readonly end: number
}

/** Measures the common prefix and suffix. `startMax` caps the prefix, which is ambiguous if elements repeat. */
export function difference<E>(
  a: ArrayLike<E>,
  b: ArrayLike<E>,
  isEqual: (a: E, b: E) => boolean,
  startMax: number = Infinity,
): Difference {
  const most = Math.min(a.length, b.length)
  let start = 0
  while (start < Math.min(most, startMax) && isEqual(a[start] as E, b[start] as E)) start += 1
  let end = 0
  while (end < most - start && isEqual(a[a.length - end - 1] as E, b[b.length - end - 1] as E)) end += 1
  return { start, end }
}

/** Like `difference`, for strings. Never splits a surrogate pair. */
export function textDifference(a: string, b: string, startMax?: number): Difference {
  let { start, end } = difference(a, b, (one, other) => one === other, startMax)
  if (isSecondHalf(a, start) || isSecondHalf(b, start)) start -= 1
  if (isSecondHalf(a, a.length - end) || isSecondHalf(b, b.length - end)) end -= 1
  return { start, end }
}

/** Whether a position is inside a surrogate pair. */
export const isSecondHalf = (text: string, at: number): boolean =>
  at > 0 && text.charCodeAt(at) >>> 10 === 0xdc00 >>> 10

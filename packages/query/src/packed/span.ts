/** Finds a range of keys in a sorted list. */
import { firstWhere } from '@joinery/core/internal'
import { type IndexKey, isBefore, isBeyond, type KeyRange } from '../index-key.ts'

/** The positions from `from` up to, but excluding, `to`. */
export interface Span {
  readonly from: number
  readonly to: number
}

export function spanOf({ min, max }: KeyRange, length: number, keyAt: (i: number) => IndexKey): Span {
  if (length === 0) return { from: 0, to: 0 }
  const last = keyAt(length - 1)
  // `size:5` also searches for the text "5", which sorts after all numbers.
  if (min !== undefined && isBefore(last, min)) return { from: length, to: length }
  const from = min === undefined ? 0 : firstWhere(length, (i) => !isBefore(keyAt(i), min))
  if (max === undefined || !isBeyond(last, max)) return { from, to: length }
  return { from, to: firstFrom(from, length, (i) => isBeyond(keyAt(i), max)) }
}

/** Like `firstWhere`, for a result that is often near `first`: uses galloping search. */
export function firstFrom(first: number, length: number, holds: (i: number) => boolean): number {
  let from = first
  let step = 1
  for (; from + step < length && !holds(from + step); step *= 8) from += step + 1
  return from + firstWhere(Math.min(step, length - from), (i) => holds(from + i))
}

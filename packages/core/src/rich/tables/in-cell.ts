/**
 * A container is written over a range, which also covers a table that others insert there concurrently. So such a
 * write records whether it is in a cell, and one that knew of no cell does not take blocks out of theirs.
 */
import type { Attributes, Wrapper } from '../blocks.ts'
import type { Format } from '../formats.ts'
import { cellsAround } from './grid.ts'

/** The history to store with a write of containers. @param overwritten those that its author has seen there. */
export function cellHistory(inside: readonly Wrapper[], overwritten: readonly Format[]): Attributes | undefined {
  if (cellsAround({ inside }).length > 0) return { cell: true }
  return overwritten.some(({ history }) => history?.cell) ? undefined : { cell: false }
}

export const yieldsTo = (younger: Format, older: Format | undefined): boolean =>
  younger.history?.cell === false && older?.history?.cell === true

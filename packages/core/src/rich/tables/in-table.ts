/**
 * A container is written over a range, which also covers a table that others insert there concurrently. So such a
 * write records whether it is in a table, and one that knew of no table does not take blocks out of theirs.
 */
import type { Attributes, Wrapper } from '../blocks.ts'
import type { Format } from '../formats.ts'
import { isTable } from './grid.ts'

/** The history to store with a write of containers. @param overwritten those that its author has seen there. */
export function tableHistory(inside: readonly Wrapper[], overwritten: readonly Format[]): Attributes | undefined {
  if (inside.some(isTable)) return { table: true }
  return overwritten.some(({ history }) => history?.table) ? undefined : { table: false }
}

export const yieldsTo = (younger: Format, older: Format | undefined): boolean =>
  younger.history?.table === false && older?.history?.table === true

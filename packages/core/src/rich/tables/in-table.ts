/**
 * A container format applies to a range, which may cover a concurrently inserted table. Each such format therefore
 * records whether it is inside a table, so that it never removes blocks from a table that its author had not seen.
 */
import type { Attributes, Wrapper } from '../blocks.ts'
import type { Format } from '../formats.ts'
import { isTable } from './grid.ts'

/** Returns the merge metadata for a container format. @param overwritten the existing formats in its range. */
export function tableHistory(inside: readonly Wrapper[], overwritten: readonly Format[]): Attributes | undefined {
  if (inside.some(isTable)) return { table: true }
  return overwritten.some(({ history }) => history?.table) ? undefined : { table: false }
}

export const yieldsTo = (younger: Format, older: Format | undefined): boolean =>
  younger.history?.table === false && older?.history?.table === true

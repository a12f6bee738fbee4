/** Finds the header of a table and the separator of its cells. */
import type { Separator } from './cells.ts'

const separators: readonly Separator[] = [',', ';', '\t', '|']
/** How many lines to search for the header, which may follow a title and empty rows. */
const HEADER_LINE_MAX = 50

/** The end of a column's name that gives it a type. */
export const TYPE_SUFFIX: RegExp = /:(?:json|text)$/i

export interface Header {
  /** The offset of the header row in the input. */
  readonly at: number
  readonly line: number
  readonly separator: Separator
  /** Whether separators are followed by padding spaces that are not part of the cell. */
  readonly isPadded: boolean
}

/** Finds the first line that has a column named `key`. Returns undefined if there is none. */
export function findHeader(text: string, key: string): Header | undefined {
  let line = 0
  for (const { 0: row, index } of text.matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)) {
    line += 1
    if (line > HEADER_LINE_MAX) return undefined
    const found = separators
      .map((separator) => ({ separator, cells: row.split(separator) }))
      .filter(({ cells }) => cells.some((cell) => nameIn(cell) === key))
      .reduce((a, b) => (b.cells.length > a.cells.length ? b : a), {
        separator: ',' as Separator,
        cells: [] as string[],
      })
    if (found.cells.length === 0) continue
    const isPadded = found.cells.slice(1).some((cell) => /^ +\S/.test(cell))
    return { at: index, line, separator: found.separator, isPadded }
  }
  return undefined
}

function nameIn(cell: string): string {
  return cell.trim().replaceAll('"', '').trim().toLowerCase().replace(TYPE_SUFFIX, '')
}

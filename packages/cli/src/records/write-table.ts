/**
 * Writes records as CSV that survives a round trip through a spreadsheet. Non-string values are written as JSON, as are
 * strings that a spreadsheet would turn into a formula, number or date (such as `"007"`).
 */
import type { JsonValue } from '@joinery/core'
import { stringify } from 'csv-stringify/sync'
import { isQuantity, numberCell } from './cells.ts'
import { hidesFormula, survivesSpreadsheet } from './spreadsheet-text.ts'
import { TYPE_SUFFIX } from './table-header.ts'

export interface TableRow {
  readonly texts: Readonly<Record<string, string>>
  readonly metadata: Readonly<Record<string, JsonValue>>
}

/**
 * Formats rows as CSV, with a byte order mark so that spreadsheets recognise UTF-8.
 *
 * @param first the names of the first columns
 */
export function tableText(first: readonly string[], rows: readonly TableRow[]): string {
  const texts = first.map((name) =>
    columnOf(
      name,
      rows.map((row) => row.texts[name]),
    ),
  )
  const names = [...new Set(rows.flatMap(({ metadata }) => Object.keys(metadata)))].sort()
  const fields = names.map((name) =>
    columnOf(
      `metadata.${hidesFormula(name) || name.startsWith('"') ? jsonCell(name) : name}`,
      rows.map(({ metadata }) => own(metadata, name)),
    ),
  )
  const columns = [...texts, ...fields]
  const cells = rows.map((_, i) => columns.map(({ cells: column }) => column[i] as string))
  return stringify([columns.map(({ title }) => title), ...cells], {
    bom: true,
    record_delimiter: 'windows',
    quoted_match: /[\r\n]|^\s|\s$/,
  })
}

function own(metadata: TableRow['metadata'], name: string): JsonValue | undefined {
  return Object.hasOwn(metadata, name) ? metadata[name] : undefined
}

interface Column {
  readonly title: string
  readonly cells: readonly string[]
}

function columnOf(name: string, values: readonly (JsonValue | undefined)[]): Column {
  const isText =
    !TYPE_SUFFIX.test(name) &&
    values.every(
      (value) => value === undefined || (typeof value === 'string' && survivesSpreadsheet(value) && !isKeyTitle(value)),
    )
  if (!isText) return { title: `${name}:json`, cells: values.map((each) => (each === undefined ? '' : jsonCell(each))) }
  const cells = values.map((value) => (value as string | undefined) ?? '')
  const seemsNumeric = name.startsWith('metadata.') && cells.every((cell) => cell === '' || isQuantity(cell, ','))
  return { title: seemsNumeric ? `${name}:text` : name, cells }
}

/** As plain text, such a value could make its row look like a header. */
const isKeyTitle = (text: string): boolean => text.replace(TYPE_SUFFIX, '').toLowerCase() === 'id'

/** JSON has semicolons only in strings, where they can be escaped. */
function jsonCell(value: JsonValue): string {
  return typeof value === 'number' ? numberCell(value) : JSON.stringify(value).replaceAll(';', '\\u003b')
}

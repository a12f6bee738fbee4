/** Reads records from CSV with a header row. Cells may be separated by commas, semicolons, tabs or pipes. */
import type { JsonValue } from '@joinery/core'
import { CsvError, parse } from 'csv-parse/sync'
import { UsageError } from '../failures/failure.ts'
import { CellError, isQuantity, jsonIn, numberIn, type Separator, textIn } from './cells.ts'
import { type FileRecord, type RecordShape, refuseLine, type TableShape } from './record.ts'
import { findHeader, type Header, TYPE_SUFFIX } from './table-header.ts'

const METADATA = 'metadata.'

interface Row {
  readonly cells: readonly string[]
  readonly line: number
}

interface Column {
  /** The column's name as written in the header row. */
  readonly title: string
  readonly field: string
  readonly isMetadata: boolean
  readonly hasSuffix: boolean
  readonly read: (cell: string) => JsonValue
}

export function tableRecords(text: string, shape: RecordShape): FileRecord[] {
  const header = findHeader(text, shape.key)
  if (header === undefined) {
    throw new UsageError(
      `the file is neither JSON nor a table with a column ${JSON.stringify(shape.key)}`,
      `Use one line per record, such as ${shape.example}, or a table with a header.`,
    )
  }
  const [titles, ...rows] = rowsOf(text, header, shape.table) as [Row, ...Row[]]
  const columns = columnsOf(titles, header.separator, shape)
  const filled = rows.filter(({ cells }) => cells.some((cell) => cell.trim() !== ''))
  refuseLayout(filled, columns, shape.key)
  if (!shape.table.areCellsExact) refuseSum(filled.at(-1))
  const typed = columns.map((column, i) => {
    if (!shape.table.othersAreMetadata || !column?.isMetadata || column.hasSuffix) return column
    const cells = filled.flatMap(({ cells }) => cells[i] || [])
    return cells.every((cell) => isQuantity(cell, header.separator)) ? numeric(column, header.separator) : column
  })
  return filled.map((row) => recordOf(row, typed, shape))
}

/** Reads a column as numbers. Refuses those that could be versions, such as `22.10`, which would lose a digit. */
function numeric(column: Column, separator: Separator): Column {
  const read = (cell: string): number => {
    if (!/[.,]\d*0$/.test(cell)) return numberIn(cell, separator)
    throw new CellError(`${cell} could be a number or text: add ":json" or ":text" to the name of the column`)
  }
  return { ...column, read }
}

/** Throws for a further header, as in files that were joined, and for a line such as that of a Markdown table. */
function refuseLayout(rows: readonly Row[], columns: readonly (Column | undefined)[], key: string): void {
  const nameIn = (cell: string): string => cell.trim().toLowerCase().replace(TYPE_SUFFIX, '')
  const titles = new Set(columns.flatMap((column) => (column ? nameIn(column.title) : [])))
  const isTitle = (name = ''): boolean => titles.has(name) || name.startsWith(METADATA)
  const keyAt = columns.findIndex((column) => column?.field === key && !column.isMetadata)
  for (const { cells, line } of rows) {
    if (cells.every((cell) => /^(?::?-[-+]*:?)?$/.test(cell.trim()))) {
      refuseLine(line, 'this row is a line between rows, not a record', 'Remove it.')
    }
    if (!isTitle(nameIn(cells[keyAt] ?? ''))) continue
    const names = cells.map(nameIn)
    if (names.includes(key) && names.filter(isTitle).length >= Math.min(2, titles.size)) {
      refuseLine(line, 'this row looks like another header, not a record', 'Import each table from a file of its own.')
    }
  }
}

/** Throws if the last row looks like a totals row rather than a record. */
function refuseSum(last: Row | undefined): void {
  const isSum = last?.cells.some((cell) => /^(?:(?:grand |sub)?totals?|sum|summe|gesamt):?$/i.test(cell.trim()))
  if (last === undefined || !isSum || !last.cells.some((cell) => cell.trim() === '')) return
  refuseLine(
    last.line,
    'this row looks like the sum of the rows above, not a record',
    'Remove it. If it is a record, use JSON instead of a table.',
  )
}

function rowsOf(text: string, { at, line, separator, isPadded }: Header, { areCellsExact }: TableShape): Row[] {
  try {
    const rows = parse(text.slice(at), {
      delimiter: separator,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      trim: isPadded || !areCellsExact,
      info: true,
    }) as unknown as readonly { readonly record: string[]; readonly info: { readonly lines: number } }[]
    // The parser reports where each row ends, so derive a row's first line from the previous row.
    return rows.map(({ record: cells }, i) => ({ cells, line: line + (rows[i - 1]?.info.lines ?? 0) }))
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    const { lines = 1 } = error as { readonly lines?: number }
    const advice = 'If a value contains quotation marks, double each one and enclose the value in quotes.'
    return refuseLine(line + lines - 1, 'a quotation mark is misplaced or not closed', advice)
  }
}

function columnsOf({ cells, line }: Row, separator: Separator, shape: RecordShape): (Column | undefined)[] {
  const seen = new Set<string>()
  return cells.map((cell, i) => {
    if (cell.trim() === '') return undefined
    // Without `areCellsExact` the parser has already trimmed the cell, so any remaining spaces were quoted.
    const title = shape.table.areCellsExact ? cell.trim() : cell
    const column = columnOf(title, separator, shape)
    if (column === undefined) {
      const { key, table } = shape
      const names = [key, ...table.texts, ...table.numbers].join(', ')
      const advice = `Valid columns are ${names}${key === 'id' ? `, and ${METADATA}NAME for your own fields` : ''}.`
      return refuseLine(line, `column ${i + 1} has the unknown name ${JSON.stringify(title)}`, advice)
    }
    const name = `${column.isMetadata} ${column.field}`
    if (seen.has(name)) refuseLine(line, `there are two columns named ${JSON.stringify(title)}`, 'Rename one of them.')
    seen.add(name)
    return column
  })
}

/** Maps a header title to a column. Returns undefined for an unknown title. */
function columnOf(title: string, separator: Separator, { key, table }: RecordShape): Column | undefined {
  const name = title.replace(TYPE_SUFFIX, '')
  const isJson = title.toLowerCase().endsWith(':json')
  const isSame = (other: string): boolean => other.toLowerCase() === name.trim().toLowerCase()
  const number = table.numbers.find(isSame)
  const field = number ?? [key, ...table.texts].find(isSame)
  const asText = table.areCellsExact ? (cell: string) => cell : textIn
  const asValue = isJson ? jsonIn : number !== undefined ? numberIn : asText
  const common = { title, hasSuffix: name !== title, read: (cell: string) => asValue(cell, separator) }
  if (field !== undefined) return { ...common, field, isMetadata: false }
  // The prefix is case-insensitive, but the field name keeps its case.
  if (name.toLowerCase().startsWith(METADATA)) {
    return { ...common, field: unquoted(name.slice(METADATA.length)), isMetadata: true }
  }
  return table.othersAreMetadata ? { ...common, field: name, isMetadata: true } : undefined
}

/** Reads a field name that is written as a JSON string, such as `"a\u003b=b"`. */
function unquoted(name: string): string {
  try {
    return name.startsWith('"') ? (JSON.parse(name) as string) : name
  } catch {
    // The quotation mark is part of the name.
    return name
  }
}

function recordOf({ cells, line }: Row, columns: readonly (Column | undefined)[], shape: RecordShape): FileRecord {
  const extra = cells.findIndex((cell, i) => columns[i] === undefined && cell.trim() !== '')
  const count = columns.findLastIndex((column) => column !== undefined) + 1
  if (extra >= 0 || cells.length < count) {
    const what = extra < 0 ? `the row has ${cells.length} cells` : `cell ${extra + 1} is in a column without a name`
    const advice = 'If a value contains a separator or a line break, enclose it in quotes.'
    return refuseLine(line, `${what}; the table has ${count} columns`, advice)
  }
  const fields: [string, JsonValue][] = []
  const metadata: [string, JsonValue][] = []
  for (const [i, column] of columns.entries()) {
    const cell = cells[i] as string
    if (column === undefined || (cell === '' && !shape.table.areCellsExact)) continue
    ;(column.isMetadata ? metadata : fields).push([column.field, cellValue(cell, column, line)])
  }
  const record = Object.fromEntries([
    ...fields,
    ...(metadata.length > 0 ? [['metadata', Object.fromEntries(metadata)]] : []),
  ])
  if (typeof record[shape.key] === 'string' && record[shape.key] !== '') return { fields: record, line }
  return refuseLine(line, `${JSON.stringify(shape.key)} is missing`, 'Fill in this column for every row.')
}

function cellValue(cell: string, { title, read }: Column, line: number): JsonValue {
  try {
    return read(cell)
  } catch (error) {
    if (!(error instanceof CellError)) throw error
    return refuseLine(
      line,
      `column ${JSON.stringify(title)}: ${error.message}`,
      'Correct the value and run the command again.',
    )
  }
}

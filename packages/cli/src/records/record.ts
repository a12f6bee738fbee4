/** Records read from an import file, and the shape that a command expects them to have. */
import type { JsonValue } from '@joinery/core'
import { UsageError } from '../failures/failure.ts'

export type Fields = Readonly<Record<string, JsonValue>>

export interface FileRecord {
  readonly fields: Fields
  /** The line on which the record starts; the first line is 1. */
  readonly line: number
}

/** How to interpret CSV columns. JSON input does not need this, because its values are typed. */
export interface TableShape {
  /** The names of the numeric fields. All other fields are strings. */
  readonly numbers: readonly string[]
  readonly texts: readonly string[]
  /** Whether unknown columns are metadata even without the `metadata.` prefix, and numeric if all their cells are. */
  readonly othersAreMetadata: boolean
  /** Whether cells are read verbatim: surrounding spaces are kept, and an empty cell is an empty string. */
  readonly areCellsExact: boolean
}

export interface RecordShape {
  /** The field that identifies a record, and that every record needs. */
  readonly key: string
  /** An example for error messages, as a line of JSON. */
  readonly example: string
  readonly table: TableShape
}

/** Throws a `UsageError` whose message starts with the line number. */
export function refuseLine(line: number, what: string, advice: string): never {
  throw new UsageError(`line ${line}: ${what}`, advice)
}

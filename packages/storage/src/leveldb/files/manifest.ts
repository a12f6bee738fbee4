/** Reads LevelDB's manifest, a sequence of edits that determines which tables and logs make up the database. */
import { Reader } from '@joinery/core'
import { logRecords } from './log-file.ts'
import { keyText } from './table.ts'

export interface TableFile {
  readonly number: number
  readonly level: number
  readonly size: number
  /** The table's smallest and largest keys, with one character per byte. */
  readonly first: string
  readonly last: string
}

export interface Manifest {
  /** The tables, keyed by file number. */
  readonly tables: ReadonlyMap<number, TableFile>
  /** The number of the oldest log that has not been converted to a table, or 0 if nothing was written yet. */
  readonly log: number
  /** The sequence number of the last write at the time of the latest manifest edit. */
  readonly lastSequence: number
}

/** The field types that follow each tag in a manifest edit. */
const parts: Readonly<Record<number, readonly ('number' | 'text')[]>> = {
  1: ['text'],
  2: ['number'],
  3: ['number'],
  4: ['number'],
  5: ['number', 'text'],
  6: ['number', 'number'],
  7: ['number', 'number', 'number', 'text', 'text'],
  9: ['number'],
}

/** Parses a manifest, or returns undefined if corrupt. Ignores a truncated last edit, which never took effect. */
export function readManifest(file: Uint8Array): Manifest | undefined {
  const tables = new Map<number, TableFile>()
  const seen = new Map<number, number>()
  let isCut = false
  for (const { bytes, isWhole } of logRecords(file)) {
    if (isCut) return undefined
    isCut = !isWhole
    if (isWhole && !applyEdit(bytes, tables, seen)) return undefined
  }
  const [log, lastSequence] = [seen.get(2), seen.get(4)]
  return log === undefined || lastSequence === undefined ? undefined : { tables, log, lastSequence }
}

export function applyEdit(bytes: Uint8Array, tables: Map<number, TableFile>, seen: Map<number, number>): boolean {
  const reader = new Reader(bytes)
  while (reader.remaining > 0) {
    const part = reader.varint()
    const numbers: number[] = []
    const texts: Uint8Array[] = []
    for (const kind of parts[part] ?? []) {
      const number = reader.varint()
      if (kind === 'text') texts.push(reader.view(number))
      else numbers.push(number)
    }
    const [first, table] = numbers
    if (first === undefined && part !== 1) return false
    if (part === 6) tables.delete(table as number)
    else if (part === 7) tables.set(table as number, tableOf(numbers, texts))
    else if (first !== undefined) seen.set(part, first)
  }
  return true
}

function tableOf([level = 0, number = 0, size = 0]: readonly number[], keys: readonly Uint8Array[]): TableFile {
  const [first = '', last = ''] = keys.map(keyText)
  return { number, level, size, first, last }
}

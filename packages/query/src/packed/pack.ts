/** Packs entries and their indexes into a format that can be loaded without reindexing. */
import type { Entry } from '../entry.ts'
import { sortIds } from '../natural-order.ts'
import type { Analyzer } from '../words.ts'
import { ColumnWriter } from './column.ts'
import { type Packed, PackWriter } from './sections.ts'
import { WordWriter } from './word-list.ts'

/** Packs entries, numbering them in natural id order, which is also the tie-breaker for sorting. */
export function pack(entries: Iterable<Entry>, wordsOf: Analyzer): Packed {
  const byId = new Map<string, Entry>()
  for (const entry of entries) byId.set(entry.id, entry)
  const ids = sortIds(byId.keys())
  const columns = new Map<string, ColumnWriter>()
  const words = new WordWriter()
  for (const [n, id] of ids.entries()) {
    const entry = byId.get(id) as Entry
    for (const [field, value] of Object.entries(entry.fields)) columnOf(columns, field).add(n, value)
    words.add(wordsOf(entry))
  }
  const writer = new PackWriter()
  writer.texts(ids)
  const numbers = new Map(ids.map((id, n) => [id, n]))
  writer.numbers(ids.toSorted().map((id) => numbers.get(id) as number))
  writer.texts([...columns.keys()])
  for (const column of columns.values()) column.write(writer, ids.length)
  words.write(writer)
  return writer.finish()
}

function columnOf(columns: Map<string, ColumnWriter>, field: string): ColumnWriter {
  const known = columns.get(field)
  if (known !== undefined) return known
  const made = new ColumnWriter()
  columns.set(field, made)
  return made
}

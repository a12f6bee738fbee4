/** Packs entries and their indexes into a format that can be loaded without reindexing. */
import type { Entry } from '../entry.ts'
import { sortIds } from '../natural-order.ts'
import type { Analyzer } from '../words.ts'
import { ColumnWriter } from './column.ts'
import { type Packed, PackWriter } from './sections.ts'
import { writeWords } from './word-list.ts'

/** Packs entries, numbering them in natural id order, which is also the tie-breaker for sorting. */
export function pack(entries: Iterable<Entry>, wordsOf: Analyzer): Packed {
  const byId = new Map<string, Entry>()
  for (const entry of entries) byId.set(entry.id, entry)
  const ids = sortIds(byId.keys())
  const columns = new Map<string, ColumnWriter>()
  const entriesOf = new Map<string, number[]>()
  for (const [n, id] of ids.entries()) {
    const entry = byId.get(id) as Entry
    for (const [field, value] of Object.entries(entry.fields)) obtain(columns, field, newColumn).add(n, value)
    for (const word of wordsOf(entry)) obtain(entriesOf, word, newList).push(n)
  }
  const writer = new PackWriter()
  writer.texts(ids)
  const numbers = new Map(ids.map((id, n) => [id, n]))
  writer.numbers(ids.toSorted().map((id) => numbers.get(id) as number))
  writer.texts([...columns.keys()])
  for (const column of columns.values()) column.write(writer, ids.length)
  writeWords(writer, entriesOf, ids.length)
  return writer.finish()
}

const newColumn = (): ColumnWriter => new ColumnWriter()
const newList = (): number[] => []

function obtain<V>(map: Map<string, V>, key: string, make: () => V): V {
  const known = map.get(key)
  if (known !== undefined) return known
  const made = make()
  map.set(key, made)
  return made
}

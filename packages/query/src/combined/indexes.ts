/** Builds indexes that span several packed parts, by merging the orders that the parts already have. */
import { pushTo } from '@joinery/core/internal'
import { compareKeys, type IndexKey } from '../index-key.ts'
import { compareIds } from '../natural-order.ts'
import type { Column } from '../packed/column.ts'
import type { PackedPart } from '../packed/packed-part.ts'
import { KeyIndex } from './key-index.ts'
import { mergeRuns, type Run, type Steps } from './merge-runs.ts'
import { type Member, Numbering } from './numbering.ts'
import { WordIndex } from './word-index.ts'

/** A column, with the combined number of its first entry. */
interface MemberColumn {
  readonly column: Column
  readonly offset: number
}

interface FieldIndex {
  /** Finds entries by the first key of their value. */
  readonly keys: KeyIndex
  /** Columns that also have values with several keys or none, which `keys` does not fully cover. */
  readonly irregular: readonly MemberColumn[]
}

export interface Indexes {
  readonly numbering: Numbering
  /** All entries in natural id order. */
  readonly natural: Uint32Array
  readonly ids: KeyIndex
  readonly fields: ReadonlyMap<string, FieldIndex>
  readonly words: WordIndex
}

export function* buildIndexes(parts: readonly PackedPart[]): Steps<Indexes> {
  const numbering = new Numbering(parts, ({ ids }) => ids.length)
  const natural = yield* mergeRuns(numbering.members.map(idRun), (a, b) => compareIds(a.key, b.key) < 0)
  const ranks = new Uint32Array(numbering.limit)
  for (let i = 0; i < natural.length; i += 1) ranks[natural[i] as number] = i
  const fields = new Map<string, FieldIndex>()
  for (const [field, columns] of yield* columnsOf(numbering)) {
    const keys = yield* KeyIndex.build(yield* mergeColumns(columns, ranks), numbering.limit, keysIn(numbering, field))
    fields.set(field, { keys, irregular: columns.filter(({ column }) => !column.isRegular) })
  }
  return { numbering, natural, ids: yield* indexIds(numbering), fields, words: yield* WordIndex.build(numbering) }
}

function idRun({ part: { ids }, offset }: Member): Run<string> {
  return { offset, length: ids.length, keyOf: (n) => ids.at(n) }
}

function* indexIds(numbering: Numbering): Steps<KeyIndex> {
  const runs = numbering.members.map((member) => ({ ...idRun(member), order: member.part.byUnits }))
  return yield* KeyIndex.build(yield* mergeRuns(runs, (a, b) => a.key < b.key), numbering.limit, (n) => {
    const { part, offset } = numbering.ownerOf(n)
    return part.ids.at(n - offset)
  })
}

function* columnsOf({ members }: Numbering): Steps<Map<string, MemberColumn[]>> {
  const columns = new Map<string, MemberColumn[]>()
  for (const { part, offset } of members) {
    for (const [field, column] of part.columns) pushTo(columns, field, { column, offset })
    yield
  }
  return columns
}

/** Sorts the entries by key. `ranks` has each entry's position in natural id order, which breaks ties. */
function* mergeColumns(columns: readonly MemberColumn[], ranks: Uint32Array): Steps<Uint32Array> {
  const runs: Run<IndexKey>[] = []
  for (const { column, offset } of columns) {
    const order = column.sort().entries
    runs.push({ offset, length: order.length, order, keyOf: (n) => column.keyOf(n) as IndexKey })
    yield
  }
  const rankOf = (n: number): number => ranks[n] as number
  return yield* mergeRuns(runs, (a, b) => (compareKeys(a.key, b.key) || rankOf(a.n) - rankOf(b.n)) < 0)
}

function keysIn(numbering: Numbering, field: string): (n: number) => IndexKey {
  return (n) => {
    const { part, offset } = numbering.ownerOf(n)
    return part.keyOf(n - offset, field) as IndexKey
  }
}

// Integration test: takes several seconds.
/** A table with combined sections finds what testing each entry finds, also while it changes. */
import type { JsonValue } from '@joinery/core'
import { expect, test } from 'vitest'
import { comparePlaces, type Entry, type EntryFields, type EntryPlace } from '../src/entry.ts'
import { combineSections, createTable, isFragmented, parseQuery, queryLimits, type Table } from '../src/index.ts'
import { keysOf, sortKeyOf } from '../src/index-key.ts'
import { matches } from '../src/matches.ts'

const COUNT = 700
const sections = [...'0123456789']
const mixed: JsonValue[] = [-1.5, 7, 'Red', 'red', [9, 'red'], [1, 8], [], {}, null, true, '2026-01-02']

function fieldsOf(i: number): EntryFields {
  return {
    status: ['done', 'failed', 'Failed'][i % 3] as string,
    size: (i * 7_919) % 1_000,
    name: `backup ${i % 7} of ${i % 13}`,
    ...(i % 4 > 0 && { at: new Date(Date.UTC(2026, 0, 1, i)).toISOString() }),
    ...(i % 9 > 0 && { mixed: mixed[i % mixed.length] as JsonValue }),
  }
}

function filled(): Table {
  const table = createTable({ indexed: ['size', 'at', 'mixed'], sectionOf: (id) => id.slice(-1) })
  for (let i = 0; i < COUNT; i += 1) table.set(`e${i}`, fieldsOf(i))
  for (const section of sections) table.pack(section)
  return table
}

const queries = [
  ...['status:failed', 'status!=failed', 'size:7', 'size:100..130', 'size>=300 size<900', 'at>2026-01-20', 'at:*'],
  ...['size>190', 'size>=190', 'size<190', 'size<=190', 'id<e370', 'id>=e370'],
  ...['mixed:red', 'mixed>7', 'mixed:*', 'none:1', 'id:e1*', 'id>e5', 'backup e77', 'e77 backup', 'e1*', '1*', 'zz'],
  ...['"backup 3"', 'size<30 "3 of"', '"of 3" done', 'size:7 OR done OR size:8', 'size<20 -done', '-size:7'],
]

function pagedIds(table: Table, where: string, sort: string): string[] {
  const ids: string[] = []
  let cursor: string | undefined
  do {
    const page = table.query({ where, sort, limit: 170, cursor })
    ids.push(...page.items.map(({ id }) => id))
    cursor = page.cursor
  } while (cursor !== undefined)
  return ids
}

function sortedIds(entries: readonly Entry[], sort: string): string[] {
  const field = sort.replace('-', '')
  return entries
    .map(
      ({ id, fields }): EntryPlace => ({
        key: field === 'id' ? id : (keysOf(fields[field])[0] ?? null),
        id,
        table: '',
      }),
    )
    .sort((a, b) => comparePlaces(a, b, sort !== field))
    .map(({ id }) => id)
}

function expectCorrect(table: Table): void {
  const entries = [...table.entries()]
  for (const where of queries) {
    const expression = parseQuery(where, queryLimits)
    const found = entries.filter((entry) => expression && matches(expression, entry, queryLimits))
    for (const sort of ['id', '-id', 'size', '-size', 'at', '-at', 'mixed', '-mixed', 'status', 'none']) {
      expect(pagedIds(table, where, sort).join(), `${where} by ${sort}`).toBe(sortedIds(found, sort).join())
    }
  }
}

test('the sort key of a text that looks like a date is its index key', () => {
  for (let i = 0; i < 14 * 33; i += 1) {
    const day = [i % 14, i % 33].map((n) => String(n).padStart(2, '0')).join('-')
    const texts = ['23:59:59', '24:00:01', '00:60:00', '00:00:60'].map((time) => `2026-${day}T${time}.000Z`)
    expect(texts.map(sortKeyOf)).toEqual(texts.flatMap(keysOf))
  }
})

test('results are the same before and after combining', () => {
  const table = filled()
  expect(isFragmented(table)).toBe(true)
  expectCorrect(table)
  Array.from(combineSections(table))
  expect(isFragmented(table)).toBe(false)
  expectCorrect(table)
})

test('changes and repacking during and after combining are seen', () => {
  const table = filled()
  let changes = 0
  const change = (): void => {
    changes += 1
    table.set(`e${(changes * 37) % (2 * COUNT)}`, fieldsOf(changes))
    table.delete(`e${(changes * 53) % COUNT}`)
  }
  for (const _ of combineSections(table)) {
    change()
    if (changes === 20) table.pack('3')
  }
  for (let i = 0; i < 200; i += 1) change()
  table.pack('4')
  expect(isFragmented(table)).toBe(false)
  expectCorrect(table)
  for (const section of sections) table.pack(section)
  expect(isFragmented(table)).toBe(true)
  expectCorrect(table)
})

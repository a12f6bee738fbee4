// Integration test: many random inputs.
/** A packed table answers like one in memory, whatever happened before and after it was packed. */
import type { JsonValue } from '@joinery/core'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  combineSections,
  createTable,
  type EntryFields,
  type Packed,
  parseQuery,
  queryLimits,
  searchTables,
  type Table,
} from '../src/index.ts'

const value = fc.oneof(
  fc.integer({ min: -3, max: 3 }),
  fc.constantFrom<JsonValue>(
    'red',
    'Red',
    'blue',
    '2026-01-01',
    '2026-01-01T12:00:00Z',
    '',
    'two words',
    '"',
    'größe 🙂',
  ),
  fc.constantFrom<JsonValue>(true, false, null, [], {}, { deep: 'red' }),
  fc.array(fc.constantFrom<JsonValue>(1, 2, 'red', null, 'RED'), { maxLength: 3 }),
)
const fields = fc.dictionary(fc.constantFrom('x', 'y', 'z', '__proto__'), value, { maxKeys: 3 })
const id = fc.constantFrom(...Array.from({ length: 40 }, (_, i) => `${'ab'[i % 2]}${i % 3 === 0 ? '0' : ''}${i}`))

type Step =
  | { readonly type: 'set'; readonly id: string; readonly fields: EntryFields }
  | { readonly type: 'delete'; readonly id: string }
  | { readonly type: 'pack' | 'restart'; readonly section: string }
  | { readonly type: 'combine'; readonly steps: number }

const section = fc.constantFrom('a', 'b')
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 10, arbitrary: fc.record({ type: fc.constant('set' as const), id, fields }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('delete' as const), id }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constantFrom('pack' as const, 'restart' as const), section }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('combine' as const), steps: fc.constantFrom(3, 100) }) },
)

const options = { indexed: ['x', 'y'], sectionOf: (each: string) => each[0] as string }

/** What is stored: packed sections, and the changes since. As JSON, because that is how hosts keep them. */
function stored(table: Table, name: string): string {
  const { numbers, texts } = table.pack(name)
  return JSON.stringify({ numbers: [...numbers], texts })
}

function restored(text: string): Packed {
  const { numbers, texts } = JSON.parse(text) as { readonly numbers: number[]; readonly texts: string }
  return { numbers: Uint8Array.from(numbers), texts }
}

/** Plays the steps on a table that is packed and opened again now and then, and on one that never is. */
function played(steps: readonly Step[]): readonly [packed: Table, plain: Table] {
  const [packed, plain] = [createTable(options), createTable(options)]
  let combining = combineSections(packed)
  const combine = (count: number): void => {
    if (Array.from({ length: count }, () => combining.next()).at(-1)?.done) combining = combineSections(packed)
  }
  for (const each of steps) {
    if (each.type === 'set') for (const table of [packed, plain]) table.set(each.id, each.fields)
    else if (each.type === 'delete') expect(packed.delete(each.id)).toBe(plain.delete(each.id))
    else if (each.type === 'combine') combine(each.steps)
    else if (each.type === 'pack') packed.pack(each.section)
    else expect(packed.open(restored(stored(packed, each.section)), each.section)).toBe(true)
  }
  return [packed, plain]
}

const queries = [
  '',
  'red',
  'x:red',
  'x:1',
  'x>0',
  'x<=2026-01-01',
  'x:2026-01*',
  'z:r*',
  'y:*',
  'NOT x:red',
  'x:1 OR y:true',
]
const others = [
  'red AND NOT y:2',
  'x:-1..2',
  'tw*',
  '"two words"',
  'a1*',
  'id:a1*',
  'id:a1..b2',
  'x>a',
  'größe',
  'z>=1',
  'x:null',
]

function pages(table: Table, q: string, order: object, limit: number): unknown[] {
  const items: unknown[] = []
  let after: Parameters<typeof searchTables>[1]['after']
  do {
    const expression = parseQuery(q, queryLimits)
    const page = searchTables({ t: table }, { expression, ...order, limit, after, limits: queryLimits })
    items.push(...page.items)
    after = page.last
  } while (after !== undefined)
  return items
}

describe('a table that is packed now and then', () => {
  test('has the same entries, and finds them in the same order, page by page', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 80, size: 'large' }),
        fc.constantFrom(...queries, ...others),
        fc.constantFrom('id', '-id', 'x', '-x', 'z', '-z', 'none'),
        fc.boolean(),
        fc.integer({ min: 1, max: 9 }),
        (steps, q, sort, natural, limit) => {
          const [packed, plain] = played(steps)
          expect(packed.size).toBe(plain.size)
          for (const { id: each, fields: known } of plain.entries()) expect(packed.get(each)).toEqual(known)
          const expected = pages(plain, q, { sort, natural }, 1_000)
          expect(pages(packed, q, { sort, natural }, 1_000)).toEqual(expected)
          expect(pages(packed, q, { sort, natural }, limit)).toEqual(expected)
        },
      ),
      { numRuns: 500 },
    )
  })

  test('lists what has changed since', () => {
    const table = createTable(options)
    table.set('a1', { x: 1 })
    table.set('a2', { x: 2 })
    table.set('b1', { x: 3 })
    table.pack('a')
    expect([...table.changes('a')]).toEqual([])
    table.set('a2', { x: 4 })
    table.delete('a1')
    expect([...table.changes('a')]).toEqual([
      { id: 'a2', fields: { x: 4 } },
      { id: 'a1', fields: undefined },
    ])
    expect([...table.entries('a')]).toEqual([{ id: 'a2', fields: { x: 4 } }])
  })
})

test('packed entries with any damage are refused, and the table stays as it is', async () => {
  const source = createTable()
  for (let i = 0; i < 50; i += 1) source.set(`e${i}`, { x: i, name: `entry ${i}` })
  const { numbers, texts } = source.pack()
  await fc.assert(
    fc.property(
      fc.nat({ max: numbers.length + texts.length - 1 }),
      fc.integer({ min: 1, max: 255 }),
      fc.nat(numbers.length),
      (at, by, length) => {
        const table = createTable()
        table.set('kept', { x: 1 })
        const bytes = numbers.slice()
        const letter = String.fromCharCode(texts.charCodeAt(at - bytes.length) ^ by)
        if (at < bytes.length) bytes[at] = (bytes[at] as number) ^ by
        const text =
          at < bytes.length ? texts : texts.slice(0, at - bytes.length) + letter + texts.slice(at - bytes.length + 1)
        expect(table.open({ numbers: bytes, texts: text })).toBe(false)
        expect(table.open({ numbers: numbers.slice(0, length), texts })).toBe(length === numbers.length)
        if (length < numbers.length) expect([...table.entries()]).toEqual([{ id: 'kept', fields: { x: 1 } }])
      },
    ),
    { numRuns: 500 },
  )
})

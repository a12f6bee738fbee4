/** A live query has at all times what the table finds. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { createTable, LiveQuery, type LiveQueryOptions, type TableQuery } from '../src/index.ts'

type Fields = Readonly<Record<string, string | number | boolean | readonly string[]>>

const value = fc.oneof(
  fc.constantFrom('open', 'Open', 'call the bank', 'Bank 10', '2026-01-02', '2026-02-01T08:00:00Z', ''),
  fc.integer({ min: -2, max: 12 }),
  fc.boolean(),
  fc.constant(['open', 'bank']),
)
const fields: fc.Arbitrary<Fields> = fc.dictionary(fc.constantFrom('status', 'due', 'title'), value)
const id = fc.integer({ min: 1, max: 12 }).map((n) => `card/${n}`)
const edits = fc.array(fc.tuple(id, fc.option(fields, { nil: undefined })), { maxLength: 30 })

const query: fc.Arbitrary<LiveQueryOptions<Fields> & TableQuery<Fields>> = fc.record(
  {
    where: fc.constantFrom(
      {},
      { status: 'open' },
      { status: ['open', 10], due: { exists: true } },
      { due: { after: '2026-01-02' } },
      { title: { startsWith: 'b' } },
      { id: { from: 'card/3' } },
      'bank',
      'ban* NOT status:open',
      '"the bank" OR due:true',
      [{ status: { not: 'open' } }, 'bank'],
    ),
    sort: fc.constantFrom('id', '-id', 'status', '-status', 'due'),
    limit: fc.integer({ min: 1, max: 8 }),
  },
  { requiredKeys: ['limit'] },
)

test('equals the same query of a table after any edits', async () => {
  await fc.assert(
    fc.property(query, fc.array(edits, { maxLength: 4 }), (options, turns) => {
      const table = createTable<Fields>()
      const live = new LiveQuery<Fields>(options)
      for (const turn of turns) {
        for (const [at, now] of turn) {
          if (now === undefined) {
            table.delete(at)
            live.delete(at)
          } else {
            table.set(at, now)
            live.set(at, now)
          }
        }
        expect(live.items).toEqual(table.query(options).items)
      }
    }),
    { numRuns: 500 },
  )
})

test('answers the same array until a match changes', () => {
  const live = new LiveQuery<Fields>({ where: { status: 'open' } })
  expect(live.set('1', { status: 'open' })).toBe(true)
  const { items } = live
  expect(live.set('2', { status: 'done' })).toBe(false)
  expect(live.items).toBe(items)
  expect(live.set('1', { status: 'done' })).toBe(true)
  expect(live.items).toEqual([])
})

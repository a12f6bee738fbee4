/** Filters see all of a value, however it is indexed. */
import type { JsonValue } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { describe, expect, test } from 'vitest'
import { combineSections, createTable, parseQuery, queryLimits } from '../src/index.ts'
import { matches } from '../src/matches.ts'
import { formerlyPacked } from './formerly-packed.ts'

const numbered = (length: number): string[] => Array.from({ length }, (_, i) => `w${i}`)

describe.each(['scanned', 'indexed', 'packed', 'combined'])('%s entries', (kind) => {
  /** Each query must find the values at the listed positions, in every order and as a live query. */
  function check(values: readonly JsonValue[], answers: Record<string, string>): void {
    const table = createTable({ indexed: kind === 'scanned' ? [] : ['v'], sectionOf: (id) => id })
    const entries = values.map((v, i) => ({ id: String(i), fields: { v } }))
    for (const { id, fields } of entries) table.set(id, fields)
    if (kind === 'packed' || kind === 'combined') for (const { id } of entries) table.pack(id)
    if (kind === 'combined') Array.from(combineSections(table))
    for (const [where, ids] of Object.entries(answers)) {
      const expression = parseQuery(where, queryLimits)
      const live = entries.filter((entry) => expression && matches(expression, entry, queryLimits))
      for (const items of [live, ...['id', 'v', '-v'].map((sort) => table.query({ where, sort }).items)]) {
        expect(items.map(({ id }) => id).sort(), where).toEqual([...ids])
      }
    }
  }

  test('match by any array element', () => {
    check([numbered(5_000), ['w1', 'a']], { 'v:w64': '0', '-v:w4999': '1', 'v:w1': '01', 'v>w998': '0', w4999: '0' })
  })

  test('match by any word', () => {
    check([numbered(1_500).join(' '), 'w1499 w1498'], { w64: '0', 'w130*': '0', '"w1498 w1499"': '0', '-w999': '1' })
  })

  test.each([254, 255, 256, 257, 600])('differ after %i characters', (length) => {
    for (const x of ['X'.repeat(length), 'İ'.repeat(length), `${'x'.repeat(length)}𐐀`]) {
      check([x, `${x}a`, `${x}ab`, `${x}b`, 'z'], {
        [`v:${x}`]: '0',
        [`v:"${x}A"`]: '1',
        [`v!=${x}a`]: '0234',
        [`v:${x}*`]: '0123',
        [`v:${x}a*`]: '12',
        [`v>${x}`]: '1234',
        [`v>${x}a`]: '234',
        [`v<${x}a`]: '0',
        [`v<=${x}`]: '0',
        [`v:${x}a..${x}ab`]: '12',
        [`v:${x}b OR v:z`]: '34',
      })
      check(
        [
          ['a', `${x}a`],
          [`${x}a`, `${x}b`],
        ],
        { [`v:${x}a`]: '01', [`v:${x}b`]: '1' },
      )
    }
  })

  test('match either form of sigma', () => {
    check(['ΚΟΣΜΟΣ'], { 'ΚΟΣ*': '0', 'v:ΚΟΣ*': '0', '"κοσμος"': '0', '-"κοσμος"': '', 'v:κοσμος': '0' })
  })

  test('have dates with either form of offset', () => {
    const dates = ['2026-01-02T12:00:00+0500', '2026-01-02T12:00:00+05:00', '2026-01-02T23:00-0130']
    check(dates, { 'v:2026-01-02': '01', 'v:2026-01-03T00:30Z': '2' })
  })

  test('match either form of an accent', () => {
    for (const cafe of ['cafe\u0301', 'CAFÉ']) {
      check(['cafe\u0301', 'café', 'cafe'], { [cafe]: '01', [`"${cafe}"`]: '01', [`v:${cafe}`]: '01', cafe: '2' })
    }
    check(['e\u0301'.repeat(200), 'é'.repeat(200), 'e\u0301'.repeat(300)], { [`v:${'é'.repeat(200)}`]: '01' })
  })

  test('have no day beyond the end of a month', () => {
    const days = ['2026-03-02', '2026-02-30', '2026-02-29T00:00:00.000Z', '2028-02-29', '2026-04-30T23:00-05:00']
    check(days, { 'v:2026-03': '0', 'v:"2026-02-30"': '1', 'v>2026-03-02': '34' })
  })

  test('are compared with a number and its unit only as text', () => {
    check([2e10, '2GB'], { 'v>"10GB"': '1', 'v>10e9': '0', 'v:2GB': '1' })
  })

  test('give the unexpected results that the guide lists', () => {
    check([3, ['[1', 'to 7']], { 'v:[1 TO 7}': '1', 'v>=1 v<7': '0' })
  })
})

test.each([
  'v>10GB',
  'v<=1.5k',
  'v:1GB..2GB',
  'v:[* TO 50%]',
  'v:2026-02-30',
  'v<2026-13-01',
  'v:2026-04-01..2026-04-31',
  { v: { to: '2026-02-29T12:00Z' } },
])('the query %j is refused', (where) => {
  expect(() => createTable().query({ where })).toThrow(expect.objectContaining({ code: 'QUERY_INVALID' }))
})

test('data packed in format 1 keeps its entries, and is indexed again', () => {
  const [numbers, texts] = [
    'AQAAAA781koIAAAAAQAAAAIAAAAAAQAAAQAAAAEAAAAAAAAAAQAAAAIAAAAAAQAAAQAAAAEAAAABAAAAAQAAAAEAAAABAAAAAQAAAAIAAAAAAwAAAQAAAAAAAAABAAAAAAAAAAEAAAADAAAAAAEDAAEAAAADAAAAAAAAAAEAAAAAAAAAAQAAAAIAAAAAAQAAAQAAAAIAAAABAQAA',
    "av'ΟΣaος",
  ]
  const [table, fresh] = [createTable(), createTable()]
  expect(table.open({ numbers: fromBase64(numbers), texts })).toBe(true)
  fresh.fill([{ id: 'a', fields: { v: 'ΟΣ' } }])
  expect(table.pack()).toEqual(fresh.pack())
})

test('data packed in format 2 is indexed again', () => {
  const table = createTable()
  expect(table.open(formerlyPacked)).toBe(true)
  expect(table.query({ where: 'ü v:ü' }).items).toMatchObject([{ id: 'i' }])
})

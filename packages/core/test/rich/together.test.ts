// Integration test: many random inputs.
/** Lists and tables stay whole when several people add to them, or beside them, at the same time. */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Doc, defineSchema, type RichNode, richText } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ body: richText() })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })

const node = (type: string, ...content: readonly RichNode[]): RichNode => ({ type, content })
const p = (text: string): RichNode => node('paragraph', { type: 'text', text })
const table = (rows: readonly (readonly string[])[]): RichNode =>
  node('table', ...rows.map((row) => node('table_row', ...row.map((text) => node('table_cell', p(text))))))
const list = (items: readonly string[]): RichNode =>
  node('bullet_list', ...items.map((text) => node('list_item', p(text))))

type Content = readonly RichNode[]

/**
 * Two people make something else of a text at the same time. Answers what both have then, in both orders of their ids.
 */
function meet(begin: Content, one: Content, other: Content): Content[] {
  return [
    ['b1', 'b2'],
    ['b2', 'b1'],
  ].map((names) => {
    const start = open('a')
    start.change(({ body }) => body.set({ content: begin }))
    const docs = names.map((name, i) => {
      const doc = open(name)
      doc.apply(start.snapshot())
      doc.change(({ body }) => body.set({ content: i === 0 ? one : other }))
      return doc
    })
    const [left, right] = docs as [ReturnType<typeof open>, ReturnType<typeof open>]
    left.apply(right.snapshot())
    right.apply(left.snapshot())
    expect(right.root.body.toJSON()).toEqual(left.root.body.toJSON())
    return left.root.body.toJSON().content
  })
}

/** Puts new items before those of a row, and behind the last one. @param counts how many at each place. */
function withNew<T>(row: readonly T[], counts: readonly number[], make: (number: number) => T): T[] {
  let number = 0
  const fresh = (place: number): T[] => Array.from({ length: counts[place] ?? 0 }, () => make(number++))
  return [...row.flatMap((item, place) => [...fresh(place), item]), ...fresh(row.length)]
}

const texts = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${prefix}${i}`)
const counts = fc.array(fc.nat({ max: 2 }), { minLength: 4, maxLength: 4 })
const around = fc.tuple(fc.nat({ max: 1 }), fc.nat({ max: 1 }))
const runs = { seed: historySeed, numRuns: historyRuns }

test('new rows of one person and new columns of another make a table with both', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 3 }), counts, counts, around, (size, rows, columns, [before, behind]) => {
      const old = texts('r', size).map((row) => texts(`${row}c`, 2))
      const within = (made: readonly (readonly string[])[]): Content => {
        return [...texts('before', before).map(p), table(made), ...texts('behind', behind).map(p)]
      }
      const newRow = (number: number): string[] => texts(`new${number}c`, 2)
      const wider = old.map((row) => withNew(row, columns, (number) => `${row[0]}new${number}`))
      const wanted = within(withNew<readonly string[]>(wider, rows, newRow))
      for (const shown of meet(within(old), within(withNew(old, rows, newRow)), within(wider)))
        expect(shown).toEqual(wanted)
    }),
    runs,
  )
})

test('new items of one person and new paragraphs of another around the list stay apart', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 3 }), counts, around, around, (size, items, [before, behind], others) => {
      const old = texts('item', size)
      const longer = withNew(old, items, (number) => `new${number}`)
      const within = (made: readonly string[], extra: readonly [number, number]): Content => [
        ...texts('before', before).map(p),
        ...texts('newBefore', extra[0]).map(p),
        list(made),
        ...texts('newBehind', extra[1]).map(p),
        ...texts('behind', behind).map(p),
      ]
      const outcomes = meet(within(old, [0, 0]), within(longer, [0, 0]), within(old, others))
      for (const shown of outcomes) expect(shown).toEqual(within(longer, others))
    }),
    runs,
  )
})

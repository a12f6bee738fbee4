// Release test: many random inputs.
/**
 * Documents without a schema: what was set is there, only differences are written, and what several people write
 * merges.
 */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, type JsonValue, json, list, lww, struct } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ data: json() })
type Data = ReturnType<typeof open>['root']['data']
type Edit = (data: Data) => void
type Value = { readonly [key: string]: JsonValue }

const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })

/** What two people end with who begin with a value and change it at the same time, whichever of them wins ties. */
function together(begin: Value, ...edits: Edit[]): JsonValue[] {
  return [edits, [...edits].reverse()].map((ordered) => {
    const first = open('a')
    first.change(({ data }) => data.set([], { begun: true, ...begin }))
    const docs = ordered.map((edit, i) => {
      const doc = open(`b${i}`)
      doc.apply(first.snapshot())
      doc.change(({ data }) => {
        edit(data)
      })
      return doc
    })
    for (const doc of docs) for (const other of docs) doc.apply(other.snapshot())
    expect(docs[0]?.toJSON()).toEqual(docs[1]?.toJSON())
    const { begun: _, ...value } = (docs[0] as ReturnType<typeof open>).root.data.toJSON() as Value
    return value
  })
}

const values = fc
  .dictionary(fc.constantFrom('a', 'b', 'c'), fc.jsonValue({ maxDepth: 3, noUnicodeString: false }), { maxKeys: 3 })
  .map((value) => JSON.parse(JSON.stringify(value)) as Value)

test('a value that was set is there, whatever was there before', async () => {
  await fc.assert(
    fc.property(fc.array(values, { minLength: 1, maxLength: 4 }), values, (before, last) => {
      const doc = open('a')
      for (const value of [...before, last]) doc.change(({ data }) => data.set([], value))
      expect(doc.root.data.toJSON()).toEqual(last)
      expect(
        doc.change(({ data }) => data.set([], last)),
        'nothing is written again',
      ).toBeUndefined()
    }),
    { seed: 7, numRuns: 300 },
  )
})

test('whatever two people set at the same time, both end with the same', async () => {
  await fc.assert(
    fc.property(values, values, values, (begin, one, other) => {
      together(
        begin,
        (data) => data.set([], one),
        (data) => data.set([], other),
      )
    }),
    { seed: 7, numRuns: 100 },
  )
})

describe('at the same time', () => {
  const cases: [string, Value, Edit, Edit, readonly JsonValue[]][] = [
    [
      'both create an object, with a key each',
      {},
      (data) => data.set(['config', 'logo'], 1),
      (data) => data.set(['config'], { bg: 2 }),
      [{ config: { logo: 1, bg: 2 } }],
    ],
    [
      'both create an array',
      {},
      (data) => data.push(['tags'], 'a', 'b'),
      (data) => data.push(['tags'], 'c'),
      [{ tags: ['a', 'b', 'c'] }, { tags: ['c', 'a', 'b'] }],
    ],
    [
      'one replaces an object, another edits a field that stays',
      { task: { title: 'milk', done: false, by: 'ann' } },
      (data) => data.set(['task'], { title: 'bread', done: false }),
      (data) => data.set(['task', 'done'], true),
      [{ task: { title: 'bread', done: true } }],
    ],
    [
      'one deletes, another edits inside',
      { task: { title: 'milk', done: false } },
      (data) => data.delete(['task']),
      (data) => data.set(['task', 'done'], true),
      [{ task: { title: 'milk', done: true } }],
    ],
    [
      'one moves an element, another edits it',
      { cards: [{ title: 'a' }, { title: 'b' }] },
      (data) => data.move(['cards'], 0, 1),
      (data) => data.set(['cards', 0, 'title'], 'A'),
      [{ cards: [{ title: 'b' }, { title: 'A' }] }],
    ],
    [
      'both type in a text',
      { note: '' },
      (data) => data.text(['essay']).insert(0, 'Hello'),
      (data) => data.text(['essay']).insert(0, 'World'),
      [
        { note: '', essay: 'HelloWorld' },
        { note: '', essay: 'WorldHello' },
      ],
    ],
  ]
  test.each(cases)('%s', (_, begin, one, other, expected) => {
    for (const result of together(begin, one, other)) expect(expected).toContainEqual(result)
  })
})

test('the value that does not show is not lost', () => {
  const [one, other] = [open('a'), open('b')]
  one.change(({ data }) => data.set(['key'], 'text'))
  other.change(({ data }) => data.set(['key'], [1]))
  one.apply(other.snapshot())
  const { data } = one.root
  expect([data.get(['key']), ...data.conflicts(['key'])]).toHaveLength(2)
  expect([data.get(['key']), ...data.conflicts(['key'])]).toEqual(expect.arrayContaining(['text', [1]]))
  one.change((root) => root.data.set(['key'], 1))
  expect([data.get(['key']), data.conflicts(['key'])]).toEqual([1, []])
})

test('subscribers hear of a value of another type that undo uncovers', () => {
  const docs = [2, { unit: 'cm' }, 'auto'].map((value, i) => {
    const doc = new Doc({ schema, actor: testActor(`a${i}`, 0, 1e12 + 1000 * i), incarnation: INCARNATION })
    const undo = doc.undoManager()
    return { doc, undo, change: doc.change(({ data }) => data.set(['width'], value)) as Uint8Array }
  })
  const { doc, undo } = docs[2] as (typeof docs)[number]
  for (const { change } of docs) doc.apply(change)
  const heard: unknown[] = []
  doc.subscribe(({ patches }) => heard.push(...patches))
  undo.undo()
  expect(heard).toEqual([{ type: 'set', path: ['data', 'width'], value: { unit: 'cm' } }])
})

test('a string becomes a text, of which only the difference is written', () => {
  const doc = open('a')
  doc.change(({ data }) => data.set(['note'], 'Hello 😀 world'))
  doc.change(({ data }) => data.text(['note']).insert(0, '> '))
  const id = doc.root.data.text(['note']).idAt(2)
  doc.change(({ data }) => data.update(['note'], (note) => `${note}`.replace('😀', '😁')))
  expect([doc.root.data.get(['note']), doc.root.data.text(['note']).idAt(2)]).toEqual(['> Hello 😁 world', id])
})

test.each<[string, Edit, string]>([
  ['a value that is not an object as the whole', (data) => data.set([], [1]), 'CORE_VALUE_INVALID'],
  ['below a plain value', (data) => data.set(['n', 'x'], 1), 'CORE_POSITION_INVALID'],
  ['beyond the end of an array', (data) => data.set(['list', 5], 1), 'CORE_POSITION_INVALID'],
  ['a text in place of a number', (data) => void data.text(['n']), 'CORE_POSITION_INVALID'],
  ['what is not JSON', (data) => data.set(['n'], new Date() as never), 'CORE_VALUE_INVALID'],
])('refuses %s', (_, edit, code) => {
  const doc = open('a')
  doc.change(({ data }) => data.set([], { n: 1, list: [1] }))
  expect(() => doc.change(({ data }) => edit(data))).toThrow(expect.objectContaining({ code }))
  expect(doc.root.data.toJSON()).toEqual({ n: 1, list: [1] })
})

test('a record with a JSON field can be made from its plain data', () => {
  const values = { title: 'a', data: { sizes: [1, { cm: 2 }], deep: { on: true } } }
  const doc = new Doc({
    schema: defineSchema({ records: list(struct({ title: lww<string>(), data: json() })) }),
    actor: testActor('a'),
    incarnation: INCARNATION,
  })
  doc.change(({ records }) => void records.create(values))
  expect(doc.root.records.toJSON()).toEqual([values])
})

/** Requests that declare no types and are not strict keep working, whatever the server infers. */
import { gCounter, type JsonValue, json, list, lww, orMap, pnCounter, struct, text, tree } from '@joinery/core'
import type { Operation } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import { add, copy, merge, move, op, patch, Requests, replace } from './requests.ts'

const book = struct({ title: text(), loans: gCounter(), author: struct({ name: text() }) })
const ATLAS = { title: 'Atlas', loans: 2, author: { name: 'Ann' } }

const start = () =>
  new Requests({ row: list(book), shelf: orMap(book), nest: tree(book), meta: orMap(), data: json() }, (root) => {
    root.row.create(ATLAS)
    root.nest.create(ATLAS)
    root.shelf.set('a', ATLAS)
    root.meta.open('draft', text()).insert(0, 'Hello')
    root.meta.open('views', pnCounter()).increment(1)
    root.meta.setLww('plain', 'old')
    root.data.set([], { tags: ['a', 'b'], rows: [{ id: 1, done: false }], count: 0 })
  })
type Started = ReturnType<typeof start>

const setKey = (field: string, key: string, value: JsonValue) => op([field], 'ormap', 'set', { key, value })
const stored = ({ server }: Started, field: string) => server.find([field])?.toJSON()

describe.each<JsonValue>([{ title: 2001 }, { title: 'New', loans: -1 }, { author: { name: 1 } }])('%j', (value) => {
  test.each<[string, string, Operation, JsonValue]>([
    ['inserted', 'row', op(['row'], 'rga', 'insert', { index: 0, values: [value, ATLAS] }), [value, ATLAS, ATLAS]],
    ['set', 'shelf', setKey('shelf', 'b', value), { a: ATLAS, b: value }],
    ['set over a record', 'shelf', setKey('shelf', 'a', value), { a: value }],
    ['merged', 'shelf', merge(['shelf'], { b: value }), { a: ATLAS, b: value }],
    ['patched', 'shelf', patch(['shelf'], replace('/a', value)), { a: value }],
  ])('is %s as plain JSON, unless the operation is strict', async (_, field, sent, expected) => {
    const at = start()
    await expect(at.send([{ ...sent, strict: true }])).rejects.toMatchObject({ code: 'VALUE_INVALID' })
    await at.send([sent])
    expect(stored(at, field)).toEqual(expected)
  })

  test('is accepted by PUT, unless that declares types', () => {
    const at = start()
    const row = { type: 'rga', value: [value] }
    expect(() => at.put({ row: { ...row, types: { title: 'text' } } })).toThrow('expected')
    at.put({ row, shelf: { type: 'ormap', value: { a: value, b: value } } })
    expect([stored(at, 'row'), stored(at, 'shelf')]).toEqual([[value], { a: value, b: value }])
  })

  test('is accepted as a tree node', async () => {
    const at = start()
    await at.send([op(['nest'], 'tree', 'create', { values: value })])
    expect(stored(at, 'nest')).toMatchObject([ATLAS, value])
  })
})

test('a record with a lower grow-only counter is recreated as a record', () => {
  const at = start()
  const value = { ...ATLAS, loans: 1 }
  at.put({ row: { type: 'rga', value: [value] }, shelf: { type: 'ormap', value: { a: value } } })
  const { row, shelf } = at.device.root
  expect([row.at(0)?.loans.value, shelf.get('a')?.loans.value]).toEqual([1, 1])
})

test.each([patch(['shelf'], replace('/a/title', 1)), merge(['shelf'], { a: { title: 1 } })])(
  'a $type of one field does not turn its record into plain JSON',
  (sent) => expect(start().send([sent])).rejects.toMatchObject({ code: 'VALUE_INVALID' }),
)

test('a field can be written with the type that a newer schema gives it', async () => {
  const at = start()
  const sent = { path: ['shelf', 'a', 'title'], of: 'lww', set: 'New' }
  await expect(at.send([{ ...sent, strict: true }])).rejects.toMatchObject({ code: 'OP_INVALID' })
  await at.send([sent])
  expect(at.device.root.shelf.open('a', struct({ title: lww() })).title.value).toBe('New')
})

describe('getLww', () => {
  test.each<[string, Operation[], string, JsonValue]>([
    ['a copied text', [patch(['meta'], copy('/draft', '/copy'))], 'copy', 'Hello'],
    ['a text moved over a string', [patch(['meta'], move('/draft', '/plain'))], 'plain', 'Hello'],
    ['a patched counter', [patch(['meta'], replace('/views', 5))], 'views', 5],
    ['a merged counter', [merge(['meta'], { views: 5 })], 'views', 5],
    ['a text that is set and merged', [setKey('meta', 'draft', 'a'), merge(['meta'], { draft: 'b' })], 'draft', 'b'],
  ])('reads %s', async (_, ops, key, value) => {
    const at = start()
    await at.send(ops)
    expect([at.device.root.meta.getLww(key), at.device.root.meta.get(key)]).toEqual([value, value])
  })

  test('reads a text after PUT, which stays editable', () => {
    const at = start()
    at.put({ meta: { type: 'ormap', value: { draft: 'Bye' } } })
    expect(at.device.root.meta.getLww('draft')).toBe('Bye')
    at.edit(({ meta }) => meta.open('draft', text()).insert(3, '!'))
    expect(stored(at, 'meta')).toEqual({ draft: 'Bye!' })
  })
})

describe('with a compacted since', () => {
  type Edit = Parameters<Started['edit']>[0]
  const count: Edit = ({ data }) => data.set(['count'], 1)
  const append: Edit = ({ data }) => data.insert(['tags'], 2, 'c')
  const shift: Edit = ({ data }) => data.delete(['tags', 0])
  const addRow: Edit = ({ data }) => data.insert(['rows'], 0, { id: 2, done: false })
  const rename = replace('/tags/0', 'x')
  const check = (path: string, value: JsonValue) => ({ op: 'test', path, value })
  const steps = (...all: Operation[]) => patch(['data'], ...all)

  async function send(edit: Edit, ...ops: Operation[]) {
    const at = start()
    at.edit(edit)
    at.compact()
    await at.send(ops, 1)
    return at.server.toJSON()
  }

  // biome-ignore format: a table
  test.each<[string, Edit, Operation[], object]>([
    ['an unchanged array', count, [steps(rename, replace('/count', 2))], { data: { tags: ['x', 'b'], count: 2 } }],
    ['an array twice', count, [steps(add('/tags/0', 'y')), steps(rename)], { data: { tags: ['x', 'a', 'b'] } }],
    ['a tested element', append, [steps(check('/tags/0', 'a'), rename)], { data: { tags: ['x', 'b', 'c'] } }],
    ['an unchanged record', count, [setKey('shelf', 'a', { title: 'New' })], { shelf: { a: { title: 'New' } } }],
  ])('a request writes %s', async (_, edit, ops, expected) => {
    expect(await send(edit, ...ops)).toMatchObject(expected)
  })

  // biome-ignore format: a table
  test.each<[string, Edit, Operation, string]>([
    ['an index that a deletion has shifted', shift, steps(rename), 'SINCE_COMPACTED'],
    ['a failing test', shift, steps(check('/tags/0', 'a'), rename), 'PRECONDITION_FAILED'],
    ['another id', addRow, steps(check('/rows/0/id', 1), replace('/rows/0/done', true)), 'PRECONDITION_FAILED'],
    ['an ambiguous test', addRow, steps(check('/rows/0/done', false), replace('/rows/0/done', true)), 'SINCE_COMPACTED'],
    ['the removal of an unseen write', count, steps(rename, { op: 'remove', path: '/count' }), 'SINCE_COMPACTED'],
    ['an edited record', ({ shelf }) => shelf.open('a').title.delete(0, 1), setKey('shelf', 'a', ATLAS), 'SINCE_COMPACTED'],
    ['a strict patch', count, { ...steps(rename), strict: true }, 'SINCE_COMPACTED'],
  ])('a request is refused for %s', (_, edit, sent, code) => expect(send(edit, sent)).rejects.toMatchObject({ code }))
})

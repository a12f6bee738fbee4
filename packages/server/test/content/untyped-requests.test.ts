/** Requests that declare no types follow those that the server infers. */
import { gCounter, type JsonValue, json, list, orMap, pnCounter, Rga, struct, text, tree } from '@joinery/core'
import { type Operation, OperationError } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import { add, merge, op, patch, Requests, replace } from './requests.ts'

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
  test.each<[string, Operation]>([
    ['inserted', op(['row'], 'rga', 'insert', { index: 0, values: [value, ATLAS] })],
    ['set', setKey('shelf', 'b', value)],
    ['set over a record', setKey('shelf', 'a', value)],
    ['merged', merge(['shelf'], { b: value })],
    ['patched', patch(['shelf'], replace('/a', value))],
    ['created as a tree node', op(['nest'], 'tree', 'create', { values: value })],
  ])('cannot be %s', async (_, sent) => {
    const at = start()
    const before = at.server.toJSON()
    await expect(at.send([sent])).rejects.toMatchObject({ code: expect.stringMatching(/^VALUE_/) })
    expect(at.server.toJSON()).toEqual(before)
  })

  test('is refused by PUT', () => {
    expect(() => start().put({ row: { type: 'rga', value: [value] } })).toThrow(OperationError)
    expect(() => start().put({ shelf: { type: 'ormap', value: { b: value } } })).toThrow(OperationError)
  })
})

test.each([patch(['shelf'], replace('/a/title', 1)), merge(['shelf'], { a: { title: 1 } })])(
  'a $type of one field does not turn its record into plain JSON',
  (sent) => expect(start().send([sent])).rejects.toMatchObject({ code: 'VALUE_INVALID' }),
)

test('a field cannot be written with another type', async () => {
  const at = start()
  const sent = { path: ['shelf', 'a', 'title'], of: 'lww', set: 'New' }
  await expect(at.send([sent])).rejects.toMatchObject({ code: 'OP_INVALID' })
})

describe('getLww', () => {
  test.each<[string, Operation[], string, JsonValue]>([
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
    ['a merge', count, merge(['data'], { count: 0 }), 'SINCE_COMPACTED'],
  ])('a request is refused for %s', (_, edit, sent, code) => expect(send(edit, sent)).rejects.toMatchObject({ code }))
})

describe('a merge into JSON', () => {
  test('stores a first array as a list, whose concurrent edits merge', async () => {
    const at = new Requests({ data: json() }, ({ data }) => data.set([], { lang: 'en' }))
    await at.send([merge(['data'], { tags: ['a'] })])
    expect(at.server.find(['data', 'tags'])).toBeInstanceOf(Rga)
  })

  test.each<JsonValue>([3, 'none', { a: 1 }])('can replace an array with %j', async (tags) => {
    const at = start()
    await at.send([merge(['data'], { tags })])
    expect(stored(at, 'data')).toMatchObject({ tags })
  })
})

/** Requests that write whole values with an earlier `since`, and values that a schema could not use. */
import { defineMigration, defineSchema, lww, orMap, struct, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { until } from '../live/harness.ts'
import { openBoard } from './board.ts'

const set = (path: unknown[], values: object) => ({ path, of: 'record', type: 'set', values })
const people = { path: ['people'], of: 'ormap' }

test('a batch passes over deleted records, and reaches those that are newer than since', async () => {
  const { doc, edit, ops } = await openBoard()
  const since = await edit(({ cards }) => cards.push({ title: 'A' }, { title: 'B' }))
  const ids = doc.root.cards.ids()
  await edit(({ cards }) => {
    cards.delete(0, 1)
    ids.push(cards.create({ title: 'C', votes: 1 }).id)
  })
  const edits = ids.map((id) => set(['cards', id], { votes: 2 }))
  await ops(edits, since)
  // No record had votes at `since`.
  expect(doc.root.cards.map(({ votes }) => votes.value)).toEqual([2, 2])
})

test('a refused request leaves nothing behind, and tests compare with the present', async () => {
  const { doc, edit, ops, call } = await openBoard()
  const since = await edit((root) => root.people.set('ann', { name: 'Ann', age: 30 }))
  const version = await edit((root) => root.people.get('ann')?.age.set(31))
  const rename = set(['people', 'ann'], { name: 'Anna' })
  const guarded = { ...people, type: 'patch', patch: [{ op: 'test', path: '/ann/age', value: 30 }] }
  for (const [op, code] of [
    [guarded, 'PRECONDITION_FAILED'],
    [set(['people', 'ann'], { age: 1, name: 2 }), 'VALUE_INVALID'],
  ]) {
    expect((await call('POST', '/ops', { type: 'doc', since, ops: [rename, op] })).json.code).toBe(code)
    expect((await call('GET', '')).json).toMatchObject({
      version,
      value: { people: { ann: { name: 'Ann', age: 31 } } },
    })
  }
  const patch = [
    { op: 'test', path: '/ann/age', value: 31 },
    { op: 'replace', path: '/ann/name', value: 'Annie' },
    { op: 'test', path: '/ann/name', value: 'Annie' },
  ]
  await ops([{ ...people, type: 'patch', patch }], since)
  expect(doc.root.people.toJSON()).toEqual({ ann: { name: 'Annie', age: 31 } })
})

test('a back end that reads before it writes keeps one actor, and an outdated one gets another', async () => {
  const { edit, ops } = await openBoard()
  const actorAt = async (since: number) => {
    await edit(({ views }) => views.increment())
    const create = { path: ['cards'], of: 'rga', type: 'create', index: 0 }
    return (await ops([create, set(['cards', 0], { done: true })], since)).createdIds[0].split('@')[1]
  }
  const read = () => edit(({ views }) => views.increment())
  const first = await read()
  const actor = await actorAt(first)
  expect(await actorAt(await read())).toBe(actor)
  expect(await actorAt(first)).not.toBe(actor)
})

test('a record is not set with a since from before a migration', async () => {
  const { at } = await openBoard()
  const call = async (method: string, path: string, body?: object) =>
    (await at.call('backend', method, `docs/old${path}`, body)).json
  const value = { shapes: { type: 'ormap', types: {}, value: { a: { label: 'Box' } } } }
  const { version: since } = await call('PUT', '', { type: 'doc', value })
  const from = defineSchema({ shapes: orMap(struct({ label: lww<string>() })) })
  const to = defineSchema({ shapes: orMap(struct({ label: text() })) })
  defineMigration({ name: 'texts', from, to }, (root, old) => {
    root.shapes.get('a')?.label.insert(0, old.shapes.get('a')?.label.value ?? '')
  })
  const doc = at.client('backend', { nodeId: 'laptop' }).open('old', to)
  await doc.loaded
  await until(() => doc.root.shapes.get('a')?.label.toString() === 'Box')
  await doc.saved()
  const merge = { path: ['shapes'], of: 'ormap', type: 'merge', value: { a: { label: 'Circle' } } }
  for (const op of [set(['shapes', 'a'], { label: 'Circle' }), merge]) {
    const answer = await call('POST', '/ops', { type: 'doc', since, ops: [op] })
    expect(answer).toMatchObject({ status: 409, detail: expect.stringContaining('migrated') })
  }
})

test('a register that PUT or a merge patch leaves out is absent, not null', async () => {
  const { doc, edit, ops, write } = await openBoard()
  await edit((root) => {
    root.cards.create({ title: 'A', done: true })
    root.people.set('ann', { name: 'Ann', age: 30 })
  })
  await ops([{ ...people, type: 'merge', value: { ann: { age: null } } }])
  expect(doc.root.people.toJSON()).toEqual({ ann: { name: 'Ann' } })
  const cards = { type: 'rga', value: [{ $id: doc.root.cards.idAt(0), title: 'A' }] }
  await write('PUT', '', { type: 'doc', value: { cards } })
  expect([doc.root.cards.toJSON(), doc.root.cards.get(0)?.done.value]).toEqual([[{ title: 'A' }], undefined])
  await ops([set(['cards', 0], { done: null })])
  expect(doc.root.cards.toJSON()).toEqual([{ title: 'A', done: null }])
})

test('a node can be written back as GET shows it, and what would hide data is refused', async () => {
  const { doc, edit, ops, call } = await openBoard()
  await edit(({ pages, people }) => {
    pages.create({ title: 'A' }, { id: 'a' })
    pages.create({ title: 'B' }, { id: 'b', parent: 'a' })
    people.set('ann', { name: 'Ann' })
  })
  const [node] = (await call('GET', '')).json.value.pages
  await ops([set(['pages', 'a'], { ...node, title: 'Home' }), set(['pages', 'b'], { id: 'a', children: [] })])
  expect(doc.root.pages.toJSON()).toEqual([{ ...node, title: 'Home' }])
  const { json: before } = await call('GET', '')
  for (const op of [
    set(['pages', 'a'], { children: [] }),
    { path: ['pages', 'a', 'id'], of: 'lww', set: 'b' },
    { path: ['people'], of: 'rga', type: 'create' },
    { path: ['people'], of: 'text', type: 'insert', index: 0, text: 'x' },
  ]) {
    expect((await call('POST', '/ops', { type: 'doc', ops: [op] })).json.code).toBe('OP_INVALID')
  }
  const misspelt = { path: ['body'], of: 'richtext', type: 'set', prosemirror: { type: 'doc', contents: [] } }
  expect((await call('POST', '/ops', { type: 'doc', ops: [misspelt] })).json.detail).toContain('"contents"')
  expect((await call('GET', '')).json).toEqual(before)
})

test('a field gets its type from any record of a long list', async () => {
  const { doc, edit, ops } = await openBoard()
  await edit(({ cards }) => {
    for (let i = 0; i < 1100; i += 1) cards.create({ done: false })
    cards.get(1050)?.title.insert(0, 'Rare')
  })
  await ops([
    set(['cards', 5], { title: 'A' }),
    { ...set(['cards', 1060], { votes: 1 }), types: { votes: 'pncounter' } },
    set(['cards', 5], { votes: 2 }),
  ])
  const card = doc.root.cards.get(5)
  expect([card?.title.toString(), card?.votes.value]).toEqual(['A', 2])
})

test('a record that was added after since is written over, not added to', async () => {
  const { doc, edit, ops } = await openBoard()
  const since = await edit((root) => root.people.set('ann', { name: 'Ann', age: 30 }))
  await edit((root) => {
    for (const key of ['a', 'b', 'c', 'd']) root.people.set(key, { name: 'Bob' })
    root.people.get('ann')?.age.set(31)
    root.cards.create().notes.insert(0, 'one two')
  })
  const notes = { path: ['cards', doc.root.cards.idAt(0), 'notes'], of: 'richtext', type: 'set', markdown: 'one three' }
  await ops([notes], since)
  expect(doc.root.cards.get(0)?.notes.toString()).toBe('one three')
  const value = { name: 'Rob' }
  await ops(
    [
      set(['people', 'a'], value),
      { ...people, type: 'set', key: 'b', value },
      { ...people, type: 'merge', value: { c: value, ann: { name: 'Anna', age: 30 } } },
      {
        ...people,
        type: 'patch',
        patch: [
          { op: 'add', path: '/d', value },
          { op: 'add', path: '/e', value },
        ],
      },
    ],
    since,
  )
  expect(doc.root.people.toJSON()).toEqual({
    ann: { name: 'Anna', age: 31 },
    a: value,
    b: value,
    c: value,
    d: value,
    e: value,
  })
})

test('no kind of edit of a record that others have deleted fails its batch', async () => {
  const { doc, edit, ops } = await openBoard()
  const since = await edit(({ cards }) => cards.push({ title: 'A' }, { title: 'B' }))
  const [gone, kept] = doc.root.cards.ids()
  await edit(({ cards }) => cards.delete(0, 1))
  const edits = [
    { path: ['cards', gone, 'done'], of: 'lww', set: true },
    { path: ['cards', 0, 'done'], of: 'lww', set: true },
    { path: ['cards', gone, 'notes'], of: 'richtext', type: 'set', markdown: 'b' },
    { path: ['cards', gone, 'steps'], of: 'rga', type: 'create' },
    { path: ['cards'], of: 'rga', type: 'move', id: gone },
  ]
  for (const op of edits)
    await ops([op, { path: ['cards', kept, 'votes'], of: 'pncounter', type: 'increment', by: 1 }], since)
  expect(doc.root.cards.toJSON()).toEqual([{ title: 'B', votes: edits.length }])
})

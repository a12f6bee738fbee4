/** What deleted records mean for types and restores, and rich text that is sent as GET shows it. */
import { expect, test } from 'vitest'
import { openBoard } from './board.ts'

const people = { path: ['people'], of: 'ormap' }
const cards = { path: ['cards'], of: 'rga' }
const pages = { path: ['pages'], of: 'tree' }

test('a map whose records are all replaced keeps their types, in any order', async () => {
  const { doc, edit, ops } = await openBoard()
  await edit((root) => root.people.set('a', { name: 'A' }))
  const remove = (key: string) => ({ ...people, type: 'remove', key })
  const set = (key: string) => ({ ...people, type: 'set', key, value: { name: key } })
  for (const [key, requests] of Object.entries({
    b: [[{ ...people, type: 'merge', value: { a: null, b: { name: 'b' } } }]],
    c: [[remove('b'), set('c')]],
    d: [[remove('c')], [set('d')]],
  })) {
    for (const request of requests) await ops(request)
    expect(doc.root.people.get(key)?.name.toString()).toBe(key)
  }
})

test('a list whose records are all replaced in one request keeps their types', async () => {
  const { doc, edit, ops, write } = await openBoard()
  const card = (title: string) => ({ title, votes: 2, tags: ['x'], steps: [{ checked: true }] })
  await edit((root) => root.cards.create(card('old')).notes.insert(0, 'plain'))
  const values = (title: string) => ({ ...card(title), notes: { markdown: title } })
  const expectOnly = (title: string) => {
    const read = doc.root.cards.map((one) => [
      `${one.title} ${one.notes}`,
      one.votes.value,
      one.tags.has('x'),
      one.steps.get(0)?.checked.value,
    ])
    expect(read).toEqual([[`${title} ${title}`, 2, true, true]])
  }
  await ops([
    { ...cards, type: 'delete', index: 0 },
    { ...cards, type: 'create', values: values('a') },
  ])
  expectOnly('a')
  await ops([
    { ...cards, type: 'delete', ids: doc.root.cards.ids() },
    { ...cards, type: 'insert', index: 0, values: [values('b')] },
  ])
  expectOnly('b')
  await ops([{ ...cards, type: 'create', values: {} }])
  const value = [{ $id: doc.root.cards.idAt(1) }, values('c')]
  await write('PUT', '', { type: 'doc', value: { cards: { type: 'rga', value } } })
  await ops([{ ...cards, type: 'delete', index: 0 }])
  expectOnly('c')
})

test('a new node gets its types from deleted ones, at any depth', async () => {
  const { doc, edit, ops } = await openBoard()
  await edit((root) => {
    root.pages.create({}, { id: 'frame' })
    root.pages.create({ title: 'A' }, { parent: 'frame' })
    root.pages.delete('frame')
  })
  await ops([{ ...pages, type: 'create', id: 'b', values: { title: 'B' } }])
  expect(doc.root.pages.byId('b')?.title.toString()).toBe('B')
})

test('a restore brings deleted nodes back without writing their content again', async () => {
  const { doc, edit, write } = await openBoard()
  const version = await edit((root) => {
    for (const id of ['frame', 'purged']) root.pages.create({ title: id }, { id })
    for (const id of ['kept', 'moved']) root.pages.create({ title: id }, { id, parent: 'frame' })
  })
  const characters = () => ['kept', 'moved'].map((id) => doc.root.pages.byId(id)?.title.ids())
  const before = [doc.root.pages.toJSON(), characters()]
  await edit((root) => {
    root.pages.create({ title: 'later' }, { id: 'later' })
    root.pages.create({ title: 'inner' }, { parent: 'frame' })
    root.pages.move('moved', 'later')
    root.pages.clear()
    root.pages.purge('purged')
  })
  await write('POST', '/restore', { version })
  expect([doc.root.pages.toJSON(), characters()]).toEqual(before)
})

test('formatted text as GET shows it is refused beside unformatted text', async () => {
  const { edit, ops, call } = await openBoard()
  await edit((root) => root.cards.create().notes.insert(0, 'plain'))
  await ops([{ path: ['body'], of: 'richtext', type: 'set', markdown: '- a **b**' }])
  const values = { notes: (await call('GET', '')).json.value.body }
  for (const op of [
    { ...cards, type: 'create', values },
    { path: ['cards', 0], of: 'record', type: 'set', values },
  ]) {
    expect((await call('POST', '/ops', { type: 'doc', ops: [op] })).json.code).toBe('VALUE_INVALID')
  }
})

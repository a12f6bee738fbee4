/** Records over HTTP, as the application that has the schema gets them. */
import { createHttpClient } from '@joinery/client/http'
import { suggest, suggestions } from '@joinery/core/suggestions'
import { expect, onTestFinished, test } from 'vitest'
import { openBoard } from './board.ts'

const cards = { path: ['cards'], of: 'rga' }
const soup = {
  title: 'Soup',
  done: false,
  votes: 2,
  tags: ['hot'],
  owner: ['ann'],
  steps: [{ name: 'boil', checked: true }],
}

test('inserted objects become records with the types of their siblings', async () => {
  const { doc, edit, ops, call } = await openBoard()
  await edit((root) => {
    root.cards.create(soup)
    root.lines.push('one')
  })
  const bread = { ...soup, title: 'Bread', steps: [{ name: 'knead', checked: true }] }
  await ops([
    { ...cards, type: 'insert', index: 1, values: [bread] },
    { path: ['lines'], of: 'rga', type: 'insert', index: 1, values: ['two'] },
  ])
  const made = doc.root.cards.get(1)!
  expect([made.title.toString(), made.votes.value, made.tags.has('hot'), made.owner.toJSON()]).toEqual([
    'Bread',
    2,
    true,
    ['ann'],
  ])
  expect(made.steps.get(0)?.checked.value).toBe(true)
  await edit((root) => root.lines.get(1)?.insert(3, '!'))
  expect(doc.root.lines.toJSON()).toEqual(['one', 'two!'])
  const { value } = (await call('GET', '?recordIds=true')).json
  expect(value.cards[1]).toEqual({ ...bread, $id: made.id, steps: [{ ...bread.steps[0], $id: made.steps.get(0)?.id }] })
})

test('records are created in an empty list, edited, moved and deleted by id', async () => {
  const { doc, ops } = await openBoard()
  const types = { title: 'text', notes: 'richtext', steps: ['rga', { checked: 'ewflag' }] }
  const { createdIds } = await ops([
    {
      ...cards,
      type: 'create',
      types,
      values: { title: 'A', notes: { markdown: '**a**' }, steps: [{ checked: true }] },
    },
    { ...cards, type: 'create', values: { title: 'B', notes: { html: '<h2>b</h2>' } } },
    { ...cards, type: 'create', values: { title: 'C' }, after: null },
  ])
  const [a, b, c] = createdIds
  expect(doc.root.cards.ids()).toEqual([c, a, b])
  expect(doc.root.cards.byId(b)?.notes.blocks()).toMatchObject([{ type: 'heading', runs: [{ text: 'b' }] }])
  expect(doc.root.cards.byId(a)?.steps.get(0)?.checked.value).toBe(true)
  await ops([
    { path: ['cards', a], of: 'record', type: 'set', values: { title: 'Apple', done: true } },
    { ...cards, type: 'move', id: c },
    { ...cards, type: 'move', id: b, before: a },
    { ...cards, type: 'create', values: { title: 'D' }, before: c },
    { ...cards, type: 'delete', ids: [c] },
    { ...cards, type: 'create', values: { title: 'E' }, after: c },
    { ...cards, type: 'move', id: b, after: a },
  ])
  expect(doc.root.cards.map(({ title }) => title.toString())).toEqual(['Apple', 'B', 'D', 'E'])
  expect(doc.root.cards.byId(a)?.done.value).toBe(true)
})

test('a record that is written back with since keeps what others have changed in it', async () => {
  const { doc, edit, ops, call } = await openBoard()
  await edit((root) => root.cards.create(soup))
  const { version, value } = (await call('GET', '?recordIds=true')).json
  await edit((root) => {
    const card = root.cards.get(0)!
    card.title.insert(0, 'Hot ')
    card.done.set(true)
    card.votes.increment(10)
    root.cards.create({ title: 'First' }, 0)
  })
  const [read] = value.cards
  await ops(
    [
      { path: ['cards', read.$id], of: 'record', type: 'set', values: { ...read, title: 'Soups', votes: 3 } },
      { ...cards, type: 'insert', index: 1, values: [{ title: 'Last' }] },
      { ...cards, type: 'create', index: 1, values: { title: 'Between' } },
    ],
    version,
  )
  expect(doc.root.cards.toJSON()).toEqual([
    { title: 'First' },
    { ...soup, title: 'Hot Soups', done: true, votes: 13 },
    { title: 'Between' },
    { title: 'Last' },
  ])
})

test('maps, trees and fields get records, too', async () => {
  const { doc, edit, ops } = await openBoard()
  await edit(({ people, pages }) => {
    people.set('ann', { name: 'Ann', age: 30 })
    pages.create({ title: 'Home' })
  })
  const people = { path: ['people'], of: 'ormap' }
  const { createdIds } = await ops([
    { ...people, type: 'set', key: 'ben', value: { name: 'Ben' } },
    { ...people, type: 'merge', value: { ann: { age: 31 }, cy: { name: 'Cy' } } },
    { path: ['people', 'di', 'name'], of: 'text', type: 'insert', index: 0, text: 'Di' },
    { path: ['people', 'ed'], of: 'record', type: 'set', values: { name: 'Ed' } },
    { path: ['people', 'flo'], of: 'ormap', type: 'set', key: 'name', value: 'Flo' },
    {
      ...people,
      type: 'patch',
      patch: [
        { op: 'copy', from: '/ann', path: '/gus' },
        { op: 'replace', path: '/gus/name', value: 'Gus' },
      ],
    },
    { path: ['pages'], of: 'tree', type: 'create', values: { title: 'About' } },
    { path: ['settings'], of: 'record', type: 'set', values: { theme: 'dark' } },
  ])
  const names = ['ann', 'ben', 'cy', 'di', 'ed', 'flo', 'gus'].map((key) => doc.root.people.get(key)?.name.toString())
  expect(names).toEqual(['Ann', 'Ben', 'Cy', 'Di', 'Ed', 'Flo', 'Gus'])
  expect(doc.root.people.get('ann')?.age.value).toBe(31)
  expect(doc.root.pages.byId(createdIds[0])?.title.toString()).toBe('About')
  expect(doc.root.settings.theme.value).toBe('dark')
})

test('what a record cannot use is refused with its place, and changes nothing', async () => {
  const { edit, call, doc } = await openBoard()
  const version = await edit((root) => {
    root.cards.create(soup)
    root.people.set('ann', { name: 'Ann' })
  })
  const id = doc.root.cards.idAt(0)
  const refused: [object, string, string][] = [
    [{ ...cards, type: 'create', values: { votes: 'many' } }, 'VALUE_INVALID', '["cards",1,"votes"]'],
    [{ ...cards, type: 'create', values: { x: 1 }, types: { x: 'number' } }, 'TYPE_UNKNOWN', 'number'],
    [{ ...cards, type: 'create', index: 5 }, 'POSITION_INVALID', '5'],
    [{ ...cards, type: 'move', id: 'nobody' }, 'POSITION_INVALID', 'nobody'],
    [{ path: ['cards', id, 'title'], of: 'lww', set: 'Bread' }, 'OP_INVALID', '"text", not "lww"'],
    [{ path: ['cards', id], of: 'richtext', type: 'set', markdown: 'x' }, 'OP_INVALID', 'found a record'],
    [{ path: ['cards'], of: 'record', type: 'set', values: {} }, 'OP_INVALID', '"rga", not "record"'],
  ]
  for (const [op, code, detail] of refused) {
    const { json } = await call('POST', '/ops', { type: 'doc', ops: [op] })
    expect(json).toMatchObject({ code, detail: expect.stringContaining(detail) })
  }
  expect((await call('GET', '')).json).toMatchObject({ version, value: { cards: [soup] } })
})

test('a collection of records takes nothing else', async () => {
  const { edit, call } = await openBoard()
  await edit((root) => {
    root.cards.create(soup)
    root.people.set('ann', { name: 'Ann' })
  })
  const ops = [
    { ...cards, type: 'insert', index: 0, values: ['Bread'] },
    { path: ['people'], of: 'ormap', type: 'set', key: 'count', value: 1 },
  ]
  for (const op of ops) expect((await call('POST', '/ops', { type: 'doc', ops: [op] })).json.code).toMatch(/_INVALID$/)
})

test('PUT keeps records, by id or by content', async () => {
  const { doc, edit, write, call } = await openBoard()
  await edit((root) => {
    root.cards.push(soup, { title: 'Tea' }, { title: 'Pie' })
    root.scores.set('ann', 1)
    root.settings.theme.set('dark')
    root.body.insert(0, 'Hello')
  })
  const ids = doc.root.cards.ids()
  const put = (value: object[], more = {}) =>
    write('PUT', '', { type: 'doc', value: { cards: { type: 'rga', value }, ...more } })
  const [first, second] = (await call('GET', '?recordIds=true')).json.value.cards
  await put([{ $id: second.$id, title: 'Coffee' }, { title: 'New' }, first], {
    scores: { type: 'ormap', value: { ann: 5, ben: 2 } },
    settings: { type: 'ormap', value: { theme: 'light' } },
    body: { type: 'richtext', value: { markdown: '# Hello' } },
  })
  expect(doc.root.cards.ids()).toEqual([ids[1], expect.not.stringMatching(ids[2]!), ids[0]])
  expect(doc.root.cards.map(({ title }) => title.toString())).toEqual(['Coffee', 'New', 'Soup'])
  expect([doc.root.scores.get('ben')?.value, doc.root.settings.theme.value]).toEqual([2, 'light'])
  expect(doc.root.body.blocks()).toMatchObject([{ type: 'heading' }])
  await put([{ ...soup, done: true }])
  expect([doc.root.cards.ids(), doc.root.cards.get(0)?.done.value, doc.root.body.toString()]).toEqual([
    [ids[0]],
    true,
    '',
  ])
})

test('a restore brings back every type, also where nothing is left to tell the types from', async () => {
  const { doc, edit, write, call } = await openBoard()
  const version = await edit((root) => {
    root.cards.push(soup, { title: 'Tea' })
    root.cards.get(0)?.notes.insert(0, 'Salt', { strong: true })
    root.people.set('ann', { name: 'Ann', age: 30 })
    root.pages.create({ title: 'Sub' }, { parent: root.pages.create({ title: 'Home' }).id })
    root.scores.set('ann', 1)
    root.lines.push('one two three', 'four')
    root.body.insert(0, 'Title\nText')
    root.body.setBlocks(0, 0, { type: 'heading', attrs: { level: 2 } })
    root.body.mark(6, 10, 'comment/1', { id: '1' })
    root.views.increment()
  })
  const [before, lines] = [doc.toJSON(), doc.root.lines.ids()]
  await edit((root) => {
    for (const field of [root.cards, root.people, root.pages, root.body]) field.clear()
    root.scores.set('ann', 7)
    root.scores.set('ben', 7)
    root.lines.get(0)?.set('one 2 three!')
    root.lines.move(0, 1)
    root.views.increment()
  })
  await write('POST', '/restore', { version, message: 'Back' })
  expect(doc.toJSON()).toEqual({ ...before, views: 2, mark: expect.any(Number) })
  expect(doc.root.lines.ids()).toEqual(lines)
  const restored = doc.root.cards.ids()
  await edit((root) => root.cards.get(0)?.steps.get(0)?.checked.disable())
  await edit((root) => root.cards.get(0)?.steps.get(0)?.checked.enable())
  await write('POST', '/restore', { version })
  expect(doc.root.cards.idAt(1)).toBe(restored[1])
  expect((await call('POST', '/restore', { version: 999 })).json.code).toBe('VERSION_UNKNOWN')
})

test.each(['accept', 'reject'] as const)('a restore after %s brings back no part of a suggestion', async (settle) => {
  const { doc, edit, write } = await openBoard()
  const version = await edit(({ body }) => {
    body.insert(0, 'Pay 100 euros')
    const ann = suggest(body, { by: 'Ann', atMs: 1 })
    ann.delete(4, 3)
    ann.insert(7, '250')
  })
  await edit(({ body }) => {
    suggestions(body)[settle]()
    body.insert(body.length, '!')
    suggest(body, { by: 'Ben', atMs: 2 }).insert(0, 'Please ')
  })
  await write('POST', '/restore', { version })
  expect(`${doc.root.body}`).toBe('Pay 100 euros')
  expect(suggestions(doc.root.body).all.map(({ by }) => by)).toEqual(['Ben'])
})

test('only who may write all fields restores a version', async () => {
  const { at, edit } = await openBoard()
  const version = await edit((root) => root.cards.create(soup))
  await at.call('backend', 'PUT', 'docs/board/access/user:ben', { role: 'reader' })
  expect((await at.call('ben', 'POST', 'docs/board/restore', { version })).status).toBe(403)
  expect((await at.call('cy', 'GET', 'docs/board/richtext?path=body')).status).toBe(403)
})

test('the HTTP client queues record operations, merges rich text, and restores', async () => {
  const { at, edit, doc } = await openBoard()
  const version = await edit((root) => {
    root.cards.create({ title: 'Soup' })
    root.body.insert(0, 'Add salt.')
  })
  const client = await createHttpClient({ url: at.url, tenant: 'acme', nodeId: 'script', apiKey: 'backend' })
  onTestFinished(() => client.close())
  await client.get('board')
  const id = doc.root.cards.idAt(0)
  await client.pushOps('board', 'doc', [
    { ...cards, type: 'create', values: { title: 'Tea' } },
    { ...cards, type: 'move', id },
    { path: ['cards', id], of: 'record', type: 'set', values: { done: true } },
  ])
  expect(client.view('board')?.value).toMatchObject({ cards: [{ title: 'Soup' }, { title: 'Tea' }] })
  await client.saved()
  expect((await client.getRecords('board')).value).toMatchObject({ cards: [{ title: 'Tea' }, { $id: id, done: true }] })
  const read = await client.getRichText('board', ['body'], 'markdown')
  await edit((root) => root.body.insert(4, 'sea '))
  await client.setRichText(read, `# Recipe\n\n${read.value.replace('salt', '**salt**')}`)
  expect((await client.getRichText('board', ['body'], 'html')).value).toBe(
    '<h1>Recipe</h1>\n<p>Add sea <strong>salt</strong>.</p>\n',
  )
  const queued = client.pushOps('board', 'doc', [{ path: ['body'], of: 'richtext', type: 'set', markdown: '' }])
  await expect(queued).rejects.toMatchObject({ code: 'CLIENT_OP_INVALID' })
  expect((await client.restore('board', version)).value).toMatchObject({ cards: [{ title: 'Soup' }] })
})

test('rich text is read by path, and bad input is refused', async () => {
  const { call, edit, doc } = await openBoard()
  await edit((root) => root.cards.create(soup).notes.insert(0, 'Hot', { em: true }))
  const read = async (path: unknown) =>
    (await call('GET', `/richtext?path=${encodeURIComponent(typeof path === 'string' ? path : JSON.stringify(path))}`))
      .json
  expect((await read(['cards', doc.root.cards.idAt(0), 'notes'])).value).toBe('*Hot*\n')
  expect((await read('body')).value).toBe('')
  const codes = await Promise.all(['cards', ['cards', 3, 'notes'], '[1'].map(async (path) => (await read(path)).code))
  expect(codes).toEqual(['TYPE_MISMATCH', 'POSITION_INVALID', 'BODY_INVALID'])
  const text = { type: 'text', text: 'x', marks: [{ type: ':type' }] }
  const op = { path: ['body'], of: 'richtext', type: 'set' }
  const bad = { ...op, prosemirror: { type: 'doc', content: [{ type: 'paragraph', content: [text] }] } }
  const refusal = async (sent: object) => (await call('POST', '/ops', { type: 'doc', ops: [sent] })).json
  expect((await refusal(bad)).detail).toContain('prosemirror.content[0].content[0].marks[0]')
  expect((await refusal({ ...op, markdown: '>'.repeat(500) })).code).toBe('LIMIT_EXCEEDED')
  expect((await refusal({ ...op, markdown: 'a', html: 'a' })).code).toBe('OP_INVALID')
})

test('a JSON Patch moves and copies rich text with its formatting', async () => {
  const { ops, call } = await openBoard()
  const notes = '# Soup\n\n- **hot**\n'
  const set = (key: string, markdown: string) => ({
    path: ['m', key, 'notes'],
    of: ['ormap', 'record', 'richtext'],
    type: 'set',
    markdown,
  })
  const patch = (...steps: object[]) => ops([{ path: ['m'], of: 'ormap', type: 'patch', patch: steps }])
  const read = async (key: string) => (await call('GET', `/richtext?path=["m","${key}","notes"]`)).json.value
  await ops([set('a', notes), set('b', '*Tea*'), set('plain', 'Bread')])
  await patch({ op: 'move', from: '/a', path: '/c' }, { op: 'copy', from: '/b', path: '/a' })
  expect([await read('a'), await read('b'), await read('c')]).toEqual(['*Tea*\n', '*Tea*\n', notes])
  await patch({ op: 'copy', from: '/c/notes', path: '/b/notes' }, { op: 'move', from: '/plain', path: '/c' })
  expect([await read('b'), await read('c')]).toEqual([notes, 'Bread\n'])
})

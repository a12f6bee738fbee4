import { createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { defineSchema, ewFlag, list, lww, orMap, orSet, pnCounter, richText, struct, text, tree } from '@joinery/core'
import { InMemoryTransport } from '@modelcontextprotocol/client'
import { McpServer } from '@modelcontextprotocol/server'
import { expect, onTestFinished, test } from 'vitest'
import { addTools, type ToolOptions } from '../../src/commands/mcp/tools.ts'
import { serverApi } from '../../src/remote/server-api.ts'
import { joineryHere } from '../joinery.ts'
import { serveHere } from '../start-here.ts'
import { connectAgent, id, startServer } from './agent.ts'

async function connect(url: string, options: Partial<ToolOptions> = {}) {
  const server = new McpServer({ name: 'joinery', version: '1' })
  const api = serverApi({ url, tenant: 'acme', key: undefined, json: true }, 'joinery-mcp')
  addTools(server, api, { mode: 'edit', author: 'Agent', ...options })
  const [near, far] = InMemoryTransport.createLinkedPair()
  await server.connect(far)
  return connectAgent(near)
}

const READING = ['list_documents', 'search_documents', 'list_schemas', 'read_document', 'read_text']

test('an agent edits a record without reverting a concurrent edit', async () => {
  const { url, write } = await startServer()
  const { call } = await connect(url)
  expect((await call('list_documents')).documents).toEqual([{ id, type: 'doc', version: 2 }])
  const { version: since, storeId, text } = await call('read_document', { id })
  const card = { path: ['cards', JSON.parse(text).cards[0].$id], of: 'record', type: 'set' }
  await write(id, { ...card, values: { title: 'Pea Soup' } })
  const ops = [
    { ...card, values: { title: 'Soup', done: true } },
    { path: ['status'], of: 'lww', set: 'done' },
  ]
  await call('edit_document', { id, since, storeId, ops })
  expect(JSON.parse((await call('read_document', { id })).text).cards).toMatchObject([
    { title: 'Pea Soup', done: true },
  ])
  await expect(call('edit_document', { id: 'typo', since, storeId, ops })).rejects.toThrow('NOT_FOUND')
  await expect(call('read_document', { id: '..' })).rejects.toThrow('not a document id')
})

test('an agent cannot edit one version twice, nor a record that was removed from a map', async () => {
  const { url, write } = await startServer('Pay 100')
  const ann = { path: ['people', 'ann'], of: 'record', type: 'set' }
  await write(id, { ...ann, values: { age: 1, city: 'Rome' } }, { ...ann, path: ['people', 'ben'], values: { age: 1 } })
  const nested = ['cards', 0, 'cooks']
  await write(id, { path: nested, of: 'ormap', type: 'merge', value: { ann: { age: 1, city: 'Rome' } } })
  const { call } = await connect(url)
  const { version: since, storeId } = await call('read_document', { id })
  const edit = (op: object) => call('edit_document', { id, since, storeId, ops: [op] })
  await write(id, { path: ['people'], of: 'ormap', type: 'remove', key: 'ann' })
  await write(id, { path: nested, of: 'ormap', type: 'remove', key: 'ann' })
  const [people, older] = [
    { path: ['people'], of: 'ormap' },
    { age: 2, city: 'Rome' },
  ]
  for (const op of [
    { ...ann, values: { age: 2 } },
    { path: ['people', 'ann', 'age'], of: 'lww', set: 2 },
    { ...people, type: 'merge', value: { ann: { age: 2 } } },
    { ...people, type: 'set', key: 'ann', value: older },
    { ...people, type: 'patch', patch: [{ op: 'replace', path: '/ann/age', value: 2 }] },
    { path: ['cards', 0], of: 'record', type: 'set', values: { cooks: { ann: older } } },
  ]) {
    await expect(edit(op), JSON.stringify(op)).rejects.toThrow(/was removed|no value at/)
  }
  const pay = { path: ['body'], of: 'richtext', type: 'set', markdown: 'Pay 250' }
  await Promise.all([edit(pay), expect(edit(pay)).rejects.toThrow('read it again')])
  expect((await call('read_text', { id, path: ['body'] })).text).toBe('Pay 250\n')
})

test('in suggest mode, an agent proposes all of its changes or none, and cannot edit', async () => {
  const { call, tools } = await connect((await startServer()).url, { mode: 'suggest', author: 'Proofreader' })
  expect(await tools()).toEqual([...READING, 'suggest_edits'])
  const [body, edit] = [
    { id, path: ['body'] },
    { find: 'leafs', replace: 'leaves' },
  ]
  const edits = [edit, { find: 'train', replace: 'bus' }]
  await expect(call('suggest_edits', { ...body, edits })).rejects.toThrow('quote it exactly (')
  const bold = [{ find: '**boat**', replace: 'ship' }]
  await expect(call('suggest_edits', { ...body, edits: bold })).rejects.toThrow('without Markdown')
  await call('suggest_edits', { ...body, edits: [edit] })
  expect(await call('read_text', body)).toEqual({
    version: 3,
    storeId: expect.any(String),
    text: 'The boat leafs at noon.\n',
  })
  expect((await call('read_document', { id })).text).toContain('Proofreader')
})

test('the pages of a long text belong to one version, and do not split characters', async () => {
  const markdown = `a${'😀'.repeat(25_000)}\n`
  const { url, write } = await startServer(markdown)
  const { call, tools } = await connect(url, { mode: 'read' })
  expect(await tools()).toEqual(READING)
  const { text, version, storeId, nextOffset: offset } = await call('read_text', { id, path: ['body'] })
  expect(text).toBe(markdown.slice(0, 39_999))
  await write(id, { path: ['body'], of: 'richtext', type: 'set', markdown: 'Other' })
  const next = { id, path: ['body'], offset }
  await expect(call('read_text', next)).rejects.toThrow('requires the `version`')
  expect(await call('read_text', { ...next, version })).toEqual({ version, storeId, text: markdown.slice(offset) })
})

test('an edit is refused if the server was restored after the agent read the document', async () => {
  const { url, stop, store } = await startServer()
  const { call } = await connect(url)
  const { version: since, storeId } = await call('read_text', { id, path: ['body'] })
  await stop()
  await joineryHere(['mark-restored', ...store])
  await serveHere([...store, '--addr', new URL(url).host])
  const edit = (storeId: string) =>
    call('edit_document', { id, since, storeId, ops: [{ path: ['status'], of: 'lww', set: 'done' }] })
  await expect(edit(storeId)).rejects.toThrow('STORE_MISMATCH')
  const again = await call('read_document', { id })
  expect(await edit(again.storeId)).toMatchObject({ stored: true })
})

test('an agent edits lists of JSON objects, and cannot write rich text as a record', async () => {
  const { url, write } = await startServer()
  const values = { todos: [{ title: 'Rope' }, { title: 'Tent' }] }
  await write(id, { path: ['trip'], of: 'record', type: 'set', values, types: { todos: ['rga', 'json'] } })
  const { call } = await connect(url)
  const { version: since, storeId } = await call('read_document', { id })
  const edit = (...ops: object[]) => call('edit_document', { id, since, storeId, ops })
  const path = ['trip', 'todos']
  const asRecord = { path: ['body'], of: 'record', type: 'set', values: { markdown: 'Stay' } }
  await expect(edit(asRecord)).rejects.toThrow('looks like rich text')
  await edit(
    { path: [...path, 1], of: 'ormap', type: 'merge', value: { done: true } },
    { path, of: 'rga', type: 'create', values: { title: 'Map' } },
    { path, of: 'rga', type: 'delete', index: 0 },
  )
  const { trip } = JSON.parse((await call('read_document', { id })).text)
  expect(trip.todos).toEqual([{ title: 'Tent', done: true }, { title: 'Map' }])
})

test('an operation of the wrong type cannot hide a value, even with an outdated version', async () => {
  const { url, write } = await startServer()
  const paths = [['tags'], ['meta', 'tags']]
  await write(id, ...paths.map((path) => ({ path, of: 'lww', set: ['a'] })))
  const { call } = await connect(url)
  const edit = async (op: object) => {
    const { version: since, storeId } = await call('read_document', { id })
    await write(id, { path: ['visits'], of: 'gcounter', type: 'increment', by: 1 })
    return call('edit_document', { id, since, storeId, ops: [op] })
  }
  const wrong = [
    { of: 'rga', type: 'insert', index: 0, values: ['b'] },
    { of: 'text', type: 'insert', index: 0, text: 'b' },
    { of: 'ormap', type: 'merge', value: { b: 1 } },
  ]
  for (const path of paths) {
    for (const op of wrong) await expect(edit({ path, ...op })).rejects.toThrow('has the type "lww"')
    await edit({ path, of: 'lww', set: ['a', 'b'] })
  }
  const record = { of: 'record', type: 'set', values: { title: 'Tea' } }
  const create = { path: ['notes'], of: 'rga', type: 'create' }
  await expect(edit({ ...record, path: ['meta', 'new'] })).rejects.toThrow('no record')
  await expect(edit({ ...record, path: ['cards', 0], types: { title: 'lww' } })).rejects.toThrow('has the type "text"')
  await edit({ ...record, path: ['cards', 0], types: { title: 'text' } })
  await edit({ ...create, types: {} })
  await edit({ ...create, path: ['cards'] })
  await edit({ path: ['body'], of: 'richtext', type: 'set', markdown: 'Stay' })
  await edit({ path: ['meta'], of: 'ormap', type: 'patch', patch: [{ op: 'add', path: '/size', value: 1 }] })
  const { tags, meta } = JSON.parse((await call('read_document', { id })).text)
  expect([tags, meta]).toEqual([['a', 'b'], { tags: ['a', 'b'], size: 1 }])
})

test('new values get the types of their siblings', async () => {
  const { url, write } = await startServer()
  const insert = { of: 'text', type: 'insert', index: 0, text: '!' }
  const card = { path: ['cards'], of: 'rga', type: 'create' }
  await write(id, { path: ['plain', 'a'], of: 'lww', set: 1 }, { ...insert, path: ['texts', 'a'] }, card)
  const { call } = await connect(url)
  let read = await call('read_document', { id })
  const edit = async (op: object) => {
    await call('edit_document', { id, since: read.version, storeId: read.storeId, ops: [op] })
    read = await call('read_document', { id })
  }
  await expect(edit({ path: ['cards', 1, 'title'], of: 'lww', set: 'Tea' })).rejects.toThrow('have the type "text"')
  await expect(edit({ ...card, type: 'insert', index: 0, values: ['Tea'] })).rejects.toThrow('holds records')
  await expect(edit({ ...insert, path: ['cards', 1, 'done'] })).rejects.toThrow('have the type "lww"')
  await edit({ ...insert, path: ['cards', 1, 'notes'] })
  await write(id, { path: ['plain', 'a'], of: 'lww', set: 2 })
  await edit({ path: ['plain'], of: 'ormap', type: 'merge', value: { a: 1, z: 1 } })
  expect(JSON.parse((await call('read_document', { id })).text).plain).toEqual({ a: 2, z: 1 })
  for (const key of ['b', 'c']) {
    await edit({ path: ['plain'], of: 'ormap', type: 'merge', value: { [key]: [1] } })
    await edit({ path: ['texts'], of: 'ormap', type: 'merge', value: { [key]: 'x' } })
    await expect(edit({ ...insert, path: ['plain', key] })).rejects.toThrow('has the type "rga"')
    await expect(edit({ path: ['texts', key], of: 'lww', set: 1 })).rejects.toThrow('has the type "text"')
  }
})

const schema = defineSchema({
  body: richText(),
  cards: list(struct({ title: text(), done: lww(), notes: richText() })),
  votes: pnCounter(),
  labels: orSet<string>(),
  open: ewFlag(),
  pages: tree(struct({ title: text() })),
  scores: orMap(pnCounter()),
  lists: orMap(list()),
  maps: orMap(orMap()),
  lines: list(text()),
})

/** An agent and a device with a schema, on the same document. */
async function startWithDevice() {
  const { url, write } = await startServer()
  const node = { path: ['pages'], of: 'tree', type: 'create', values: { title: 'Tea' }, types: { title: 'text' } }
  await write(id, { ...node, id: 'a' }, { ...node, id: 'b' })
  const device = createClient({ url, tenant: 'acme', nodeId: 'phone', openSocket })
  onTestFinished(() => device.close())
  const doc = device.open(id, schema)
  await doc.loaded
  doc.change(({ scores, lists, maps, lines }) => {
    scores.open('a').increment(1)
    lists.open('a').push('x')
    maps.open('a').set('x', 1)
    lines.create(0).insert(0, 'x')
  })
  await doc.saved()
  const { client, call } = await connect(url)
  async function edit(...ops: object[]) {
    const { version: since, storeId } = await call('read_document', { id })
    return call('edit_document', { id, since, storeId, ops })
  }
  return { client, doc, edit }
}

test('a device sees the effect of the examples for counters, sets, flags and trees', async () => {
  const { client, doc, edit } = await startWithDevice()
  const { inputSchema } = (await client.listTools()).tools.at(-1) ?? {}
  const { description = '' } = (inputSchema?.properties?.ops ?? {}) as { description?: string }
  const examples = description.match(/\{"path":\["(?:votes|labels|open|pages)".*\}/g) ?? []
  const ops = examples.map((example) => JSON.parse(example.replace('OTHER_ID', '"b"').replace('ID', '"a"')))
  await edit(...ops.slice(0, -1))
  const pages = [{ id: 'b', children: [{ id: 'a', children: [{ title: 'Soup' }] }] }]
  await expect.poll(() => doc.toJSON()).toMatchObject({ votes: 2, labels: ['new'], open: true, pages })
  await edit(ops.at(-1))
  await expect.poll(() => doc.toJSON().pages).toMatchObject([{ id: 'b', children: [] }])
})

test('a value is stored with the type that a device reads, or refused with a remedy', async () => {
  const { doc, edit } = await startWithDevice()
  const set = (field: string, key: string, value: unknown) => ({ path: [field], of: 'ormap', type: 'set', key, value })
  const merge = (field: string, value: object) => ({ path: [field], of: 'ormap', type: 'merge', value })
  const create = { path: ['pages'], of: 'tree', type: 'create' }
  const card = { path: ['cards', 0], of: 'record', type: 'set' }
  await edit({ ...card, values: { notes: { markdown: 'Hot' } }, types: { notes: 'richtext' } })
  for (const [op, message] of [
    [set('scores', 'b', '2'), 'expected an integer'],
    [merge('scores', { b: 1.5 }), 'expected an integer'],
    [merge('lists', { a: 'x' }), 'has the type "rga"'],
    [{ path: ['lines'], of: 'rga', type: 'insert', index: 0, values: [1] }, 'expected a string'],
    [{ ...create, values: { title: 1 } }, 'expected a string'],
    [{ ...create, values: { title: 'x' }, types: { title: 'lww' } }, 'have the type "text"'],
    [{ ...card, values: { notes: 'Cold' } }, '{"markdown":"..."}'],
    [{ ...card, path: ['cards', 5], values: {} }, 'length of 1'],
    [{ path: ['lists', 'a', 0], of: 'lww', set: 'y' }, 'insert a new one'],
    [{ path: ['maps'], of: 'ormap', type: 'patch', patch: [{ op: 'add', path: '/typo/x', value: 1 }] }, 'typo'],
  ] as const)
    await expect(edit(op)).rejects.toThrow(message)
  await edit(set('scores', 'b', 2), set('lists', 'b', ['y']), merge('maps', { b: { x: [1] } }))
  const expected = { scores: { a: 1, b: 2 }, lists: { a: ['x'], b: ['y'] }, maps: { b: { x: [1] } } }
  await expect.poll(() => doc.toJSON()).toMatchObject(expected)
})

test('with a schema, an agent creates, finds and edits a document without naming types', async () => {
  const { url } = await startServer()
  const schemas = [{ prefix: 'issue/', types: { title: 'text', body: 'richtext' } }]
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'admin', 'Content-Type': 'application/json' }
  await fetch(`${url}/v1/schemas`, { method: 'PUT', headers, body: JSON.stringify({ schemas }) })
  const { call } = await connect(url)
  expect(await call('list_schemas')).toEqual({ schemas })
  const issue = { id: 'issue/1', value: { body: 'The **login** fails.' } }
  await call('create_document', issue)
  await expect(call('create_document', issue)).rejects.toThrow('CONDITION_FAILED')
  expect((await call('search_documents', { q: 'login' })).documents).toEqual([
    { id: issue.id, passages: [{ field: 'body', text: 'The login fails.' }] },
  ])
  const { version: since, storeId } = await call('read_document', { id: issue.id })
  await call('edit_document', {
    id: issue.id,
    since,
    storeId,
    ops: [{ path: ['title'], type: 'assign', value: 'Login' }],
  })
  const { text } = await call('read_document', { id: issue.id })
  expect(JSON.parse(text)).toEqual({ title: 'Login', body: 'The **login** fails.\n' })
})

test('no description of a tool or of an argument is longer than the 2 KB that clients keep', async () => {
  const { client } = await connect((await startServer()).url)
  const { tools } = await client.listTools()
  const descriptions: string[] = []
  JSON.stringify(tools, (name, value) => {
    if (name === 'description') descriptions.push(value)
    return value
  })
  expect(descriptions.length).toBeGreaterThan(tools.length)
  expect(descriptions.filter((text) => Buffer.byteLength(text) > 2_048)).toEqual([])
})

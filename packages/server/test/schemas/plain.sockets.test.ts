// Integration test: starts servers for many scenarios.
/** Documents with a registered schema, as plain JSON. */
import { defineMigration, defineSchema, lww, text } from '@joinery/core'
import { withDefaults } from '@joinery/core/defaults'
import { describeSchemas } from '@joinery/core/json-schema'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'
import { startTeam } from '../live/team.ts'
import { DOC, issue, openIssue, read, startIssues } from './support.ts'

const EMPTY = { title: '', body: '', labels: [], votes: 0, steps: [], people: {}, outline: [], extra: {} }
const FULL = {
  title: 'Login',
  status: 'open',
  body: '1. Open **login**\n2. Submit\n',
  labels: ['bug'],
  votes: 2,
  steps: [{ text: 'Fix', done: true, notes: 'Soon\n' }],
  people: { ann: { name: 'Ann' } },
  outline: [{ title: 'A', children: [{ title: 'B', children: [] }] }],
  extra: { seen: [{ on: 'Safari' }] },
}

test('creates a document that the application reads with its own types', async () => {
  const at = await startIssues()
  expect(await at.call('backend', 'PUT', DOC, { value: FULL })).toMatchObject({ status: 201, json: { value: FULL } })
  const { root } = await openIssue(at)
  expect([`${root.title}`, root.votes.value, root.steps.get(0)?.done.value]).toEqual(['Login', 2, true])
  expect([root.people.get('ann')?.name.value, root.extra.get(['seen', 0, 'on'])]).toEqual(['Ann', 'Safari'])
  expect(JSON.stringify(root.body)).toMatch(/orderedList.*bold/)
})

test('shows unwritten fields as empty, and stores nothing for an unchanged value', async () => {
  const at = await startIssues()
  expect((await at.call('backend', 'PUT', DOC, { value: {} })).json.value).toEqual(EMPTY)
  await at.call('backend', 'PUT', DOC, { value: FULL })
  const before = await read(at)
  expect((await at.call('backend', 'PUT', DOC, before)).json).toEqual(before)
  expect((await at.call('backend', 'PUT', 'docs/issue%2F2', before)).json.detail).toContain('another document')
  expect((await at.call('backend', 'PUT', DOC, { ...before, value: {} })).json.value).toEqual(EMPTY)
})

test('merges the difference from the version that was read', async () => {
  const at = await startIssues()
  await at.call('backend', 'PUT', DOC, { value: { ...FULL, steps: [{ text: 'Fix' }] } })
  const [doc, sent] = [await openIssue(at), await read(at)]
  doc.change(({ title, body, labels, votes, steps, extra }) => {
    title.append(' fails')
    body.insert(0, 'Now ')
    labels.add('ui')
    votes.increment(1)
    steps.get(0)?.done.enable()
    steps.push({ text: 'Theirs' })
    extra.set(['theirs'], 1)
  })
  await doc.saved()
  const { value } = sent
  Object.assign(value, { title: 'P1: Login', body: `${value.body}3. Wait\n`, labels: [], votes: 12, status: undefined })
  value.steps[0].text = 'Fix it'
  value.extra.ours = 2
  const merged = (await at.call('backend', 'PUT', DOC, sent)).json.value
  expect(merged).toMatchObject({
    title: 'P1: Login fails',
    body: '1. Now Open **login**\n2. Submit\n3. Wait\n',
    labels: ['ui'],
    votes: 13,
    steps: [{ text: 'Fix it', done: true }, { text: 'Theirs' }],
    extra: { theirs: 1, ours: 2 },
  })
  expect(merged).not.toHaveProperty('status')
})

test.each([
  [{ votes: 'many' }, 'expected an integer (type "pncounter") at ["votes"]'],
  [{ steps: [{ done: 1 }] }, 'at ["steps",0,"done"]'],
  [{ people: { ann: { nome: 'Ann' } } }, 'no field at ["people","ann","nome"]'],
  [{ titel: 'Login' }, 'no field at ["titel"]'],
  [{ body: 7 }, 'expected a string of Markdown at ["body"]'],
])('refuses %j with its path', async (value, detail) => {
  const at = await startIssues()
  expect((await at.call('backend', 'PUT', DOC, { value })).json.detail).toContain(detail)
  const { json: before } = await at.call('backend', 'PUT', DOC, { value: FULL })
  expect((await at.call('backend', 'PUT', DOC, { value: { ...FULL, title: 'x', ...value } })).json.detail).toContain(
    detail,
  )
  expect(await read(at)).toEqual(before)
})

test('operations need no types, and cannot contradict the schema', async () => {
  const at = await startIssues()
  const apply = (...ops: object[]) => at.call('backend', 'POST', `${DOC}/ops`, { type: 'doc', ops })
  await apply(
    { path: ['labels'], type: 'add', elem: 'bug' },
    { path: ['steps'], type: 'create', values: { text: 'Fix', notes: '*soon*' } },
    { path: ['steps', 0, 'done'], type: 'assign', value: true },
    { path: ['people'], type: 'set', key: 'ann', value: { name: 'Ann' } },
    { path: ['extra'], type: 'merge', value: { a: [1] } },
    { path: ['extra', 'a'], type: 'insert', index: 1, values: [2] },
  )
  expect((await openIssue(at)).root.toJSON()).toMatchObject({
    labels: ['bug'],
    steps: [{ text: 'Fix', done: true, notes: { content: [{ content: [{ marks: [{ type: 'italic' }] }] }] } }],
    people: { ann: { name: 'Ann' } },
    extra: { a: [1, 2] },
  })
  const detail = 'the schema has the type "text" at ["title"], not "lww"'
  expect((await apply({ path: ['title'], of: 'lww', set: 'x' })).json.detail).toBe(detail)
  const typed = { type: 'doc', value: { title: { type: 'lww', value: 'x' } } }
  expect((await at.call('backend', 'PUT', DOC, typed)).json.detail).toBe(detail)
})

test('keeps the fields of other releases, and respects the roles of fields', async () => {
  const at = await startIssues()
  const newer = at.client('backend').open('issue/1', defineSchema({ title: text(), due: lww<string>() }))
  await newer.loaded
  newer.change(({ due }) => due.set('May'))
  await newer.saved()
  await at.call('backend', 'PUT', 'access/rules', {
    documents: '*',
    who: '*',
    role: 'writer',
    fields: { status: 'owner' },
  })
  expect((await at.call('ben', 'PUT', DOC, { value: { title: 'Mine' } })).status).toBe(200)
  expect((await at.call('ben', 'PUT', DOC, { value: { status: 'done' } })).status).toBe(403)
  await at.call('backend', 'PUT', DOC, { type: 'doc', value: {} })
  expect((await at.call('ben', 'GET', `${DOC}?stored=true`)).json.value.due).toBe('May')
})

test('a push is for administrators, reports hidden values, and survives a restart', async () => {
  const store = memoryStore()
  const at = await startPeople({ store })
  const push = (who: string, schema: typeof issue | object, query = '') =>
    at.call(who, 'PUT', `schemas${query}`, { schemas: describeSchemas({ 'issue/': schema as typeof issue }) })
  expect((await push('ben', issue)).status).toBe(403)
  await push('backend', issue)
  await at.call('backend', 'PUT', DOC, { value: FULL })
  const changed = defineSchema({ ...issue.fields, title: lww<string>() })
  expect((await push('backend', changed, '?dryRun=true')).json.reports).toMatchObject([
    { examined: 1, hidden: [{ path: 'title', storedAs: 'text', documents: 1, example: 'issue/1' }] },
  ])
  expect((await push('backend', changed)).json.detail).toContain('would hide the text at "title" in "issue/1"')
  await at.sync.close()
  const again = await startPeople({ store })
  expect((await read(again)).value).toMatchObject(FULL)
  expect((await again.call('other:backend', 'GET', 'schemas')).json.schemas).toEqual([])
  const { components } = (await again.call('ben', 'GET', 'schemas/openapi.json')).json
  expect(components.schemas.Issue.properties.steps.items.properties.done).toEqual({ type: 'boolean' })
  await again.call('backend', 'DELETE', 'schemas?prefix=issue/')
  expect((await again.call('backend', 'PUT', DOC, { value: FULL })).json.detail).toContain('no registered schema')
})

test('a new document needs no migration, and an old one is not shown as empty', async () => {
  const [from, schema] = [defineSchema({ done: lww<boolean>() }), defineSchema({ status: lww<string>() })]
  defineMigration({ name: 'status', from, to: schema }, (root) => root.status.set('migrated'))
  const at = await startTeam()
  await at.call('backend', 'PUT', DOC, { type: 'doc', value: { done: { type: 'lww', value: true } } })
  const schemas = describeSchemas({ 'issue/': { schema } })
  expect((await at.call('backend', 'PUT', 'schemas', { schemas })).json.reports[0].unmigrated).toBe(1)
  expect((await read(at)).detail).toContain('lacks the migration "status"')
  await at.call('backend', 'PUT', 'docs/issue%2F2', { value: { status: 'new' } })
  const docs = ['issue/1', 'issue/2'].map((id) => at.client('anna').open(id, schema))
  await Promise.all(docs.map(({ loaded }) => loaded))
  expect(docs.map(({ root }) => root.status.value)).toEqual(['migrated', 'new'])
  expect((await read(at)).value).toEqual({ status: 'migrated' })
})

test('a server that has loaded the migrations runs them once, when anybody reads the document', async () => {
  const first = defineSchema({ done: lww<boolean>() })
  const second = defineSchema({ status: lww<string>() })
  const schema = defineSchema({ status: text() })
  defineMigration({ name: 'status', from: first, to: second }, (root, old) => {
    if (old.done.value === false) throw new Error('not yet')
    root.status.set('done')
  })
  defineMigration({ name: 'text', from: second, to: schema }, (root, old) => root.status.append(`${old.status.value}!`))
  const store = memoryStore()
  const before = await startPeople({ store })
  for (const [id, value] of [true, false].entries())
    await before.call('backend', 'PUT', `docs/issue%2F${id}`, { type: 'doc', value: { done: { type: 'lww', value } } })
  await before.call('backend', 'PUT', 'docs/issue%2F0/access/user:ben', { role: 'reader' })
  await before.sync.close()
  const at = await startPeople({ store, schemas: { 'issue/': schema } })
  const get = async (who: string, path: string) => (await at.call(who, 'GET', `docs/issue%2F${path}`)).json
  expect(await get('eve', '0')).toMatchObject({ status: 403 })
  expect((await get('backend', '0?stored=true')).value).toEqual({ done: true })
  const reads = await Promise.all([get('ben', '0'), get('ben', '0')])
  expect(reads.map(({ value }) => value)).toEqual([{ status: 'done!' }, { status: 'done!' }])
  expect((await get('backend', '0?stored=true')).value).toEqual({ done: true, status: 'done!' })
  expect(await get('backend', '1')).toMatchObject({
    status: 409,
    detail: 'the server could not migrate "issue/1": the migration "status" failed: Error: not yet',
    advice: expect.stringContaining('Correct the migration'),
  })
})

test('operations that name no version migrate the document first', async () => {
  const [from, schema] = [defineSchema({ done: lww<boolean>() }), defineSchema({ status: text() })]
  defineMigration({ name: 'status', from, to: schema }, (root) => root.status.append('done'))
  const at = await startPeople({ schemas: { 'issue/': schema } })
  const doc = at.client('backend').open('issue/1', from)
  await doc.loaded
  doc.change(({ done }) => done.set(true))
  await doc.saved()
  const ops = [{ path: ['status'], type: 'insert', index: 4, text: '!' }]
  expect((await at.call('backend', 'POST', `${DOC}/ops`, { type: 'doc', ops })).status).toBe(200)
  expect((await read(at)).value).toEqual({ status: 'done!' })
})

test('a server whose schema is older than the document refuses writes of migrated fields', async () => {
  const from = defineSchema({ title: lww<string>(), done: lww<boolean>() })
  const schema = defineSchema({ title: lww<string>(), status: lww<string>() })
  defineMigration({ name: 'status', from, to: schema }, (root, old) => root.status.set(`${old.done.value}`))
  const at = await startPeople({ schemas: { 'issue/': from } })
  const put = (value: object) => at.call('backend', 'PUT', DOC, { value })
  await put({ title: 'A', done: false })
  await at.client('backend').open('issue/1', schema).loaded
  expect((await put({ title: 'A', done: true })).json).toMatchObject({ status: 409 })
  expect((await put({ title: 'B', done: false })).json.value).toEqual({ title: 'B', done: false })
})

test('without a schema, refuses a write whose type differs from the stored one', async () => {
  const at = await startTeam()
  const apply = async (id: string, op: object) =>
    (await at.call('backend', 'POST', `docs/issue%2F${id}/ops`, { type: 'doc', ops: [{ path: ['title'], ...op }] }))
      .json
  await apply('1', { of: 'text', type: 'insert', index: 0, text: 'A' })
  expect(await apply('1', { of: 'lww', set: 'B' })).toMatchObject({ status: 400, code: 'OP_INVALID' })
  const put = await at.call('backend', 'PUT', 'docs/issue%2F1', {
    type: 'doc',
    value: { title: { type: 'lww', value: 'B' } },
  })
  expect(put.json).toMatchObject({ status: 400, code: 'OP_INVALID' })
  expect((await at.call('backend', 'GET', 'docs/issue%2F1')).json.value).toEqual({ title: 'A' })
})

test('reads, lists and searches show defaults, and a PUT does not store them', async () => {
  const at = await startIssues(withDefaults(issue, { status: 'open' }))
  const { json: sent } = await at.call('backend', 'PUT', DOC, { value: { title: 'Login' } })
  const query = new URLSearchParams({ prefix: 'issue/', fields: 'status,votes', where: '{"status":"open","votes":0}' })
  for (const route of ['lists?', 'search?q=login&']) {
    const { items } = (await at.call('backend', 'GET', route + query)).json
    expect(items).toMatchObject([{ id: 'issue/1', fields: { status: 'open', votes: 0 } }])
  }
  await at.call('backend', 'PUT', DOC, { value: { ...sent.value, status: 'done' } })
  const { json: merged } = await at.call('backend', 'PUT', DOC, { ...sent, value: { ...sent.value, votes: 1 } })
  expect([sent.value.status, merged.value.status]).toEqual(['open', 'done'])
})

test("the tenant's OpenAPI document has the routes for lists and search", async () => {
  const { json } = await (await startIssues()).call('ben', 'GET', 'schemas/openapi.json')
  const { parameters, responses } = json.paths['/v1/search'].get
  const required = parameters.flatMap((each: { name: string; required: boolean }) => (each.required ? each.name : []))
  expect(required).toEqual(['X-Tenant-ID', 'X-Node-ID', 'q'])
  expect(parameters).toContainEqual(
    expect.objectContaining({ name: 'limit', schema: expect.objectContaining({ type: 'integer' }) }),
  )
  expect(responses[200].content['application/json'].schema.required).toEqual(['items', 'total', 'isTotalExact'])
  expect(json.paths['/v1/lists'].get.operationId).toBe('listFields')
  expect(JSON.stringify(json)).not.toContain('_internal')
})

test('a search warns of fields and paths that the schema does not have', async () => {
  const at = await startIssues()
  const known = ['title', 'body', 'steps.text', 'steps.*', 'people.*.name', 'people.ann', 'outline.title', 'extra.a.b']
  const unknown = ['titel', 'title.text', 'steps.txt', 'people.*.nam', 'outline.name', 'constructor']
  const warningsOf = async (names: string[], prefix = 'issue/') =>
    (await at.call('ben', 'GET', `search?prefix=${prefix}&q=a&in=${names}`)).json.warnings
  expect(await warningsOf(known)).toBeUndefined()
  expect(await warningsOf([...known, ...unknown])).toEqual(unknown.map((name) => expect.stringContaining(`"${name}"`)))
  expect(await warningsOf(unknown, 'other/')).toBeUndefined()
})

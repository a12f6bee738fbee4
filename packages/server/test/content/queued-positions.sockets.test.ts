// Integration test: starts servers for many scenarios.
/** The HTTP client's queued positions keep their targets while others edit the same list or text. */
import { createHttpClient } from '@joinery/client/http'
import type { JsonValue } from '@joinery/core'
import type { Operation } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { startPeople } from '../live/people.ts'

async function start(field: JsonValue) {
  const { url, call, sync } = await startPeople()
  const line = { requestsLeft: 0, losesResponses: false, delayMs: 0 }
  const client = await createHttpClient({
    url,
    tenant: 'acme',
    nodeId: 'script',
    apiKey: 'backend',
    autoSend: false,
    host: { nowMs: Date.now, random: () => 0, setTimer: () => () => {} },
    async fetch(to, init) {
      if (init.method !== 'GET' && line.requestsLeft-- <= 0) throw new Error('offline')
      await expect.poll(Date.now).toBeGreaterThanOrEqual(Date.now() + line.delayMs)
      const response = await fetch(to, init as RequestInit)
      if (line.losesResponses) throw new Error('offline')
      return response
    },
  })
  onTestFinished(() => client.close())
  /** Sends some requests, and seals the next one. */
  const send = (requests: number) => {
    line.requestsLeft = requests
    return client.flush()
  }
  await client.put('d', 'doc', { f: field, g: { type: 'pncounter', value: 0 } })
  await send(1)
  return {
    client,
    line,
    send,
    /** Compacts the whole history, including held versions. */
    compact: () => sync.service.compact({ scope: {}, keepVersions: 0 }),
    push: (op: Operation) => client.pushOps('d', 'doc', [op]),
    other: async (...ops: Operation[]) =>
      expect((await call('backend', 'POST', 'docs/d/ops', { type: 'doc', ops })).status).toBe(200),
    stored: async () => (await call('backend', 'GET', 'docs/d')).json.value.f ?? [],
    refused: () => client.refused.list().map(({ problem }) => problem.code),
  }
}

const list = (...value: JsonValue[]) => ({ type: 'rga', value })
const cards = (...titles: string[]) => ({ ...list(...titles.map((title) => card(title))), types: { title: 'lww' } })
const card = (title: string, done = false) => ({ title, done })
const insert = (index: number, value: JsonValue) => ({ path: ['f'], of: 'rga', type: 'insert', index, values: [value] })
const type = (index: number, text: string) => ({ path: ['f'], of: 'text', type: 'insert', index, text })
const remove = (index: number, count = 1, of = 'rga') => ({ path: ['f'], of, type: 'delete', index, count })
const finish = (index: number) => ({ path: ['f', index, 'done'], of: 'lww', set: true })
const count = { path: ['g'], of: 'pncounter', type: 'increment' }

type Case = [name: string, field: JsonValue, own: [Operation, Operation], others: Operation[], JsonValue, string[]]

// biome-ignore format: a table
test.each<Case>([
  ['a shifted element', list('a', 'b'), [insert(2, 'c'), remove(1)], [insert(0, 'x')], ['x', 'a', 'c'], []],
  ['numbers', list(1, 2), [insert(2, 3), remove(1)], [remove(0), insert(1, 9)], expect.not.arrayContaining([2]), []],
  ['an element that is gone', list('a', 'b'), [insert(2, 'c'), remove(0)], [remove(0)], ['b', 'c'], []],
  ['a split range', list('a', 'b'), [insert(2, 'c'), remove(0, 2)], [insert(1, 'x')], ['x', 'c'], []],
  ['a split range in another field', list('a', 'b'), [count, remove(0, 2)], [insert(1, 'x')], ['x'], []],
  ['text', { type: 'text', value: '😀hi' }, [type(4, 'AC'), type(5, 'B')], [type(0, '😁')], '😁😀hiABC', []],
  ['a record behind an own one', cards('a'), [insert(0, card('b')), finish(0)], [], [card('b', true), card('a')], []],
  ['a shifted record', cards('a', 'b'), [finish(0), finish(1)], [insert(0, card('x'))],
    [card('x'), card('a', true), card('b', true)], []],
  ['a replaced record', cards('a', 'b'), [finish(0), remove(1)], [remove(1), insert(1, card('x'))],
    [card('a', true), card('x')], []],
  ['a refused predecessor', list('a', 'b'), [{ ...insert(0, 'c'), odd: 1 }, remove(1)], [], ['b'], ['OP_INVALID']],
  ['a refused deletion', cards('a', 'b'), [{ ...remove(0), odd: 1 }, finish(0)], [], [card('a'), card('b', true)], ['OP_INVALID']],
  ['an edit of a refused record', cards('a'), [{ ...insert(0, card('b')), odd: 1 }, finish(0)], [], [card('a')],
    ['OP_INVALID', 'CLIENT_UNRESOLVED']],
  ['equal elements', list('a', 'a'), [insert(2, 'c'), remove(1)], [remove(0)], ['c'], []],
])('%s', async (_, field, [first, second], others, expected, codes) => {
  const { push, send, other, stored, refused } = await start(field)
  await push(first)
  await send(0)
  await push(second)
  if (others.length > 0) await other(...others)
  await send(2)
  expect([await stored(), refused()]).toEqual([expected, codes])
})

test.each([0, 1])('writes win against the own PUT before them, with %i requests sent in between', async (sent) => {
  const { client, push, send, stored } = await start({ type: 'lww', value: 0 })
  await client.put('d', 'doc', { f: { type: 'lww', value: 1 } })
  await push({ path: ['f'], of: 'lww', set: 2 })
  await send(sent)
  await push({ path: ['f'], of: 'lww', set: 3 })
  expect(client.view('d')?.value).toMatchObject({ f: 3 })
  await send(3)
  expect(await stored()).toBe(3)
})

test('a read shows the edits of others beside the queued ones, and later positions count both', async () => {
  const { client, push, send, other, stored } = await start({ type: 'text', value: 'hello world' })
  await push(remove(0, 6, 'text'))
  await other(count, type(0, 'Urgent: '))
  await client.get('d')
  expect(client.view('d')?.value).toEqual({ f: 'Urgent: world', g: 1 })
  await push(type(13, '!'))
  await send(2)
  expect(await stored()).toBe('Urgent: world!')
})

test.each([1, 2])('after a read, index %i names what the view showed, however the server orders it', async (index) => {
  const { client, push, send, other, stored } = await start(list('a'))
  await push(insert(1, 'own'))
  await other(insert(1, 'theirs'))
  await client.get('d')
  const { f } = client.view('d')!.value as { f: string[] }
  expect(f).toHaveLength(3)
  await push(remove(index))
  await send(2)
  expect(await stored()).toEqual(f.toSpliced(index, 1))
})

test('a read between two saves of a record does not make the second one erase an edit', async () => {
  const { client, push, send, other, stored } = await start({ ...cards('one'), ...texts })
  await push(setCard(0, { title: 'zero one' }))
  await other(setCard(0, { title: 'one two' }))
  await client.get('d')
  const { f } = client.view('d')!.value as { f: [{ title: string }] }
  await push(setCard(0, { title: `Count ${f[0].title}` }))
  await send(2)
  expect(await stored()).toEqual([card('Count zero one two')])
})

// biome-ignore format: a table

const setCard = (step: JsonValue, values: JsonValue) => ({ path: ['f', step], of: 'record', type: 'set', values })
const texts = { types: { title: 'text' } }

test.each<[string, JsonValue, JsonValue, Operation]>([
  ['another field', { type: 'ormap', value: { k: card('one') }, ...texts }, 'k', setCard('k', { done: true })],
  ['another field, by index', { ...cards('one'), ...texts }, 0, setCard(0, { done: true })],
  ['a new record', { ...cards('one'), ...texts }, 0, { path: ['f'], of: 'rga', type: 'create', values: card('b') }],
])('a whole text is merged after a write of %s', async (_, field, step, first) => {
  const { push, send, other, stored } = await start(field)
  await other(setCard(step, { title: 'one two' }))
  await push(first)
  await send(0)
  await push(setCard(step, { title: 'zero one' }))
  await send(2)
  expect((await stored())[step as string].title).toBe('zero one two')
})

const patch = (step: JsonValue) => ({ type: 'patch', patch: [step] })
const patchField = (step: JsonValue) => ({ path: ['f'], of: 'ormap', ...patch(step) })
const ONE_CARD = { type: 'ormap', value: { k: card('one') }, ...texts }

test('the view of a map shows queued patches', async () => {
  const { client } = await start(list())
  await client.pushOps('map', 'ormap', [
    { type: 'merge', value: { l: [2] } },
    patch({ op: 'add', path: '/l/0', value: 1 }),
  ])
  expect(client.view('map')?.value).toEqual({ l: [1, 2] })
})

// biome-ignore format: a table
test.each<[string, JsonValue, Operation, Operation, JsonValue, string[]]>([
  ['a shifted patch is refused', { type: 'ormap', value: { l: ['a', 'b'] } }, patchField({ op: 'remove', path: '/l/1' }),
    patchField({ op: 'add', path: '/l/0', value: 'x' }), { l: ['x', 'a', 'b'] }, ['SINCE_COMPACTED']],
  ['a changed field is kept', ONE_CARD, setCard('k', { title: 'zero one' }), setCard('k', { title: 'one two' }),
    { k: card('one two') }, ['SINCE_COMPACTED']],
  ['an unchanged field is written', ONE_CARD, setCard('k', { done: true }), setCard('k', { title: 'one two' }),
    { k: card('one two', true) }, []],
])('after a compaction, %s', async (_, field, own, theirs, expected, codes) => {
  const { push, send, other, compact, stored, refused } = await start(field)
  await push(own)
  await other(theirs)
  await compact()
  await send(3)
  expect([await stored(), refused()]).toEqual([expected, codes])
})

test('after a compaction, a removal beside a whole value spares what others have added', async () => {
  const { push, send, other, compact, stored } = await start({ type: 'orset', value: ['a'] })
  await push({ path: ['h'], of: 'ormap', type: 'set', key: 'k', value: { n: 1 } })
  await push({ path: ['f'], of: 'orset', type: 'remove', elem: 'a' })
  await other({ path: ['f'], of: 'orset', type: 'add', elem: 'a' })
  await compact()
  expect((await send(3)).pending).toBe(0)
  expect(await stored()).toEqual(['a'])
})

test('a patch behind a write of another key is merged', async () => {
  const { push, send, other, stored } = await start({ type: 'ormap', value: {} })
  await push(patchField({ op: 'add', path: '/l', value: ['a', 'b'] }))
  await send(1)
  await push({ path: ['f'], of: 'ormap', type: 'set', key: 'n', value: 1 })
  await send(0)
  await push(patchField({ op: 'remove', path: '/l/1' }))
  await other(patchField({ op: 'add', path: '/l/0', value: 'x' }))
  await send(2)
  expect(await stored()).toEqual({ l: ['x', 'a'], n: 1 })
})

test.each<[string, Operation[], number, number]>([
  ['a written record', [setCard(0, { title: 'own' })], 0, 1],
  ['a shifted record', [setCard(2, { title: 'own' }), remove(0)], 1, 0],
  ['an inserted record', [insert(0, card('own'))], 0, 2],
  ['an appended record', [remove(0), { path: ['f'], of: 'rga', type: 'create', values: card('own') }], 2, 0],
])('a write to %s wins, and one to its neighbour keeps its time', async (_, earlier, own, neighbour) => {
  const { push, send, other, stored, line } = await start(cards('a', 'b', 'c'))
  const rename = (index: number, set: string) => ({ path: ['f', index, 'title'], of: 'lww', set })
  for (const op of [...earlier, rename(own, 'renamed'), rename(neighbour, 'earlier')]) await push(op)
  const pushedMs = Date.now()
  await expect.poll(Date.now).toBeGreaterThan(pushedMs + 1)
  await other(rename(1, 'later'))
  line.delayMs = 100
  await send(3)
  const value = await stored()
  expect([value[own].title, value[neighbour].title]).toEqual(['renamed', 'later'])
})

test('a patch behind own writes alone survives a compaction', async () => {
  const { push, send, compact, stored } = await start({ type: 'ormap', value: {} })
  await push(patchField({ op: 'add', path: '/l', value: ['a', 'b'] }))
  await send(0)
  await push(patchField({ op: 'remove', path: '/l/1' }))
  await send(1)
  await compact()
  await send(2)
  expect(await stored()).toEqual({ l: ['a'] })
})

test.each<[string, Operation, string[]]>([
  ['an insertion', insert(0, card('x')), []],
  ['an edit of another field', finish(0), []],
  ['an edit of its field', setCard(0, { title: 'theirs' }), ['SINCE_COMPACTED']],
])('after a compaction, a write by id meets %s', async (_, theirs, codes) => {
  const { client, push, send, other, compact, stored, refused } = await start({ ...cards('one'), ...texts })
  const { f } = (await client.getRecords('d')).value as { f: { $id: string }[] }
  await push(setCard(f[0]!.$id, { title: 'own' }))
  await other(theirs)
  await compact()
  await send(3)
  expect([(await stored()).at(-1).title, refused()]).toEqual([codes.length > 0 ? 'theirs' : 'own', codes])
})

test('after a compaction, a new record with the former value does not hide the edit of a field', async () => {
  const { push, send, other, compact, refused } = await start(cards('one'))
  await push(setCard(0, { done: false }))
  await other(finish(0))
  await other(insert(1, card('two')))
  await compact()
  await send(3)
  expect(refused()).toEqual(['SINCE_COMPACTED'])
})

test('after a compaction, a write by id adds a field beside an edited one', async () => {
  const { client, push, send, other, compact, stored } = await start(cards('one'))
  const { f } = (await client.getRecords('d')).value as { f: { $id: string }[] }
  await push(setCard(f[0]!.$id, { rank: 1 }))
  await other(finish(0))
  await compact()
  await send(3)
  expect(await stored()).toEqual([{ ...card('one', true), rank: 1 }])
})

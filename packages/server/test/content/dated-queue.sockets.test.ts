/** The HTTP client's queue outlasts the edits of others, and its writes count from when they were made. */
import { createHttpClient, memoryQueue } from '@joinery/client/http'
import { defineSchema, type JsonValue, json } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import type { DocumentType, Operation } from '@joinery/sync'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { startTeam } from '../live/team.ts'

const HOUR_MS = 3_600_000
const typed = (index: number, text: string) => ({ path: ['line'], of: 'text', type: 'insert', index, text })
const board = (status: string, line = '[]') => ({
  status: { type: 'lww', value: status },
  line: { type: 'text', value: line },
})
const setStatus = (set: string) => ({ path: ['status'], of: 'lww', set })

/** Each write takes a minute of simulated time. The queue sends only in `drain`. */
async function start({ skewMs = 0, records = new Map<string, string>() } = {}) {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const pass = (ms = 60_000) => void vi.setSystemTime(Date.now() + ms)
  const store = memoryStore()
  const server = await startTeam({ store, serviceLimits: { historyVersionsMin: 8, compactionMsMin: 1 } })
  const line = { losesResponses: false }
  const client = await createHttpClient({
    ...{ url: server.url, tenant: 'acme', nodeId: 'script', apiKey: 'backend', autoSend: false },
    queue: memoryQueue({ records, open: false }),
    host: { nowMs: () => Date.now() + skewMs, random: () => 0, setTimer: () => () => {} },
    limits: { readAttemptsMax: 1 },
    async fetch(to, init) {
      const response = await fetch(to, init as RequestInit)
      if (line.losesResponses) throw new Error('offline')
      return response
    },
  })
  onTestFinished(() => client.close())
  const write = async (method: string, path: string, body: object) => {
    expect((await server.call('backend', method, path, body)).status).toBeLessThan(300)
    pass()
  }
  const others = {
    put: (type: DocumentType, value: JsonValue) => write('PUT', 'docs/d', { type, value }),
    ops: (type: DocumentType, ...ops: Operation[]) => write('POST', 'docs/d/ops', { type, ops }),
    async type(keys: number) {
      await others.ops('doc', ...Array.from({ length: keys }, () => typed(0, '-')))
      await server.sync.service.compact({ scope: {}, keepVersions: 8 })
    },
  }
  const own = {
    put: (type: DocumentType, value: JsonValue) => client.put('d', type, value).then(() => pass()),
    ops: (type: DocumentType, ...ops: Operation[]) => client.pushOps('d', type, ops).then(() => pass()),
  }
  const drain = async () => {
    expect(await client.flush()).toMatchObject({ pending: 0, lastError: undefined })
    const { value } = (await server.call('backend', 'GET', 'docs/d')).json
    expect(client.view('d')?.value).toEqual(value)
    const refused = client.refused.list().map(({ problem }) => problem.code)
    return refused.length > 0 ? refused : value
  }
  const head = async () => (await store.head({ tenant: 'acme', id: 'd' }))!
  return { server, client, line, others, own, drain, pass, head }
}

describe('a queue holds its version', () => {
  test.each(['get', 'put', 'pushOps'])('after %s, without adding one', async (last) => {
    const { client, others, own, drain, head, pass } = await start()
    await (last === 'put' ? own : others).put('doc', board('new'))
    if (last === 'pushOps') await own.ops('doc', setStatus('seen'))
    await (last === 'get' ? client.get('d') : client.flush())
    expect((await head()).version).toBe(last === 'pushOps' ? 2 : 1)
    await own.ops('doc', typed(1, 'a'))
    pass(29 * 24 * HOUR_MS)
    await others.type(200)
    expect((await drain()).line).toBe(`${'-'.repeat(200)}[a]`)
  })

  test('although the response to a later read is lost', async () => {
    const { client, line, others, own, drain } = await start()
    await others.put('doc', board('new'))
    await client.get('d')
    await others.type(150)
    line.losesResponses = true
    await expect(client.get('d')).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })
    line.losesResponses = false
    await others.type(50)
    await own.ops('doc', typed(1, 'a'))
    expect((await drain()).line).toBe(`${'-'.repeat(200)}[a]`)
  })

  test('until it has read later ones', async () => {
    const { client, others, head } = await start()
    await others.put('doc', board('new'))
    await client.get('d')
    await others.type(150)
    await client.get('d')
    await client.get('d')
    await others.type(20)
    expect((await head()).compactedVersion).toBe(151)
  })
})

describe.each([
  ['a right clock', 0],
  ['a slow clock', -HOUR_MS],
  ['a fast clock', HOUR_MS],
])('with %s', (_, skewMs) => {
  describe.each(['after', 'without'])('%s a read', (reading) => {
    async function begin(type: DocumentType, value: JsonValue) {
      const scene = await start({ skewMs })
      await scene.others.put(type, value)
      if (reading === 'after') await scene.client.get('d')
      return scene
    }

    test('a put replaces older edits and keeps newer ones', async () => {
      const { others, own, drain } = await begin('doc', board('first'))
      await others.ops('doc', typed(0, 'older '))
      await own.put('doc', board('own', '[] own'))
      await others.ops('doc', setStatus('newer'), typed(0, 'newer '))
      expect(await drain()).toEqual({ status: 'newer', line: 'newer [] own' })
    })

    test.each<[DocumentType, JsonValue[]]>([
      ['lww', [1, 2, 3]],
      ['text', ['one', 'two', 'three']],
      ['rga', [['a'], ['a', 'b'], ['a', 'c']]],
      ['orset', [['a'], ['b'], ['c']]],
      ['pncounter', [1, 5, 7]],
      ['ormap', [{ a: 1 }, { b: 2 }, { c: 3 }]],
    ])('of two puts of a %s, the one made later wins', async (type, [first, older, newer]) => {
      const { others, own, drain } = await begin(type, first!)
      await own.put(type, older!)
      await own.put(type, older!)
      await others.put(type, newer!)
      expect(await drain()).toEqual(newer)
      await others.put(type, older!)
      await own.put(type, first!)
      expect(await drain()).toEqual(first)
    })

    test('each whole value of a request has its own date', async () => {
      const { others, own, drain } = await begin('ormap', { a: 0, b: 0 })
      await own.ops('ormap', { type: 'merge', value: { a: 'older' } })
      await others.ops('ormap', { type: 'merge', value: { a: 'theirs', b: 'theirs' } })
      await own.ops('ormap', { type: 'merge', value: { b: 'newer' } })
      expect(await drain()).toEqual({ a: 'theirs', b: 'newer' })
    })

    test('positions behind a put refer to its value', async () => {
      const { client, line, others, own, drain } = await begin('doc', board('first'))
      await own.ops('doc', setStatus('replaced'))
      await own.put('doc', board('own', '[] ()'))
      await own.ops('doc', typed(1, 'a'))
      await others.ops('doc', typed(0, 'newer '))
      line.losesResponses = true
      await client.flush()
      line.losesResponses = false
      await own.ops('doc', typed(5, 'b'))
      expect(await drain()).toEqual({ status: 'own', line: 'newer [a] (b)' })
    })
  })

  test('a put that would have created the document keeps what others have written since', async () => {
    const { others, own, drain } = await start({ skewMs })
    await own.put('doc', board('own'))
    await own.ops('doc', typed(1, 'a'))
    await others.ops('doc', setStatus('newer'))
    expect(await drain()).toEqual({ status: 'newer', line: '[a]' })
  })

  test("a write wins against a value that its author has read, also after the server's clock has gone back", async () => {
    const { client, others, own, drain, pass } = await start({ skewMs })
    await others.put('lww', 'future')
    await client.get('d')
    pass(-5 * HOUR_MS)
    await own.ops('lww', { set: 'set' })
    expect(await drain()).toBe('set')
    await own.put('lww', 'put')
    expect(await drain()).toBe('put')
  })
})

test('a set keeps an object that a device has created under its key since', async () => {
  const { server, client, others, own, drain } = await start()
  await others.put('doc', board('first'))
  await client.get('d')
  await own.ops('doc', { path: ['data'], of: 'ormap', type: 'set', key: 'k', value: { by: 'older' } })
  const doc = server.client('ann').open('d', defineSchema({ data: json() }))
  await doc.loaded
  doc.change(({ data }) => data.set(['k'], { by: 'newer' }))
  await doc.saved()
  expect((await drain()).data).toEqual({ k: { by: 'newer' } })
})

test('a put that has outlasted its hold is refused instead of erasing compacted edits', async () => {
  const { client, others, own, drain, pass } = await start()
  await others.put('doc', board('first'))
  await client.get('d')
  await own.put('doc', board('own'))
  pass(40 * 24 * HOUR_MS)
  await others.type(50)
  await client.flush()
  await client.get('d')
  expect(await drain()).toEqual(['SINCE_COMPACTED'])
})

test('a queue of an earlier release, whose entries have no date, drains', async () => {
  const since = { version: 0, storeId: '', incarnation: '' }
  const stored = {
    meta: { tenant: 'acme', nodeId: 'script', nextUid: 3, shift: 0, offsetMs: 0, lastMicros: 0 },
    'entry/0000000000000001': { kind: 'put', uid: 1, id: 'd', type: 'doc', value: board('own') },
    'entry/0000000000000002': { kind: 'ops', uid: 2, id: 'd', type: 'doc', ops: [typed(1, 'a')], micros: 1, since },
  }
  const records = new Map(Object.entries(stored).map(([key, value]) => [key, JSON.stringify(value)]))
  const { others, own, drain } = await start({ records })
  await others.put('doc', board('theirs'))
  await own.ops('doc', typed(2, 'b'))
  expect(await drain()).toEqual({ status: 'own', line: '[ab]' })
})

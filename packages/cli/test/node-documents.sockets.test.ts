/** The routes of the sync server on `joinery node start --http-documents`. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { startHere } from './start-here.ts'

const INCREMENT = { type: 'doc', ops: [{ path: ['n'], of: 'pncounter', type: 'increment', by: 1 }] }
const titled = (value: string) => ({ type: 'doc', value: { title: { type: 'lww', value } } })

async function starter() {
  const root = temporaryDirectory()
  const secret = join(root, 'secret')
  await joineryHere(['node', 'keygen', '--secret', secret])
  const storeOf = (name: string): string[] => ['--store', `sqlite:${join(root, name)}`]
  const start = async (name: string, ...flags: string[]) => {
    const addresses = ['--listen', 'tcp://127.0.0.1:0', '--http', '127.0.0.1:0']
    const host = startHere([
      'node',
      'start',
      '--name',
      name,
      '--secret',
      secret,
      ...storeOf(name),
      ...addresses,
      ...flags,
    ])
    const [url, address] = [await host.url(), await host.says(/(?<= )tcp:\/\/[\w.:]+/)]
    const send = async (route: string, body?: object, headers: Record<string, string> = {}) => {
      const [method = 'GET', path] = route.split(' ')
      const json = body && { body: JSON.stringify(body), headers: { ...headers, 'content-type': 'application/json' } }
      const response = await fetch(url + path, { method, headers, ...json })
      const text = await response.text()
      return { status: response.status, headers: response.headers, body: text === '' ? undefined : JSON.parse(text) }
    }
    return {
      stop: host.stop,
      url,
      address,
      send,
      run: (...args: string[]) => joineryHere(['node', ...args, ...storeOf(name)]),
    }
  }
  return { start, storeOf }
}

async function single() {
  return await (await starter()).start('a', '--http-documents')
}

test('documents are not served unless the operator asks for it', async () => {
  const { send } = await (await starter()).start('a')
  expect((await send('PUT /v1/docs/page', titled('x'))).status).toBe(404)
})

test('writes, reads, lists and deletes the documents that the commands use', async () => {
  const { send, run } = await single()
  expect(await send('PUT /v1/docs/eu%2Fpage', titled('Hello'))).toMatchObject({
    status: 201,
    body: { value: { title: 'Hello' } },
  })
  expect((await send('POST /v1/docs/eu%2Fpage/ops', INCREMENT)).body.snapshot).toEqual({ title: 'Hello', n: 1 })
  expect(JSON.parse((await run('get', 'eu/page')).stdout)).toEqual({ title: 'Hello', n: 1 })
  for (const id of ['b10', 'b9', 'a']) await send(`POST /v1/docs/${id}/ops`, INCREMENT)
  const first = (await send('GET /v1/docs?prefix=b&limit=1')).body
  const second = (await send(`GET /v1/docs?prefix=b&limit=1&cursor=${first.cursor}`)).body
  expect([first, second]).toMatchObject([{ documents: [{ id: 'b10' }] }, { documents: [{ id: 'b9' }] }])
  expect(second.cursor).toBeUndefined()
  expect((await send('DELETE /v1/docs/a')).status).toBe(200)
  expect(await send('GET /v1/docs/a')).toMatchObject({ status: 404, body: { code: 'NOT_FOUND' } })
  expect(Object.keys((await send('GET /openapi.json')).body.paths)).toContain('/v1/docs/{docID}/ops')
})

test('writes and reads rich text as Markdown', async () => {
  const { send } = await single()
  await send('POST /v1/docs/d/ops', {
    type: 'doc',
    ops: [{ path: ['body'], of: 'richtext', type: 'set', markdown: '# Title' }],
  })
  expect((await send('GET /v1/docs/d/richtext?path=body&format=html')).body.value).toContain('<h1>Title</h1>')
})

test('checks conditions and `since` against the current version', async () => {
  const { send } = await single()
  const created = await send('PUT /v1/docs/d', titled('one'), { 'if-none-match': '*' })
  const tag = created.headers.get('etag')!
  const based = { ...INCREMENT, since: created.body.version, storeId: created.body.storeId }
  expect((await send('GET /v1/docs/d', undefined, { 'if-none-match': tag })).status).toBe(304)
  expect((await send('POST /v1/docs/d/ops', based)).status).toBe(200)
  expect((await send('POST /v1/docs/d/ops', based)).body.code).toBe('SINCE_COMPACTED')
  for (const [route, body] of [['PUT /v1/docs/d', titled('two')], ['DELETE /v1/docs/d']] as const)
    expect((await send(route, body, { 'if-match': tag })).status).toBe(412)
  expect((await send('GET /v1/docs/d')).body.value).toEqual({ title: 'one', n: 1 })
})

test('a repeated operation takes effect once', async () => {
  const { send } = await single()
  const increment = () => send('POST /v1/docs/d/ops', INCREMENT, { 'idempotency-key': 'a:1' })
  const [first, second] = await Promise.all([increment(), increment()])
  expect([second.status, second.body]).toEqual([first.status, first.body])
  expect((await send('GET /v1/docs/d')).body.value).toEqual({ n: 1 })
})

test('refuses what a node cannot do, and changes nothing', async () => {
  const { send } = await single()
  const refused = [
    await send('PUT /v1/docs/d', { type: 'orset', value: [] }),
    await send('PUT /v1/docs/d', { type: 'doc', value: {} }),
    await send('POST /v1/docs/d/ops', { ...INCREMENT, branch: 'b' }),
    await send('POST /v1/docs/d/ops', {
      type: 'doc',
      ops: [...INCREMENT.ops, { path: ['t'], of: 'text', type: 'delete', index: 5, count: 1 }],
    }),
  ]
  expect(refused.map(({ body }) => body.code)).toEqual([
    'TYPE_MISMATCH',
    'VALUE_INVALID',
    'BODY_INVALID',
    'POSITION_INVALID',
  ])
  expect((await send('GET /v1/docs')).body).toEqual({ documents: [] })
})

test('a read-only key cannot write', async () => {
  const { start, storeOf } = await starter()
  const created = await joineryHere(['keys', 'create', '--tenant', 'ops', '--role', 'reader', ...storeOf('a')])
  const headers = { 'x-api-key': /jk_\S+/.exec(created.stdout)![0] }
  const { send } = await start('a', '--http-documents')
  const requests = [
    send('GET /v1/docs'),
    send('GET /v1/docs', undefined, headers),
    send('PUT /v1/docs/d', titled('x'), headers),
  ]
  expect((await Promise.all(requests)).map(({ status }) => status)).toEqual([401, 200, 403])
})

test('any node serves a placed document, with its tag, tokens and events', async () => {
  const { start } = await starter()
  const a = await start('a', '--http-documents')
  const b = await start('b', '--http-documents', '--join', a.address)
  await expect.poll(async () => (await b.send('GET /readyz')).body).toEqual({ status: 'ready' })
  await a.run('place', 'd', '--nodes', 'a')
  await expect.poll(async () => (await b.send('GET /v1/placement')).body.placement?.receiving).toBe(0)
  const written = await b.send('POST /v1/docs/d/ops', INCREMENT, { 'x-consistency-token': 'new' })
  const read = await a.send('GET /v1/docs/d', undefined, {
    'x-consistency-token': written.headers.get('x-consistency-token')!,
  })
  expect([read.body.value, read.headers.get('etag')]).toEqual([{ n: 1 }, written.headers.get('etag')])

  const events = (await fetch(`${b.url}/v1/docs/d/events`)).body!.pipeThrough(new TextDecoderStream())
  await a.send('POST /v1/docs/d/ops', INCREMENT)
  let text = ''
  for await (const chunk of events) {
    text += chunk
    if (chunk.includes('event: patch')) await a.send('DELETE /v1/docs/d')
  }
  expect(text).toMatch(/snapshot.*"n":1.*patch.*"value":2.*end.*"deleted"/s)

  await a.stop()
  expect(await b.send('GET /v1/docs')).toMatchObject({ status: 503, body: { code: 'PLACEMENT_NO_OWNER' } })
})

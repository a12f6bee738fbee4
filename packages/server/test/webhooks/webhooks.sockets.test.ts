/** Webhooks with a real receiver, which fails, is slow and restarts: every change arrives, in order per document. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import type { SyncServerOptions } from '../../src/index.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'
import { type Receiver, startReceiver } from './receiver.ts'

const OFTEN = { interval: 10 }
const webhookLimits = { redeliveryMsMin: 10, redeliveryMsMax: 50, deliveryMsMax: 500 }

const start = (options: SyncServerOptions = {}): Promise<PeopleServer> =>
  startPeople({ privateWebhooks: true, webhookLimits, ...options })

async function hook(at: PeopleServer, more: object = {}): Promise<Receiver & { readonly hookId: string }> {
  const receiver = await startReceiver()
  const { status, json } = await at.call('backend', 'POST', 'webhooks', { url: receiver.url, ...more })
  expect(status).toBe(201)
  return Object.assign(receiver, { secret: json.secret as string, hookId: json.id as string })
}

const put = async (at: PeopleServer, id: string, value = 1): Promise<void> => {
  expect(
    (await at.call('backend', 'PUT', `docs/${encodeURIComponent(id)}`, { type: 'lww', value })).status,
  ).toBeLessThan(300)
}

const shown = ({ accepted }: Receiver): string[] =>
  accepted.map(({ type, document, version }) => `${type} ${document} ${version}`)

/** The last version that came of each document. */
const latest = ({ accepted }: Receiver): Record<string, number> =>
  Object.fromEntries(accepted.map(({ document, version }) => [document, version]))

test('changes are told from the next one on, signed, and only those that the webhook is for', async () => {
  const at = await start()
  for (let i = 0; i < 5; i += 1) await put(at, 'plans/before', i)
  const receiver = await hook(at, { documents: 'plans/*' })
  await put(at, 'plans/a')
  await put(at, 'notes/b')
  await expect.poll(() => shown(receiver), OFTEN).toEqual(['document.created plans/a 1'])
  await put(at, 'plans/a', 2)
  await at.call('backend', 'PUT', 'docs/plans%2Fa/access/user:ben', { role: 'reader' })
  await at.call('backend', 'DELETE', 'docs/plans%2Fa')
  await put(at, 'plans/a')
  const expected = [
    'created plans/a 1',
    'updated plans/a 2',
    'access plans/a 3',
    'deleted plans/a 4',
    'created plans/a 5',
  ]
  await expect.poll(() => shown(receiver), OFTEN).toEqual(expected.map((event) => `document.${event}`))
  expect(receiver.forged).toEqual([])
  expect(receiver.tried).toHaveLength(5)
})

test('what fails is sent again until it is accepted, in order, and the list says why events wait', async () => {
  const at = await start()
  const receiver = await hook(at)
  let failures = 0
  receiver.answer = ({ document }, response) => {
    if (document === 'a' && failures < 3) response.statusCode = 500
    if (response.statusCode === 500) failures += 1
  }
  await put(at, 'a')
  await put(at, 'b')
  const listed = async () => (await at.call('backend', 'GET', 'webhooks')).json.webhooks
  await expect.poll(() => shown(receiver).sort(), OFTEN).toEqual(['document.created a 1', 'document.created b 1'])
  await expect.poll(listed, OFTEN).toEqual([expect.not.objectContaining({ failing: expect.anything() })])
  expect(new Set(receiver.tried.filter(({ document }) => document === 'a').map(({ id }) => id)).size).toBe(1)
  // A redirect counts as a failure, and is not followed.
  const elsewhere = await startReceiver()
  receiver.answer = (_, response) => void response.writeHead(302, { Location: elsewhere.url })
  await put(at, 'a', 2)
  await expect.poll(async () => (await listed())[0].failing?.reason, OFTEN).toContain('302')
  receiver.answer = () => {}
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 2, b: 1 })
  expect(elsewhere.tried).toEqual([])
})

test('a receiver that restarts, or is too slow, misses nothing', async () => {
  const at = await start()
  const receiver = await hook(at)
  await put(at, 'a')
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 1 })
  await receiver.stop()
  for (let i = 2; i <= 20; i += 1) await put(at, i % 2 === 0 ? 'a' : 'b', i)
  let isSlow = true
  // A slow request gets no response before the server gives up on it.
  receiver.answer = () => (isSlow ? new Promise(() => {}) : undefined)
  await receiver.start()
  await expect.poll(() => receiver.tried.length, OFTEN).toBeGreaterThan(3)
  isSlow = false
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 11, b: 9 })
  for (const document of ['a', 'b']) {
    const versions = receiver.accepted.filter((event) => event.document === document).map(({ version }) => version)
    expect(versions).toEqual(versions.toSorted((one, other) => one - other))
  }
})

test('after a restart of the server, events go on where they were, also if the history was compacted', async () => {
  const medium = memoryMedium()
  const store = memoryStore({ medium })
  const at = await start({ store })
  const receiver = await hook(at)
  await put(at, 'a')
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 1 })
  await receiver.stop()
  for (let i = 2; i <= 9; i += 1) await put(at, 'a', i)
  await at.sync.service.compact({ scope: {}, keepVersions: 0 })
  await at.sync.close()
  await store.close()
  await receiver.start()
  const again = await start({ store: memoryStore({ medium }) })
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 9 })
  expect(receiver.forged).toEqual([])
  expect((await again.call('backend', 'DELETE', `webhooks?id=${receiver.hookId}`)).json).toEqual({ webhooks: [] })
  await put(again, 'b')
  expect((await again.call('backend', 'GET', 'webhooks')).json).toEqual({ webhooks: [] })
  expect(latest(receiver)).toEqual({ a: 9 })
})

test('a document whose events are always refused holds up no other one, and the answer can be read', async () => {
  const at = await start()
  const receiver = await hook(at)
  const refused = async () => (await at.call('backend', 'GET', `webhooks/refused?id=${receiver.hookId}`)).json.refused
  let isMended = false
  receiver.answer = ({ document }, response) => {
    if (document !== 'a' || isMended) return
    response.statusCode = 422
    response.write('unknown\u001b[2J  plan')
  }
  await put(at, 'a')
  for (let i = 1; i <= 5; i += 1) await put(at, 'b', i)
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ b: 5 })
  const first = { document: 'a', type: 'document.created', version: 1, answer: 'unknown [2J plan' }
  const reason = 'the receiver answered with status 422'
  await expect.poll(refused, OFTEN).toEqual([expect.objectContaining({ ...first, reason, next: expect.any(String) })])
  isMended = true
  await put(at, 'a', 2)
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 2, b: 5 })
  await expect.poll(refused, OFTEN).toEqual([])
  expect(shown(receiver).filter((event) => event.includes(' a '))).toEqual([
    'document.created a 1',
    'document.updated a 2',
  ])
})

test('a receiver whose answers do not end has few connections', async () => {
  const at = await start()
  const receiver = await hook(at)
  let [open, openMax] = [0, 0]
  receiver.answer = (_, response) => {
    open += 1
    openMax = Math.max(openMax, open)
    response.on('close', () => {
      open -= 1
    })
    response.statusCode = 200
    response.write('more to come')
    return new Promise((resolve) => response.on('close', resolve))
  }
  const ids = Array.from({ length: 24 }, (_, i) => `d${i}`)
  for (const id of ids) await put(at, id)
  await expect.poll(() => new Set(receiver.tried.map(({ document }) => document)).size, OFTEN).toBe(ids.length)
  expect(openMax).toBeLessThanOrEqual(8)
})

test('a webhook that accepts nothing for too long is disabled, and a replay brings everything', async () => {
  const at = await start({ webhookLimits: { ...webhookLimits, webhookRefusedMsMax: 0 } })
  const receiver = await hook(at)
  const listed = async () => (await at.call('backend', 'GET', 'webhooks')).json.webhooks[0]
  const load = () => at.sync.service.webhooks?.load
  receiver.answer = (_, response) => {
    response.statusCode = 500
  }
  await put(at, 'a')
  await expect
    .poll(listed, OFTEN)
    .toMatchObject({ disabledAt: expect.any(String), failing: { reason: expect.stringContaining('500') } })
  expect(load()).toEqual({ waitingMs: 0, disabled: 1 })
  const tries = receiver.tried.length
  await put(at, 'a', 2)
  await put(at, 'b')
  receiver.answer = () => {}
  expect(receiver.tried).toHaveLength(tries)
  const replay = (query = '') => at.call('backend', 'POST', `webhooks/replay?id=${receiver.hookId}${query}`)
  expect(await replay()).toMatchObject({
    status: 200,
    json: { webhooks: [expect.not.objectContaining({ disabledAt: expect.anything() })] },
  })
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 2, b: 1 })
  await expect.poll(listed, OFTEN).not.toHaveProperty('disabledAt')
  expect(load()).toMatchObject({ disabled: 0 })
  // A receiver that has lost what it had accepted gets it again.
  receiver.accepted.length = 0
  await replay('&since=2000-01-01T00:00:00Z')
  await expect.poll(() => latest(receiver), OFTEN).toEqual({ a: 2, b: 1 })
  expect((await replay('&since=yesterday')).status).toBe(400)
})

test('an address that cannot be used is refused', async () => {
  const at = await start()
  const { url } = await startReceiver()
  for (const wrong of ['', 'hook', url.replace('http', 'ftp'), url.replace('//', '//anna:secret@')]) {
    const { status, json } = await at.call('backend', 'POST', 'webhooks', { url: wrong })
    expect({ status, code: json.code }, wrong).toEqual({ status: 400, code: 'WEBHOOK_URL' })
  }
})

test('a test event says what became of it', async () => {
  const at = await start()
  const receiver = await hook(at)
  const trial = async () => (await at.call('backend', 'POST', `webhooks/test?id=${receiver.hookId}`)).json
  expect(await trial()).toEqual({ delivered: true, status: 204 })
  expect(receiver.accepted).toMatchObject([{ type: 'webhook.test' }])
  expect(receiver.forged).toEqual([])
  await receiver.stop()
  expect(await trial()).toEqual({ delivered: false, reason: 'the receiver cannot be reached: ECONNREFUSED' })
})

test('without the flag, nothing is sent to this machine, and only owners manage webhooks', async () => {
  const at = await startPeople()
  const receiver = await startReceiver()
  const add = (url: string, who = 'backend') => at.call(who, 'POST', 'webhooks', { url })
  expect(await add(receiver.url)).toMatchObject({ status: 400, json: { code: 'WEBHOOK_URL' } })
  expect((await add(receiver.url, 'eve')).status).toBe(403)
  // A name is only known when it is resolved.
  const { json } = await add(receiver.url.replace('127.0.0.1', 'localhost'))
  const trial = await at.call('backend', 'POST', `webhooks/test?id=${json.id}`)
  expect(trial.json).toMatchObject({ delivered: false, reason: expect.stringContaining('private network') })
  await put(at, 'a')
  const failing = async () => (await at.call('backend', 'GET', 'webhooks')).json.webhooks[0].failing?.reason
  await expect.poll(failing, OFTEN).toContain('private network')
  expect(receiver.tried).toEqual([])
  expect((await at.call('backend', 'DELETE', `webhooks?id=none`)).json.code).toBe('WEBHOOK_UNKNOWN')
})

test('requests have a User-Agent, and Retry-After decides about the next attempt', async () => {
  const at = await start()
  const receiver = await hook(at)
  const agents = new Set<string | undefined>()
  const next = new Date(Date.now() + 600_000).toUTCString()
  receiver.answer = (_, response) => {
    agents.add(response.req.headers['user-agent'])
    response.writeHead(429, { 'Retry-After': next })
  }
  await put(at, 'a')
  const refused = async () => (await at.call('backend', 'GET', `webhooks/refused?id=${receiver.hookId}`)).json.refused
  await expect.poll(refused, OFTEN).toHaveLength(1)
  expect(Date.parse((await refused())[0].next)).toBeGreaterThanOrEqual(Date.parse(next))
  const trial = await at.call('backend', 'POST', `webhooks/test?id=${receiver.hookId}`)
  expect(trial.json).toEqual({ delivered: false, status: 429, reason: 'the receiver answered with status 429' })
  expect([...agents]).toEqual(['Joinery-Webhooks/1.0'])
})

test('an address with control characters is stored as it is called', async () => {
  const at = await start()
  const { url } = await startReceiver()
  const { json } = await at.call('backend', 'POST', 'webhooks', { url: `${url}\u001b[31m\nnext` })
  expect(json.url).toBe(`${url}%1B[31mnext`)
})

test('a server that keeps no history still has the last event of each document', async () => {
  const store = memoryStore()
  const at = await start({ store, serviceLimits: { historyVersionsMin: 0, compactionMsMin: 0 } })
  const receiver = await hook(at)
  receiver.answer = (_, response) => void response.writeHead(410)
  await put(at, 'first')
  await expect.poll(() => at.sync.service.webhooks?.load.disabled).toBe(1)
  for (const value of [1, 2]) await put(at, 'a', value)
  await expect.poll(async () => (await store.head({ tenant: 'acme', id: 'a' }))?.compactedVersion).toBeGreaterThan(0)
  receiver.answer = () => {}
  await at.call('backend', 'POST', `webhooks/replay?id=${receiver.hookId}`)
  await expect.poll(() => latest(receiver)).toEqual({ first: 1, a: 2 })
})

test('with webhookGone set to retry, a 410 response is retried and other documents continue', async () => {
  const at = await start({ webhookGone: 'retry' })
  const receiver = await hook(at)
  receiver.answer = (_, response) => {
    receiver.answer = () => {}
    response.writeHead(410)
  }
  for (const id of ['a', 'b']) await put(at, id)
  await expect.poll(() => latest(receiver)).toEqual({ a: 1, b: 1 })
})

test('a new event does not have the id of an earlier one after the files of the store were restored', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-webhooks-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const startIn = (name: string) => start({ store: `sqlite:${join(folder, name, 'store.sqlite')}` })
  const first = await startIn('original')
  const receiver = await hook(first)
  await first.sync.close()
  cpSync(join(folder, 'original'), join(folder, 'restored'), { recursive: true })
  for (const name of ['original', 'restored']) {
    const at = await startIn(name)
    await put(at, name)
    await expect.poll(() => latest(receiver), OFTEN).toHaveProperty(name)
    await at.sync.close()
  }
  expect(new Set(receiver.accepted.map(({ id }) => id)).size).toBe(2)
})

import { memoryStore } from '@joinery/storage/memory'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { closedAddress } from '../../../../scripts/vitest/closed-port.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { checkOptions } from '../../src/cloudflare/options.ts'
import { createSyncServer, type SyncServer, type SyncServerOptions } from '../../src/index.ts'

async function start(options: SyncServerOptions) {
  const sync = await createSyncServer({ store: 'memory:', logger: pino({ level: 'silent' }), ...options })
  onTestFinished(async () => void (await sync.close()))
  return sync
}

function recordedLog() {
  const lines: string[] = []
  return { lines, logger: pino({ level: 'warn' }, { write: (line: string) => void lines.push(line) }) }
}

const get = (sync: SyncServer, path: string) => sync.fetch(new Request(`http://localhost${path}`))

test('authenticate sees the method of a request', async () => {
  const sync = await start({ authenticate: ({ method }) => method === 'GET' && { tenant: 'acme', node: 'ann' } })
  const statusOf = async (method: string) =>
    (await sync.fetch(new Request('http://localhost/v1/docs/plan', { method }))).status
  expect([await statusOf('GET'), await statusOf('DELETE')]).toEqual([404, 401])
})

const tokens = { issuer: 'app', audience: 'app', secret: 'a secret of thirty-two bytes, ok' }

test.each<[object, string]>([
  [{ policies: () => false }, 'unknown option "policies"'],
  [Object.create({ authenticat: () => false }), 'unknown option "authenticat"'],
  [{ constructor: 1 }, 'unknown option "constructor"'],
  [{ policy: null }, 'option "policy" must be a function'],
  [{ authenticate: null }, 'option "authenticate" must be a function'],
  [{ privateWebhooks: 'false' }, 'option "privateWebhooks" must be true or false'],
  [{ allowOrigins: 'https://app.example' }, 'option "allowOrigins" must be an array'],
  [{ allowOrigins: ['null'] }, '"null" is not a valid origin'],
  [{ tokens: null }, 'option "tokens" must be an object'],
  [{ tokens: { ...tokens, tenantclaim: 'hd' } }, 'unknown option "tokens.tenantclaim"'],
  [{ tokens: { ...tokens, optional: 'false' } }, '"tokens.optional"'],
  [{ tokens: { ...tokens, roleClaim: false } }, 'option "tokens.roleClaim" must be a string'],
  [{ webrtc: { turnsecret: 'x' } }, 'unknown option "webrtc.turnsecret"'],
  [{ limits: { pageSize: 1 } }, 'unknown option "limits.pageSize"'],
  [{ limits: { bodyBytesMax: undefined } }, 'option "limits.bodyBytesMax" must be a number'],
  [{ fileLimits: { fileBytesMax: Number('1 MB') } }, 'option "fileLimits.fileBytesMax" must be a number'],
  [{ fileLimits: { fileBytesMax: -1 } }, 'option "fileLimits.fileBytesMax" must be a number'],
])('%o stops the start, on Node.js and on Cloudflare', async (options, message) => {
  await expect(createSyncServer(Object.assign(Object.create(options), { store: 'memory:' }))).rejects.toThrow(message)
  const plain = { ...Object.getPrototypeOf(options), ...options }
  expect(() => checkOptions(plain)).toThrow(message)
})

test('a misspelt tenant limit is refused, and changes nothing', async () => {
  const { tenantLimits } = await start({})
  const set = tenantLimits.set({ tenant: 'acme', settings: { docs: 1, bytes: 2 } as never })
  await expect(set).rejects.toThrow(/"docs".*documents, bytes/)
  expect(await tenantLimits.list()).toEqual([])
})

test('a server does not start while another one uses its store, which keeps running', async () => {
  const store = memoryStore()
  await (await start({ store })).close()
  const first = await start({ store })
  for (const again of [store, Promise.resolve(store)]) {
    await expect(start({ store: again })).rejects.toMatchObject({ code: 'STORE_LOCKED' })
  }
  expect((await get(first, '/readyz')).status).toBe(200)
})

test('a server is not ready once the application has closed its store', async () => {
  const store = memoryStore()
  const sync = await start({ store })
  expect((await get(sync, '/readyz')).status).toBe(200)
  vi.spyOn(store, 'value').mockReturnValueOnce(new Promise(() => {}))
  expect((await get(sync, '/readyz')).status, 'a slow store').toBe(200)
  await store.close()
  expect(await (await get(sync, '/readyz')).json()).toMatchObject({ status: 503, code: 'STORE_UNAVAILABLE' })
})

test.each([
  [{ store: {} }, 'store must be'],
  [{ traces: {} }, 'traces.endpoint must be'],
  [{ traces: { endpoint: 'not a URL' } }, 'traces.endpoint must be'],
])('the error for %j names the option', async (options, message) => {
  await expect(start(options as never)).rejects.toThrow(message)
})

test('the log says that authenticate timed out', async () => {
  const { lines, logger } = recordedLog()
  const sync = await start({ logger, authenticate: () => new Promise(() => {}), serviceLimits: { policyMsMax: 1 } })
  expect((await get(sync, '/v1/docs')).status).toBe(503)
  expect(lines.join()).toContain('authenticate timed out after 1 ms')
})

test('a server does not claim that files remain in a FileStore that it cannot see', async () => {
  const [store, { lines, logger }] = [memoryStore(), recordedLog()]
  for (const options of [{ files: memoryFiles() }, {}, { files: 'memory:' }, {}]) {
    await (await start({ store, logger, ...options })).close()
  }
  expect(lines.join()).not.toContain('files remain')
})

test.each([[null], [['a*']]])(
  'a webhook with the pattern %j, which could never deliver, is not stored',
  async (documents) => {
    const { webhooks } = (await start({ privateWebhooks: true })).service
    const caller = { tenant: 'acme', node: 'backend' }
    const added = webhooks?.add(caller, { url: `http://${closedAddress}`, documents } as never)
    await expect(added).rejects.toThrow('"documents" must be a string')
    expect(await webhooks?.list(caller)).toEqual([])
  },
)

test('concurrent requests cannot exceed the limit of webhooks', async () => {
  const { webhooks } = (await start({ privateWebhooks: true })).service
  const caller = { tenant: 'acme', node: 'backend' }
  await Promise.allSettled(Array.from({ length: 30 }, () => webhooks?.add(caller, { url: `http://${closedAddress}` })))
  expect(await webhooks?.list(caller)).toHaveLength(20)
})

import { memoryStore } from '@joinery/storage/memory'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { closedAddress } from '../../../../scripts/vitest/closed-port.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { createSyncServer, type SyncServer, type SyncServerOptions } from '../../src/index.ts'

async function start(options: SyncServerOptions) {
  const sync = await createSyncServer({ store: 'memory:', logger: pino({ level: 'silent' }), ...options })
  onTestFinished(async () => void (await sync.close()))
  return sync
}

function watchWarnings() {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  return () => warn.mock.calls.flat()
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

test('misspelt options and values of the wrong type are reported, and the server starts', async () => {
  const warnings = watchWarnings()
  await start({ authenticat: () => false, privateWebhooks: 'false', policy: undefined, allowOrigins: [] } as never)
  expect(warnings()).toEqual([
    'createSyncServer: unknown option "authenticat" is ignored',
    'createSyncServer: option "privateWebhooks" must be of type boolean, got string',
  ])
})

test('misspelt limits and limits that are not numbers are reported', async () => {
  const warnings = watchWarnings()
  await start({ limits: { pageSize: 1, pageSizeMax: 5 }, fileLimits: { fileBytesMax: Number('1 MB') } } as never)
  expect(warnings()).toEqual([
    'createSyncServer: unknown option "limits.pageSize" is ignored',
    'createSyncServer: option "fileLimits.fileBytesMax" must be of type number, got NaN',
  ])
})

test('a negative limit is reported', async () => {
  const warnings = watchWarnings()
  await start({ fileLimits: { fileBytesMax: -1 }, serviceLimits: { historyVersionsMin: 0 } })
  expect(warnings()).toEqual(['createSyncServer: option "fileLimits.fileBytesMax" must not be negative, got -1'])
})

test('a misspelt tenant limit is reported and not stored', async () => {
  const [warnings, { tenantLimits }] = [watchWarnings(), await start({})]
  await tenantLimits.set({ tenant: 'acme', settings: { docs: 1, bytes: 2 } as never })
  expect(await tenantLimits.list()).toEqual([{ tenant: 'acme', settings: { bytes: 2 } }])
  expect(warnings()).toEqual([expect.stringContaining('unknown tenant limit "docs"')])
})

test('the origin null is allowed with a warning', async () => {
  const { lines, logger } = recordedLog()
  await start({ logger, allowOrigins: ['https://app.example'] })
  expect(lines.join()).not.toContain('any website')
  const sync = await start({ logger, allowOrigins: ['null'] })
  expect(lines.join()).toContain('any website')
  const { headers } = await sync.fetch(new Request('http://localhost/healthz', { headers: { Origin: 'null' } }))
  expect(headers.get('access-control-allow-origin')).toBe('null')
})

test('a server warns if another one still uses its store', async () => {
  const [store, { lines, logger }] = [memoryStore(), recordedLog()]
  await (await start({ store, logger })).close()
  await start({ store, logger })
  expect(lines).toEqual([])
  await (await start({ store, logger })).close()
  await start({ store: Promise.resolve(store), logger })
  expect(lines).toEqual(Array(2).fill(expect.stringContaining('another server already uses this store')))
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

test('an unknown limit is reported, and the others apply', async () => {
  const [warnings, { tenantLimits }] = [watchWarnings(), await start({})]
  await tenantLimits.set({ tenant: 'acme', settings: { document: 1, bytes: 9 } as never })
  expect(warnings()).toEqual([expect.stringMatching(/"document".*documents, bytes/)])
  expect((await tenantLimits.show('acme')).limits.bytes).toBe(9)
})

test.each([
  [{ store: {} }, 'store must be'],
  [{ traces: {} }, 'traces.endpoint must be'],
  [{ traces: { endpoint: 'not a URL' } }, 'traces.endpoint must be'],
])('the error for %j names the option', async (options, message) => {
  await expect(start(options as never)).rejects.toThrow(message)
})

test('authenticate: null is reported, and admits nobody', async () => {
  const warnings = watchWarnings()
  const sync = await start({ authenticate: null, policy: null } as never)
  expect(warnings()).toEqual(['createSyncServer: option "authenticate" must be of type function, got null'])
  expect((await get(sync, '/v1/docs')).status).toBe(503)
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

import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createSyncServer, type SyncServerOptions } from '../../src/index.ts'

async function start(options: SyncServerOptions) {
  const sync = await createSyncServer({ store: 'memory:', logger: pino({ level: 'silent' }), ...options })
  onTestFinished(async () => void (await sync.close()))
  return sync
}

test('authenticate sees the method of a request', async () => {
  const sync = await start({ authenticate: ({ method }) => method === 'GET' && { tenant: 'acme', node: 'ann' } })
  const statusOf = async (method: string) =>
    (await sync.fetch(new Request('http://localhost/v1/docs/plan', { method }))).status
  expect([await statusOf('GET'), await statusOf('DELETE')]).toEqual([404, 401])
})

test('misspelt options and values of the wrong type are reported, and the server starts', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  await start({ authenticat: () => false, privateWebhooks: 'false', policy: undefined, allowOrigins: [] } as never)
  expect(warn.mock.calls.flat()).toEqual([
    'createSyncServer: unknown option "authenticat" is ignored',
    'createSyncServer: option "privateWebhooks" must be of type boolean, got string',
  ])
})

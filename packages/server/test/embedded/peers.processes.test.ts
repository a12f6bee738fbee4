import { createDatabase, freePort, startRefusing } from '@joinery/test-servers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { closedAddress } from '../../../../scripts/vitest/closed-port.ts'
import { createSyncServer } from '../../src/index.ts'

const secret = 's'.repeat(32)
const database = `postgres://${closedAddress}/app`
const caller = { tenant: 'acme', node: 'backend' }

test('embedded servers on one database connect, and forward writes to each other', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const start = async () => {
    const peers = { listen: `tcp://127.0.0.1:${await freePort()}`, secret }
    const sync = await createSyncServer({ store: postgres.url, peers })
    onTestFinished(async () => void (await sync.close()))
    return sync
  }
  const [a, b] = [await start(), await start()]
  await expect.poll(a.metrics).toMatch(/^joinery_servers_running 1$.*^joinery_servers_unreachable 0$/ms)
  let value = 0
  const writeAtBoth = async (): Promise<string> => {
    for (const { service } of [a, b]) await service.put(caller, 'plan', { type: 'lww', value: ++value })
    return (await a.metrics()) + (await b.metrics())
  }
  await expect.poll(writeAtBoth).toContain('joinery_forwards_total{door="http"}')
  await expect.poll(async () => (await a.service.get(caller, 'plan')).value).toBe(value)
})

test.each([
  ['memory:', 'tcp://127.0.0.1:0', secret, 'requires a PostgreSQL store'],
  [database, 'tcp://0.0.0.0:7946', secret, 'a host that other servers can reach'],
  [database, '127.0.0.1:7946', secret, 'must be tcp://HOST:PORT'],
  [database, 'tcp://127.0.0.1:0', 'short', '32'],
])('peers on %s at %s are checked before the store is opened', async (store, listen, secret, message) => {
  await expect(createSyncServer({ store, peers: { listen, secret } })).rejects.toThrow(message)
})

test('a failed start leaves no timer running', async () => {
  const [postgres, taken] = [await createDatabase(), await startRefusing()]
  onTestFinished(() => taken.close().then(() => postgres.remove()))
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  for (const options of [{ peers: { listen: `tcp://${taken.address}`, secret } }, { traces: { endpoint: 'x' } }]) {
    await expect(createSyncServer({ store: postgres.url, ...options })).rejects.toThrow()
    expect(vi.getTimerCount()).toBe(0)
  }
})

/** The console of an embedded server. Needs the built page. */
import { randomBytes } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { createSyncServer, type SyncServerOptions } from '../../src/index.ts'
import { openKeyRing } from '../../src/keys.ts'
import { type Host, hosts } from './hosts.ts'

async function start(options: SyncServerOptions, { path, start } = hosts[0] as Host) {
  const sync = await createSyncServer({ store: 'memory:', path, logger: pino({ level: 'silent' }), ...options })
  const app = await start(sync)
  onTestFinished(() => app.close())
  return (below: string, key = '') => fetch(`${app.url}${path}/console${below}`, { headers: { 'X-API-Key': key } })
}

test.each(hosts)('$name serves the console, whose data needs an API key', async (host) => {
  const store = memoryStore()
  const keys = await openKeyRing({ store, random: randomBytes, now: Date.now })
  const { key } = await keys.create({ tenant: '', name: 'ops', isOperator: true })
  const get = await start({ store, console: true, authenticate: () => ({ tenant: 'acme' }) }, host)
  const script = /src="\.(.+?)"/.exec(await (await get('')).text())?.[1]
  expect((await get(`${script}`)).headers.get('content-type')).toContain('javascript')
  expect((await get('/api/viewer')).status).toBe(401)
  expect(await (await get('/api/viewer', key)).json()).toMatchObject({ managesKeys: true })
  expect((await get('/api/load?steps=6', key)).status).toBe(200)
})

test.each([false, true])('without keys, nobody has access (insecure: %s)', async (insecure) => {
  const get = await start({ console: true, insecure })
  for (const path of ['/api/viewer', '/api/events']) expect((await get(path)).status).toBe(401)
})

test('there is no console by default', async () => {
  const get = await start({})
  for (const path of ['/', '/api/viewer']) expect((await get(path)).status).toBe(404)
})

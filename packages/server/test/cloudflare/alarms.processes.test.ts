// Release test: waits for alarms.
/** Work that no request triggers: webhook retries and clean-up. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { startTenants } from './tenants.ts'

const SET = { type: 'orset', value: ['milk'] }

/** Records the ids of events. While `status` is 0, requests get no response. */
async function startReceiver(status: number) {
  const receiver = { status, ids: [] as unknown[], url: '' }
  const server = createServer((request, response) => {
    receiver.ids.push(request.resume().headers['webhook-id'])
    if (receiver.status > 0) response.writeHead(receiver.status).end('busy')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return Object.assign(receiver, { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` })
}

test('a stopped server starts again to retry a webhook', async () => {
  const receiver = await startReceiver(500)
  const acme = { idleMs: 0, privateWebhooks: true, webhookLimits: { redeliveryMsMin: 3_000 } }
  const { call, logged } = await startTenants({ acme })
  await call('POST', 'acme/v1/webhooks', { url: receiver.url })
  await call('PUT', 'acme/v1/docs/a', SET)
  await expect.poll(() => receiver.ids.length).toBeGreaterThan(0)
  const stops = logged('the server stopped')
  await expect.poll(() => logged('the server stopped')).toBeGreaterThan(stops)
  const [id] = receiver.ids.splice(0)
  await expect.poll(() => receiver.ids).toContain(id)
})

test('a delivery that SIGKILL interrupted is repeated without any request', async () => {
  const receiver = await startReceiver(0)
  const { call, workerd } = await startTenants({ acme: { idleMs: 2_000, privateWebhooks: true } })
  await call('POST', 'acme/v1/webhooks', { url: receiver.url })
  await call('PUT', 'acme/v1/docs/a', SET)
  await expect.poll(() => receiver.ids.length).toBeGreaterThan(0)
  await workerd.kill()
  const [id] = receiver.ids.splice(0)
  await workerd.restart()
  await expect.poll(() => receiver.ids).toContain(id)
})

test('private receivers need an option', async () => {
  const { url } = await startReceiver(200)
  const { call } = await startTenants()
  expect(await (await call('POST', 'acme/v1/webhooks', { url })).json()).toMatchObject({ code: 'WEBHOOK_URL' })
})

test('an unused file is removed while nobody is connected', async () => {
  const acme = { idleMs: 0, logLevel: 'debug', fileLimits: { filesKeptMs: 1_000, filesSearchMs: 300 } }
  const { call, workerd } = await startTenants({ acme })
  const bytes = Buffer.from('unused')
  const path = `acme/v1/docs/a/files/${createHash('sha256').update(bytes).digest('hex')}`
  await call('PUT', 'acme/v1/docs/a', SET)
  expect((await call('PUT', path, bytes, { 'Content-Type': 'text/plain' })).status).toBe(200)
  await expect.poll(workerd.log).toMatch(/removed\W+1/)
  expect((await call('GET', path)).status).toBe(404)
})

test('polling and unauthenticated requests do not keep the server running', async () => {
  const { call, logged } = await startTenants({ acme: { idleMs: 2_000 } })
  await call('PUT', 'acme/v1/docs/a', SET)
  const poll = async (): Promise<number> => {
    for (const path of ['healthz', 'v1/identities/user:ann']) await call('GET', `acme/${path}`)
    await call('GET', 'acme/v1/docs', undefined, { 'X-API-Key': 'guess' })
    return logged('the server stopped')
  }
  // The first stop is that of the server which created the tenant.
  await expect.poll(poll, { interval: 300 }).toBeGreaterThan(1)
})

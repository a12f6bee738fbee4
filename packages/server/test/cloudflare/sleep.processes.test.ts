// Release test: waits for workerd to evict an object.
import { createClient } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import { startWorkerd } from '../../../test-servers/src/workerd.ts'
import { openSocket } from '../live/harness.ts'
import { ADMIN_KEY, startTenants } from './tenants.ts'

const CLIENTS = 50
const IDLE_MS = process.env.JOINERY_SOAK ? '60000' : '2000'
/** workerd evicts an object after 10 s, which only the next load reveals. */
const EVICTED_MS = 15_000
const schema = defineSchema({ title: lww<string>() })

async function start() {
  const entry = new URL('sleep-worker.ts', import.meta.url)
  const workerd = await startWorkerd({ entry, objects: { TENANTS: 'Tenant' }, bindings: { ADMIN_KEY, IDLE_MS } })
  onTestFinished(() => workerd.stop())
  const traffic = { sockets: 0, pongs: 0, lastFrameMs: 0 }
  function watchedSocket(url: string) {
    const socket = openSocket(url)
    traffic.sockets += 1
    socket.addEventListener('message', ({ data }) => {
      if (data === 'pong') traffic.pongs += 1
      else Object.assign(traffic, { pongs: 0, lastFrameMs: Date.now() })
    })
    return socket
  }
  function join(nodeId: string) {
    const url = `${workerd.url}/sync/acme`
    const client = createClient({ url, tenant: 'acme', nodeId, auth: ADMIN_KEY, openSocket: watchedSocket })
    onTestFinished(() => client.close())
    const doc = client.open('note', schema)
    doc.presence.set(nodeId)
    return { client, doc }
  }
  const isAsleep = () => traffic.pongs >= CLIENTS - 1 && Date.now() - traffic.lastFrameMs > EVICTED_MS
  return { workerd, traffic, join, isAsleep, loads: () => workerd.log().split('object loaded').length - 1 }
}

test('an object with 50 idle clients is evicted, and the next edit reaches them all', async ({ annotate }) => {
  const { workerd, traffic, join, isAsleep, loads } = await start()
  const writer = join('writer')
  await writer.doc.loaded
  writer.doc.change(({ title }) => title.set('before'))
  await writer.doc.saved()
  const others = Array.from({ length: CLIENTS - 1 }, (_, index) => join(`client-${index}`).doc)
  await until(() => others.every((doc) => doc.presence.others.size === CLIENTS - 1))
  const idleSinceMs = Date.now()
  await until(isAsleep, 'sleep', 120_000)

  const before = { ...traffic, loads: loads(), atMs: Date.now() }
  const seen = new Set<unknown>(['live'])
  for (const doc of others) {
    doc.onStatus(() => seen.add(doc.status.connection))
    doc.presence.subscribe(() => seen.add(doc.presence.others.size))
  }
  writer.doc.change(({ title }) => title.set('after'))
  await until(() => others.every((doc) => doc.toJSON().title === 'after'))
  await annotate(`parked after ${before.lastFrameMs - idleSinceMs} ms; edit took ${Date.now() - before.atMs} ms`)
  expect([loads(), traffic.sockets, ...seen]).toEqual([before.loads + 1, before.sockets, 'live', CLIENTS - 1])

  await until(isAsleep, 'sleep', 120_000)
  await writer.client.close()
  await until(() => others.every((doc) => doc.presence.others.size === CLIENTS - 2))
  expect([loads(), traffic.sockets]).toEqual([before.loads + 2, before.sockets])
  expect(workerd.log()).not.toMatch(/could not|uncaught/i)
}, 300_000)

test('retries with a wrong key, or for a missing file, do not keep the server running', async () => {
  const { call, client, logged } = await startTenants({ acme: { idleMs: 2_000 } })
  await call('PUT', 'acme/v1/docs/note', { type: 'lww', value: 1 })
  client('stranger', { auth: async () => 'wrong', limits: { connectRetryMsMax: 1_000 } })
  const stops = logged('the server stopped')
  const poll = async () => {
    const response = await call('GET', `acme/v1/docs/note/files/${'a'.repeat(64)}`)
    expect(await response.json()).toMatchObject({ code: 'FILE_UNKNOWN' })
    return logged('the server stopped')
  }
  await expect.poll(poll, { interval: 500, timeout: 60_000 }).toBeGreaterThan(stops + 1)
})

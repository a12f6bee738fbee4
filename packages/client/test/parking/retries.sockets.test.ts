// Integration test: starts servers for many scenarios.
import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { openFiles } from '../../src/files.ts'
import { collection } from '../../src/lists/collection.ts'
import { until } from '../live/support.ts'
import { Host, schema } from './host.ts'

async function start() {
  const host = new Host()
  host.options = { files: memoryFiles() }
  const ann = host.client('ann')
  const doc = ann.open('note', schema)
  await doc.ready
  doc.change(({ title }) => title.set('first'))
  await doc.saved()
  const call = async (method: string, path: string, body?: object) => {
    const headers = {
      'X-Tenant-ID': 'acme',
      'X-Node-ID': 'b',
      'X-API-Key': 'backend',
      'Content-Type': 'application/json',
    }
    const request = new Request(`${closedUrl}/v1/docs/note${path}`, { method, headers, body: JSON.stringify(body) })
    expect((await host.awake((server) => server.fetch(request))).ok).toBe(true)
  }
  const grant = (user: string, role: string) => call('PUT', `/access/user:${user}`, { role })
  const limit = (settings: object) => host.awake(({ tenantLimits }) => tenantLimits.set({ tenant: 'acme', settings }))
  await grant('ann', 'owner')
  return { host, ann, doc, call, grant, limit }
}

/** Waits for a period without activity that is longer than any retry interval. */
async function idle(host: Host): Promise<void> {
  await until(async () => {
    await host.pass(5)
    return Date.now() - host.sockets.lastActiveMs > 60_000
  })
}

async function expectSleep(host: Host): Promise<void> {
  await idle(host)
  await host.sleep()
  const { starts } = host
  await host.pass(70)
  expect(host.starts).toBe(starts)
}

it.each(['during', 'just before'])('a denied client gets a role that is granted %s sleep', async (when) => {
  const { host, grant } = await start()
  const doc = host.client('ben').open('note', schema)
  await until(() => doc.access.role === 'none')
  await (when === 'during' ? expectSleep(host) : idle(host))
  await grant('ben', 'reader')
  await until(() => host.tryToPark())
  await until(() => doc.toJSON().title === 'first')
})

it('sleeps with a refused edit, a revoked role, a deleted document, and a list of it', async () => {
  const { host, grant, call } = await start()
  await grant('ben', 'writer')
  const ben = host.client('ben')
  const doc = ben.open('note', schema)
  collection(ben, '', { schema, fields: ['title'] }).find()
  await until(() => doc.toJSON().title === 'first')
  host.wires[1]!.up.isHeld = true
  doc.change(({ title }) => title.set('refused'))
  await grant('ben', 'reader')
  host.wires[1]!.up.release()
  await until(() => doc.status.refused === 1)
  await expectSleep(host)
  await call('DELETE', '/access/user:ben')
  await expectSleep(host)
  await call('DELETE', '')
  await expectSleep(host)
})

it('sleeps while an edit waits for quota, and stores it when the quota is raised', async () => {
  const { host, ann, limit } = await start()
  await limit({ documents: 1 })
  const doc = ann.open('second', schema)
  await doc.ready
  doc.change(({ title }) => title.set('waiting'))
  await until(() => doc.status.lastError?.code === 'CLIENT_QUOTA_EXCEEDED')
  await expectSleep(host)
  await limit({ documents: 2 })
  await doc.saved()
})

it('does not sleep while an edit waits for a rate limit', async () => {
  const { host, doc, limit } = await start()
  await limit({ operationsPerSecond: 1 })
  await until(() => {
    for (let edit = 0; edit < 200; edit += 1) doc.change(({ title }) => title.set(`${edit}`))
    return doc.status.lastError?.code === 'CLIENT_QUOTA_EXCEEDED'
  })
  await host.pass(1)
  expect(await host.tryToPark()).toBe(false)
})

it('leaves clients parked while another retries a wrong credential', async () => {
  const { host } = await start()
  await host.sleep()
  const state = () => [host.sockets.lastActiveMs, host.wires[0]!.frames.length]
  const before = state()
  host.revoked.add('ben')
  host.client('ben', { auth: async () => 'ben' })
  await until(() => host.pass(5).then(() => host.wires.length > 4))
  expect(state()).toEqual(before)
})

it('sleeps while a client waits for a file, which arrives after its upload', async () => {
  const { host, ann, doc, grant } = await start()
  await grant('ben', 'reader')
  const file = { hash: createHash('sha256').update('late').digest('hex'), size: 4, name: '', type: '' }
  let content: Blob | undefined
  void openFiles(host.client('ben'))
    .read('note', file)
    .then((blob) => {
      content = blob
    })
  await until(async () => {
    await host.sleep()
    const { starts } = host
    await host.pass(70)
    return host.starts === starts
  })
  await openFiles(ann).add(doc, new Blob(['late']))
  await until(() => host.pass(1).then(() => content?.size === 4))
})

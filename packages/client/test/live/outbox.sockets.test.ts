/** Edits are sent although nobody opens their documents, and so without their schema. */
import { defineSchema, defineSeed, orSet } from '@joinery/core'
import { systemHost } from '@joinery/http-client/common'
import { openFileStore } from '@joinery/storage/files'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { partsOf } from '../../src/client/parts.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { openFiles } from '../../src/files.ts'
import type { Client } from '../../src/index.ts'
import { recordName } from '../../src/local/records.ts'
import { outboxOf } from '../../src/outbox/outbox.ts'
import * as encrypted from '../encrypted/support.ts'
import { append, keep, overriding, schema, startWorld, storedBody } from '../offline/world.ts'
import { newOrigin } from './origin.ts'
import { until } from './support.ts'

async function start() {
  const world = await startWorld({ files: await openFileStore({ kind: 'memory' }) })
  const medium = memoryMedium()
  const restart = (more = {}) => world.start({ storage: memoryStore({ medium }), ...more })
  async function run(edit: (device: Client) => Promise<unknown>, more = {}) {
    const device = restart(more)
    await edit(device)
    await device.close()
  }
  const offline = (edit: (device: Client) => Promise<unknown>) => run(edit, { url: closedUrl })
  const body = async (id: string) => (await world.call('GET', id)).json.value?.body
  return { ...world, medium, restart, run, offline, body }
}

test('edits of new, known and concurrently created documents are counted and sent after a restart', async () => {
  const world = await start()
  await world.share('known', 'a')
  await world.run((ann) => append(ann, 'known', 'b'))
  const ids = ['new', 'known', 'both']
  await world.offline((ann) => Promise.all(ids.map((id) => append(ann, id, '!', 'durable'))))
  await world.share('both', '!')
  world.line.cut()
  const ann = world.restart({ limits: { sendingDocumentsMax: 2 } })
  await until(() => ann.status.pending === 3)
  world.line.restore()
  await until(() => ann.status.pending === 0)
  expect([await Promise.all(ids.map(world.body)), await ann.unsent()]).toEqual([['!', 'ab!', '!!'], []])
  await world.disconnect(ann)
  expect(await Promise.all(ids.map((id) => storedBody(ann, id)))).toEqual(['!', 'ab!', '!!'])
})

test('the status says when the stored edits have been counted', async () => {
  const world = await start()
  await world.offline((ann) => Promise.all(['a', 'b'].map((id) => append(ann, id, '!', 'durable'))))
  const ann = world.restart({ url: closedUrl })
  const statuses = [ann.status]
  ann.onStatus(() => statuses.push(ann.status))
  await until(() => statuses.some(({ counted }) => counted))
  expect(statuses[0]).toMatchObject({ counted: false, pending: 0 })
  expect(statuses.find(({ counted }) => counted)).toMatchObject({ pending: 2 })
})

test('edits are counted and sent once a storage that was unavailable opens', async () => {
  const world = await start()
  await world.offline((ann) => append(ann, 'a', '!', 'durable'))
  let isAvailable = false
  const storage = { open: async () => (isAvailable ? memoryStore({ medium: world.medium }) : undefined) }
  const ann = world.start({ storage, limits: { storageRetryMsMax: 20 } })
  await until(() => ann.status.online)
  expect(ann.status).toMatchObject({ counted: false, storage: { durable: false } })
  isAvailable = true
  await expect.poll(() => world.body('a')).toBe('!')
  await expect.poll(() => ann.status).toMatchObject({ counted: true, pending: 0 })
})

test('a document that cannot be read is not counted as saved, and is sent once it can', async () => {
  const world = await start()
  await world.offline((ann) => append(ann, 'a', '!', 'durable'))
  const store = memoryStore({ medium: world.medium })
  let isReadable = false
  const log: Store['log'] = (...args) => (isReadable ? store.log(...args) : Promise.reject(new Error('unreadable')))
  const ann = world.start({ storage: overriding(store, { log }), limits: { connectRetryMsMax: 20 } })
  await outboxOf(partsOf(ann)).loaded
  expect(ann.status).toMatchObject({ counted: false, pending: 0 })
  isReadable = true
  await expect.poll(() => world.body('a')).toBe('!')
  await expect.poll(() => ann.status).toMatchObject({ counted: true, pending: 0 })
})

test('tabs share the sending of many documents', async () => {
  const world = await start()
  const origin = newOrigin()
  onTestFinished(() => origin.close())
  const ids = Array.from({ length: 30 }, (_, i) => `doc${i}`)
  const offline = origin.openTab({ auth: 'ann' })
  for (const id of ids) await append(offline, id, '!', 'durable')
  await offline.close()
  world.line.cut()
  let deliveries = 0
  const limits = { sendingDocumentsMax: 1, connectRetryMsMax: 20 }
  const tabs = [0, 1, 2].map((i) => {
    const host = { ...systemHost, random: () => i / 3 }
    const tab = origin.openTab({ url: world.line.url, auth: 'ann', limits, host })
    partsOf(tab).attach({
      wrapReplica: (options, open) => {
        deliveries += 1
        return open(options)
      },
    })
    return tab
  })
  await until(() => tabs.every(({ status }) => status.pending === ids.length))
  world.line.restore()
  await until(() => tabs.every(({ status }) => status.pending === 0))
  expect(await Promise.all(ids.map(world.body))).toEqual(ids.map(() => '!'))
  expect(deliveries).toBeLessThan(1.5 * ids.length)
})

test('a seed is sent once, and edits of another seed wait for the application', async () => {
  const world = await start()
  const [seed, other] = ['seed', 'other'].map((text) => defineSeed(schema, ({ body }) => body.append(text)))
  async function edit(device: Client, id: string, used = seed!) {
    const doc = device.open(id, schema, { seed: used })
    await doc.ready
    doc.change(({ body }) => body.append('!'))
    return doc
  }
  const ids = ['differs', 'new', 'same']
  await world.offline((ann) => Promise.all(ids.map((id) => edit(ann, id))))
  for (const id of ['differs', 'same']) {
    await (await edit(world.writer, id, id === 'same' ? seed : other)).saved()
    await world.call('PUT', `${id}/access/user:ann`, { role: 'writer' })
  }
  const ann = world.restart({ limits: { sendingDocumentsMax: 1 } })
  await expect.poll(() => Promise.all(ids.map(world.body))).toEqual(['other!', 'seed!', 'seed!!'])
  await expect.poll(() => ann.status).toMatchObject({ pending: 1, refused: 0 })
  await ann.open('differs', schema, { seed: seed! }).close()
  await expect.poll(() => ann.unsent()).toEqual([])
})

test('refused edits are counted, and keep their patches', async () => {
  const world = await start()
  const ids = ['revoked', 'replaced']
  for (const id of ids) await world.share(id)
  await world.run((ann) => Promise.all(ids.map((id) => append(ann, id, '.'))))
  await world.offline((ann) => Promise.all(ids.map((id) => append(ann, id, '!', 'durable'))))
  await world.call('PUT', 'revoked/access/user:ann', { role: 'reader' })
  await world.call('DELETE', 'replaced')
  await world.call('PUT', 'replaced', { type: 'doc', value: {} })
  await world.call('PUT', 'replaced/access/user:ann', { role: 'writer' })
  const ann = world.restart()
  await expect.poll(() => ann.status).toMatchObject({ pending: 0, refused: 2 })
  for (const id of ids) {
    const doc = ann.open(id, schema)
    await expect.poll(() => doc.refused.list).toMatchObject([{ patches: [{ value: '!' }] }])
    await doc.refused.discard()
    await doc.close()
  }
  expect(ann.status).toMatchObject({ pending: 0, refused: 0 })
})

test('a document gets its type, or waits if an earlier release has not recorded it', async () => {
  const world = await start()
  await world.offline(async (ann) => {
    for (const id of ['earlier', 'set']) {
      const doc = ann.open(id, defineSchema({ value: orSet<string>() }), { type: 'orset' })
      await doc.ready
      doc.change(({ value }) => value.add('red'))
    }
    await append(ann, 'text', '!', 'durable')
  })
  const storage = memoryStore({ medium: world.medium })
  for (const name of ['earlier', 'text'].map((id) => recordName('acme', id))) {
    await storage.setValue(name, JSON.stringify({ ...JSON.parse((await storage.value(name))!), type: undefined }))
  }
  const ann = world.start({ storage, limits: { sendingDocumentsMax: 1 } })
  await expect.poll(() => ann.unsent()).toEqual(['earlier'])
  expect((await world.call('GET', 'set')).json).toMatchObject({ type: 'orset', value: ['red'] })
})

test('a start does not read the logs that an earlier one found to be sent', async () => {
  const world = await start()
  await world.run((ann) => Promise.all(['n1', 'n2'].map((id) => append(ann, id, '.'))))
  await world.offline((ann) => append(ann, 'n3', '!', 'durable'))
  await world.offline(async (ann) => {
    await until(() => ann.status.pending === 1)
    await append(ann, 'n2', '!', 'durable')
  })
  const store = memoryStore({ medium: world.medium })
  const log = vi.fn(store.log.bind(store))
  const ann = world.start({ url: closedUrl, storage: overriding(store, { log }) })
  await until(() => ann.status.pending === 2)
  expect(log.mock.calls.filter(([{ id }]) => id.endsWith('n1'))).toEqual([])
})

test("one user's edits are neither sent nor counted for the next", async () => {
  const world = await start()
  await world.run((ann) => append(ann, 'n1', '.'))
  await world.offline((ann) => append(ann, 'n2', '!', 'durable'))
  const ben = world.restart({ auth: 'ben' })
  await append(ben, 'n3', '.')
  expect([ben.status.pending, await world.body('n2')]).toEqual([0, undefined])
  await ben.close()
  world.restart()
  await expect.poll(() => world.body('n2')).toBe('!')
})

test('a tab sends what another has left', async () => {
  const world = await start()
  const origin = newOrigin(world.line.url)
  onTestFinished(() => origin.close())
  await append(origin.openTab({ auth: 'ann' }), 'n1', '.')
  const leaving = origin.openTab({ url: closedUrl })
  const doc = leaving.open('n1', schema)
  await doc.ready
  doc.change(({ body }) => body.append('!'))
  await leaving.close()
  await expect.poll(() => world.body('n1')).toBe('.!')
})

test('encrypted edits are sent', async () => {
  const { ann, anns, bens } = await encrypted.startShared()
  await ann.disconnect()
  anns.change(({ body }) => body.append(' two'))
  await ann.restart()
  await ann.connect()
  await encrypted.expectBody(bens, 'one two')
  await encrypted.write(await ann.open(), ' three')
  await encrypted.expectBody(bens, 'one two three')
})

test('a file follows its closed document, and is counted until then', async () => {
  const world = await start()
  const storage = { ...memoryFileStorage(), close() {} }
  await world.offline(async (ann) => {
    await append(ann, 'n1', '!', 'durable')
    await openFiles(ann, { storage }).add('n1', new Blob(['picture']))
    expect(ann.status.uploads).toBe(1)
  })
  const ann = world.restart()
  await openFiles(ann, { storage }).saved()
  expect([ann.status.uploads, await world.body('n1')]).toEqual([0, '!'])
})

test('a refresh sends and updates a pin that was edited offline', async () => {
  const world = await start()
  await world.share('n1', '.')
  await world.run((ann) => keep(ann).refresh())
  await world.offline((ann) => append(ann, 'n1', '!', 'durable'))
  await append(world.writer, 'n1', '!')
  const ann = world.restart()
  await keep(ann, { pinned: ['n1'] }).refresh()
  await world.disconnect(ann)
  expect([await world.body('n1'), await storedBody(ann, 'n1')]).toEqual(['.!!', '.!!'])
})

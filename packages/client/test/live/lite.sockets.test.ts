/** The centre of the client by itself, and with one feature at a time. */

import { defineMigration, defineSchema, defineSeed, lww, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { handleOf } from '../../src/binding/handles.ts'
import type { Client } from '../../src/index.ts'
import * as lite from '../../src/lite.ts'
import { openSocket } from '../../src/node.ts'
import { client, clients, until } from './support.ts'

const schema = defineSchema({ body: text(), locked: lww<string>() })
const disconnected = {
  openSocket() {
    throw new Error('no network')
  },
}

let url: string

beforeEach(async () => {
  const { server } = await startServer({
    policy: (request) => request.action !== 'write' || !request.fields.includes('locked') || 'this field is locked',
  })
  url = server.url
})

function small(features: lite.Feature[] = [], options: Partial<lite.LiteClientOptions> = {}): Client {
  const made = lite.createClient({ url, tenant: 'acme', nodeId: 'small', openSocket, features, ...options })
  clients.push(made)
  return made
}

async function typed(device: Client, words: string, id = 'doc') {
  const doc = device.open(id, schema)
  await doc.ready
  doc.change(({ body }) => body.insert(body.length, words))
  return doc
}

async function onServer(): Promise<string> {
  const doc = client(url, `reader-${clients.length}`).open('doc', schema)
  await doc.loaded
  return doc.root.body.toString()
}

it('keeps an offline edit over a restart, and merges it with a document that another device has created', async () => {
  const medium = memoryMedium()
  const first = small([], { ...disconnected, storage: memoryStore({ medium }) })
  await typed(first, 'a')
  await first.close()
  const other = await typed(client(url, 'full'), 'b')
  await other.saved()
  const doc = small([], { storage: memoryStore({ medium }) }).open('doc', schema)
  await doc.saved()
  await until(() => other.root.body.length === 2 && doc.root.body.length === 2)
  expect(doc.toJSON()).toEqual(other.toJSON())
})

async function refused(features: lite.Feature[]) {
  const doc = await typed(small(features), 'kept')
  await doc.saved()
  doc.change(({ locked }) => locked.set('no'))
  doc.change(({ body }) => body.insert(4, ' later'))
  await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  return doc
}

it('keeps refused edits with their reason, and names the feature that discards them', async () => {
  const doc = await refused([])
  for (const which of [undefined, 'all']) await expect(doc.refused.discard(which)).rejects.toThrow('`recovery`')
  expect(doc.refused.list).toMatchObject([
    { code: 'permission_denied', message: expect.stringContaining('locked'), patches: [{ path: ['locked'] }] },
    { code: 'behind' },
  ])
})

it.each([
  { features: [], isKept: true },
  { features: [lite.outbox], isKept: false },
])(
  'keeps a released document with unsent edits open, or warns, without `outbox` ($isKept)',
  async ({ features, isKept }) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    const device = small(features, { ...disconnected, storage: memoryStore() })
    const edited = handleOf(device, 'doc', schema, {})
    await (await typed(device, 'a')).close()
    const unedited = handleOf(device, 'other', schema, {})
    await until(() => unedited.isClosed)
    expect([edited.isClosed, device.status.pending]).toEqual([!isKept, 1])
    await (await typed(device, 'a', 'closed')).close()
    expect(warn.mock.calls.join().includes('`outbox`')).toBe(isKept)
  },
)

it('discards one refused edit with `recovery`', async () => {
  const doc = await refused([lite.recovery])
  await doc.refused.discard()
  await doc.saved()
  expect(await onServer()).toBe('kept later')
})

const uses: Record<string, (device: Client) => Promise<void>> = {
  async presence(device) {
    const other = client(url, 'full').open('doc', schema)
    device.open('doc', schema).presence.set('here')
    await expect.poll(() => [...other.presence.others.values()]).toMatchObject([{ state: 'here' }])
  },
  async undo(device) {
    const { undo } = device.open('doc', schema)
    const doc = await typed(device, 'a')
    undo.undo()
    expect(doc.root.body.toString()).toBe('')
  },
  async selectors(device) {
    const seen: unknown[] = []
    device.open('doc', schema).select(['body'], (value) => seen.push(value))
    await typed(device, 'a')
    expect(seen.at(-1)).toBe('a')
  },
  async seeds(device) {
    device.open('doc', schema, { seed: defineSeed(schema, ({ body }) => body.insert(0, 'Hello')) })
    await (await typed(device, '!')).saved()
    expect(await onServer()).toBe('Hello!')
  },
  async migrations(device) {
    const to = defineSchema({ ...schema.fields, title: lww<string>() })
    const migration = defineMigration({ name: 'title', from: schema, to }, ({ title }) => title.set('Untitled'))
    await (await typed(client(url, `full-${clients.length}`), 'a')).saved()
    const doc = device.open('doc', to, { migrations: [migration] })
    await doc.loaded
    expect(doc.toJSON().title).toBe('Untitled')
  },
  async history(device) {
    const doc = await typed(device, 'a')
    await doc.saved()
    expect((await doc.history()).entries[0]).toMatchObject({ node: 'small' })
  },
  async outbox(device) {
    await device.unsent()
    await (await typed(device, 'a')).close()
    await until(() => device.status.pending === 0)
    expect(await onServer()).toBe('a')
  },
  async removal(device) {
    await device.forget('doc')
    const doc = await typed(device, 'a')
    await doc.saved()
    await device.delete('doc')
    await until(() => doc.status.connection === 'refused')
  },
}

const { presence, undo, selectors, seeds, migrations, history, outbox, removal } = lite
const features = [presence, undo, selectors, seeds, migrations, history, outbox, removal]

it.each(features)('needs $feature, and no other feature, for its calls', async (feature) => {
  const use = uses[feature.feature] ?? expect.fail()
  const without = small(features.filter((each) => each !== feature))
  await expect(use(without)).rejects.toMatchObject({
    code: 'CLIENT_ARGUMENT',
    message: expect.stringContaining(`\`${feature.feature}\``),
  })
  await without.close()
  await use(small([feature], { storage: memoryStore() }))
})

it('refuses a value that is not a feature, such as the global `history` of a browser', () => {
  expect(() => small([{} as lite.Feature])).toThrow('import the `features` from joinery/client/lite')
})

/** Handles of components, without the components: when they close. */
import { defineSchema, defineSeed, lww } from '@joinery/core'
import { expect, it, onTestFinished, vi } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import { handleOf } from '../../src/binding/handles.ts'
import { client as connect, flakyStore, open, until } from '../live/support.ts'
import { startProxy } from '../support/proxy.ts'

const schema = defineSchema({ title: lww<string>() })

it('what there is no room for on the disk is there for a component that comes back, and is kept once there is', async () => {
  const disk = flakyStore()
  disk.isFull = true
  const client = open(closedUrl, 'anna', { storage: disk.store, limits: { storageRetryMsMax: 20 } })
  const [edited, other] = ['edited', 'other'].map((id) => handleOf(client, id, schema, {}))
  if (edited === undefined || other === undefined) throw new Error('two')
  await Promise.all([edited.doc.ready, other.doc.ready])
  const leave = [edited.hold(), other.hold()]
  edited.doc.change((root) => root.title.set('not kept'))
  for (const each of leave) each()
  await until(() => other.isClosed, 'the one with nothing in it')
  expect(handleOf(client, 'edited', schema, {})).toBe(edited)
  disk.isFull = false
  await until(() => edited.isClosed, 'the other one, too')
  const { doc } = handleOf(client, 'edited', schema, {})
  await doc.ready
  expect(doc.root.title.value).toBe('not kept')
  await client.close()
})

it('without a storage, what was not sent is there for a component that comes back, and is sent', async () => {
  const { server } = await startServer()
  const line = await startProxy(server.port)
  line.cut()
  const client = connect(line.url, 'anna')
  const [edited, other] = [handleOf(client, 'edited', schema, {}), handleOf(client, 'other', schema, {})]
  await Promise.all([edited.doc.ready, other.doc.ready])
  const leave = [edited.hold(), other.hold()]
  edited.doc.change((root) => root.title.set('sent later'))
  for (const each of leave) each()
  await until(() => other.isClosed, 'the one with nothing in it')
  expect(handleOf(client, 'edited', schema, {})).toBe(edited)
  line.restore()
  await until(() => edited.isClosed, 'the other one, too')
  const { doc } = handleOf(client, 'edited', schema, {})
  await doc.loaded
  expect(doc.root.title.value).toBe('sent later')
  await client.close()
  await line.close()
})

it('a component that brings the seed shows it in all others', async () => {
  const seed = defineSeed(schema, ({ title }) => title.set('Untitled'))
  const client = open(closedUrl, 'anna')
  const [header, page] = [handleOf(client, 'plan', schema, {}), handleOf(client, 'plan', schema, { seed })]
  const leave = [header.hold(), page.hold()]
  await header.doc.ready
  await until(() => header.doc.root.title.value === 'Untitled', 'the seed')
  expect(handleOf(client, 'plan', schema, {})).toBe(page)
  expect(handleOf(client, 'plan', schema, { seed })).toBe(page)
  for (const each of leave) each()
  await until(() => header.isClosed && page.isClosed, 'both closed')
  await client.close()
})

const editedSchema = () => defineSchema({ title: lww<string>(), room: lww<string>() })

function silenceWarnings(): void {
  const warn = vi.spyOn(console, 'warn').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
}

it('a hot reload reopens the document with the new schema and the unsent edits', async () => {
  silenceWarnings()
  const client = connect(closedUrl, 'anna', { storage: flakyStore().store })
  const before = handleOf(client, 'plan', schema, {})
  await client.open('plan', schema).ready
  before.doc.change(({ title }) => title.set('Plan'))
  const edited = editedSchema()
  const after = handleOf(client, 'plan', edited, {})
  after.hold()
  await after.doc.ready
  await until(() => before.isClosed, 'the outdated handle')
  after.doc.change(({ room }) => room.set('Attic'))
  expect(after.doc.toJSON()).toEqual({ title: 'Plan', room: 'Attic' })
  expect(handleOf(client, 'plan', edited, {})).toBe(after)
})

it.each([
  ['development', 100],
  ['production', 2],
])('in %s, a new schema on every render is an error', (mode, renders) => {
  silenceWarnings()
  vi.stubEnv('NODE_ENV', mode)
  onTestFinished(() => void vi.unstubAllEnvs())
  const client = connect(closedUrl, 'anna')
  expect(() => {
    for (let i = 0; i < renders; i += 1) handleOf(client, 'plan', editedSchema(), {})
  }).toThrow('is open with another schema')
})

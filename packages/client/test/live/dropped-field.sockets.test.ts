/** A release drops the only field of a type, and is sent a snapshot that still has it. */
import { defineMigration, defineSchema, pnCounter, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, it, onTestFinished } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import { readVersion } from '../../src/index.ts'
import { startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { client } from './support.ts'

const earlier = defineSchema({ notes: text(), votes: pnCounter() })
const schema = defineSchema({ notes: text() })

/** The server has the document as a snapshot, because a device has brought it back. It refuses the edits of `guest`. */
async function serveSnapshot() {
  const line = await startProxy((await startServer()).server.port)
  onTestFinished(() => line.close())
  const old = client(line.url, 'ann').open('doc', earlier)
  await old.loaded
  old.change(({ votes }) => votes.increment(3))
  await old.saved()
  const { server } = await startServer({
    policy: ({ action, principal }) => action === 'read' || principal.node !== 'guest' || 'no',
  })
  line.cut()
  line.redirect(server.port)
  line.restore()
  old.change(({ notes }) => notes.append('a'))
  await old.saved()
  return { old, url: server.url }
}

it('opens and edits the document, and keeps the field on the device', async () => {
  const { url } = await serveSnapshot()
  const medium = memoryMedium()
  const ben = client(url, 'ben', { storage: memoryStore({ medium }), limits: { journalEntriesMax: 1 } })
  const doc = ben.open('doc', schema)
  await doc.loaded
  doc.change(({ notes }) => notes.append('b'))
  await doc.saved()
  expect(await readVersion(doc, (await doc.history()).entries[0]!.version)).toEqual({ notes: 'ab' })
  await ben.close()
  const offline = client(closedUrl, 'ben', { storage: memoryStore({ medium }) }).open('doc', earlier)
  await offline.ready
  expect(offline.toJSON()).toEqual({ notes: 'ab', votes: 3 })
})

it('migrates the document', async () => {
  const { old, url } = await serveSnapshot()
  const to = defineSchema(schema.fields)
  defineMigration({ name: 'shout', from: schema, to }, ({ notes }) => notes.append('!'))
  await client(url, 'ben').open('doc', to).loaded
  await expect.poll(() => old.toJSON()).toEqual({ notes: 'a!', votes: 3 })
})

it('describes and discards a refused edit', async () => {
  const doc = client((await serveSnapshot()).url, 'guest').open('doc', schema)
  await doc.loaded
  doc.change(({ notes }) => notes.append('b'))
  await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  expect(doc.refused.list).toMatchObject([{ patches: [{ value: 'b' }] }])
  await doc.refused.discard()
  expect(doc.toJSON()).toEqual({ notes: 'a' })
})

it('keeps syncing after the first tab has closed', async () => {
  const { old, url } = await serveSnapshot()
  const origin = newOrigin()
  onTestFinished(() => origin.close())
  const first = origin.openTab({ url })
  await first.open('doc', schema).loaded
  const doc = origin.openTab({ url }).open('doc', schema)
  await doc.loaded
  await first.close()
  doc.change(({ notes }) => notes.append('b'))
  await expect.poll(() => old.toJSON()).toEqual({ notes: 'ab', votes: 3 })
})

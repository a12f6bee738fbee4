/** A restored server has begun a migration, which throws for an edit that only a device still has. */
import { Doc, defineMigration, defineSchema, lww, text } from '@joinery/core'
import { closingReplica } from '@joinery/core/internal'
import { emptyMigration } from '@joinery/core/internal/migration-change'
import { migrate } from '@joinery/storage/archive'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, it, onTestFinished, vi } from 'vitest'
import { testActor } from '../../../core/test/fuzz/actors.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import { handles } from '../../src/document/documents.ts'
import { client, until } from './support.ts'

const first = defineSchema({ title: lww<string>(), notes: lww<string>() })
const second = defineSchema({ ...first.fields, notes: text() })
defineMigration({ name: 'notes', from: first, to: second }, (root, old) => {
  if (old.notes.value === 'bad') throw new Error('bad notes')
  root.notes.insert(0, old.notes.value ?? '')
})

it('sets the local copy aside, and follows the server', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const [lost, backup, medium] = [await startServer(), memoryStore(), memoryMedium()]
  const start = (url: string) => client(url, 'anna', { storage: memoryStore({ medium }) })
  const before = start(lost.server.url)
  const old = before.open('deals', first)
  await old.loaded
  old.change(({ notes }) => notes.set('good'))
  await old.saved()
  await migrate({ from: lost.store, to: backup, nowMs: Date.now() })
  old.change(({ title, notes }) => {
    title.set('Only here')
    notes.set('bad')
  })
  await old.saved()
  const { incarnation } = handles.get(old).replica.doc
  await before.close()

  const { url } = (await startServer({ store: backup })).server
  const change = emptyMigration(closingReplica({ level: 1, fields: ['notes'] }), incarnation).toBase64()
  const headers = { 'x-tenant-id': 'acme', 'x-node-id': 'ben', 'content-type': 'application/json' }
  await fetch(`${url}/v1/docs/deals/migrations`, { method: 'POST', headers, body: JSON.stringify({ change }) })

  const after = start(url)
  const doc = after.open('deals', second)
  await until(() => `${doc.root.notes}` === 'good', "the server's copy")
  expect(doc.toJSON()).toEqual({ notes: 'good' })
  expect(warn.mock.calls.map(([message]) => message)).toContainEqual(expect.stringContaining('cannot be merged'))
  await after.close()

  const reloaded = start(url).open('deals', second)
  await reloaded.loaded
  const { edits } = reloaded.refused.export()
  expect(edits).toMatchObject([{ code: 'incarnation_mismatch', value: { title: 'Only here' } }])
  const copy = Doc.load(Uint8Array.fromBase64(edits[0].change), { schema: first, actor: testActor('reader') })
  expect(copy.toJSON()).toEqual({ title: 'Only here', notes: 'bad' })
})

/** When undo steps reach the storage. */
import { defineSchema, pnCounter } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import { undoName } from '../../src/local/records.ts'
import { newOrigin } from './origin.ts'

it('saves the steps at once after undo and redo, so that a crash cannot repeat them', async () => {
  const storage = memoryStore()
  const client = (await startPeople()).client('ann', { storage, limits: { markDelayMs: 3_600_000 } })
  const doc = client.open('votes', defineSchema({ votes: pnCounter() }))
  await doc.loaded
  const { undo } = doc
  const stored = async () => JSON.parse((await storage.value(undoName('acme', 'votes'))) ?? '{}').steps?.done.length
  doc.change(({ votes }) => votes.increment(5))
  undo.undo()
  await expect.poll(stored).toBe(0)
  undo.redo()
  await expect.poll(stored).toBe(1)
})

it("keeps the steps of edits that were made offline, and joined the server's document while it was closed", async () => {
  const people = await startPeople()
  const schema = defineSchema({ votes: pnCounter() })
  const origin = newOrigin()
  const visit = (url: string) =>
    people.client('ann', { url, nodeId: 'laptop', storage: { open: async () => origin.store() } })
  const offline = visit(closedUrl)
  const created = offline.open('votes', schema)
  await created.ready
  created.undo.group(() => created.change(({ votes }) => votes.increment(5)))
  await offline.close()

  const elsewhere = people.client('ann').open('votes', schema)
  await elsewhere.loaded
  elsewhere.change(({ votes }) => votes.increment(1))
  await elsewhere.saved()
  const client = visit(people.url)
  await expect.poll(() => [elsewhere.root.votes.value, client.status.pending]).toEqual([6, 0])
  const doc = client.open('votes', schema)
  await doc.loaded
  expect([doc.undo.undo(), doc.root.votes.value]).toEqual([true, 1])
})

/** When undo steps reach the storage. */
import { defineSchema, pnCounter } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { undoName } from '../../src/local/records.ts'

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

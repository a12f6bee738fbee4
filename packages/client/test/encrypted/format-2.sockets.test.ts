// Integration test: key exchanges.
import { defineSchema, list, struct, text } from '@joinery/core'
import { formatOf, purgeExpired } from '@joinery/core/format-2'
import { expect, onTestFinished, test, vi } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { addDevice, ID, startDevice, startPeople } from './support.ts'

const fields = { rows: list(struct({ note: text() })), notes: text() }
const schema = defineSchema(fields, { format: 2 })

test('undo keeps a concurrent edit, and a device purges before it writes a snapshot', async () => {
  const at = await startPeople()
  const options = { limits: { compactionDelayMsMax: 3_600_000, changeBytesMax: 1 } }
  const laptop = await startDevice(at, 'ann', options)
  const phone = await addDevice(at, 'ann', laptop, options)
  const a = laptop.client.open(ID, schema)
  await a.ready
  a.change(({ rows }) => rows.push({ note: 'Leaks' }))
  await a.saved()
  const b = phone.client.open(ID, schema)
  await expect.poll(() => b.toJSON().rows).toHaveLength(1)
  expect(formatOf(b)).toBe(2)

  const id = a.root.rows.idAt(0)
  a.undo.group(() => a.change(({ rows }) => rows.delete(0)))
  a.undo.undo()
  b.change(({ rows }) => rows.get(0)?.note.append('!'))
  for (const doc of [a, b])
    await expect.poll(() => doc.root.rows.toJSON({ ids: true })).toEqual([{ id, note: 'Leaks!' }])

  a.undo.redo()
  await a.saved()
  a.change(({ notes }) => notes.insert(0, 'x'.repeat(2_000)))
  a.change(({ notes }) => notes.delete(0, 2_000))
  const { bridge } = replicaOfDocument(a)
  const later = vi.spyOn(bridge.plaintext.doc.actor.clock, 'wallMicros')
  onTestFinished(() => later.mockRestore())
  later.mockReturnValueOnce((Date.now() + 31 * 86_400_000) * 1000)
  await bridge.compact()
  await expect.poll(() => Buffer.from(b.snapshot()).includes('Leaks')).toBe(false)
})

test.each([1, 2] as const)('only format 1 looks for edits to forward to a copy (format %i)', async (format) => {
  const at = await startPeople()
  const options = { limits: { compactionDelayMsMax: 3_600_000 } }
  const laptop = await startDevice(at, 'ann', options)
  const phone = await addDevice(at, 'ann', laptop, options)
  const chosen = defineSchema(fields, { format })
  const a = laptop.client.open(ID, chosen)
  await a.ready
  a.change(({ rows }) => rows.push({ note: 'Leaks' }))
  await a.saved()
  const b = phone.client.open(ID, chosen)
  await expect.poll(() => b.toJSON().rows).toHaveLength(1)
  const { repairer } = replicaOfDocument(b).bridge
  vi.spyOn(repairer, 'run').mockResolvedValue()
  a.undo.group(() => a.change(({ rows }) => rows.clear()))
  purgeExpired(a, { ageMsMax: 0 })
  a.undo.undo()
  await expect.poll(() => b.root.rows.get(0)?.id).toBe(a.root.rows.idAt(0))
  expect(repairer.isDue).toBe(format === 1)
})

// Integration test: key exchanges.

import { defineSchema, json, list, purgeExpired, struct, text } from '@joinery/core'
import { expect, test, vi } from 'vitest'
import { keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { addDevice, ID, startDevice, startPeople } from './support.ts'

const fields = { rows: list(struct({ note: text() })), notes: text() }
const schema = defineSchema(fields)

test('undo keeps a concurrent edit', async () => {
  const at = await startPeople()
  const options = { limits: { compactionDelayMsMax: 3_600_000 } }
  const laptop = await startDevice(at, 'ann', options)
  const phone = await addDevice(at, 'ann', laptop, options)
  const a = laptop.client.open(ID, schema)
  await a.ready
  a.change(({ rows }) => rows.push({ note: 'Leaks' }))
  await a.saved()
  const b = phone.client.open(ID, schema)
  await expect.poll(() => b.toJSON().rows).toHaveLength(1)

  const id = a.root.rows.idAt(0)
  a.undo.group(() => a.change(({ rows }) => rows.delete(0)))
  a.undo.undo()
  b.change(({ rows }) => rows.get(0)?.note.append('!'))
  for (const doc of [a, b])
    await expect.poll(() => doc.root.rows.toJSON({ ids: true })).toEqual([{ id, note: 'Leaks!' }])
})

test('two first edits of a JSON string and two equal corrections show once', async () => {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  const phone = await addDevice(at, 'ann', laptop)
  const withJson = defineSchema({ data: json(), notes: text() })
  const a = laptop.client.open(ID, withJson)
  await a.ready
  a.change(({ data, notes }) => [data.set(['s'], 'b'), notes.set('teh cake')])
  await a.saved()
  const b = phone.client.open(ID, withJson)
  await expect.poll(() => b.toJSON().notes).toBe('teh cake')

  a.change(({ data, notes }) => [data.text(['s']).insert(0, 'a'), notes.set('the cake')])
  b.change(({ data, notes }) => [data.text(['s']).append('c'), notes.set('the cake')])
  for (const doc of [a, b]) await expect.poll(() => doc.toJSON()).toEqual({ data: { s: 'abc' }, notes: 'the cake' })
})

test.each([1, 2] as const)('only format 1 looks for edits to forward to a copy (format %i)', async (format) => {
  const at = await startPeople()
  const options = { limits: { compactionDelayMsMax: 3_600_000 } }
  const laptop = await startDevice(at, 'ann', options)
  const phone = await addDevice(at, 'ann', laptop, options)
  if (format === 1) keepFormat1()
  const a = laptop.client.open(ID, schema)
  await a.ready
  a.change(({ rows }) => rows.push({ note: 'Leaks' }))
  await a.saved()
  const b = phone.client.open(ID, schema)
  await expect.poll(() => b.toJSON().rows).toHaveLength(1)
  const { repairer } = replicaOfDocument(b).bridge
  vi.spyOn(repairer, 'run').mockResolvedValue()
  a.undo.group(() => a.change(({ rows }) => rows.clear()))
  purgeExpired(a, { ageMsMax: 0 })
  a.undo.undo()
  await expect.poll(() => b.root.rows.get(0)?.id).toBe(a.root.rows.idAt(0))
  expect(repairer.isDue).toBe(format === 1)
})

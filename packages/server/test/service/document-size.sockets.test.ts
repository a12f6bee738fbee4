/** The limit on a document's size, and the weight that the cache counts. */
import type { LiveDoc } from '@joinery/client'
import { defineSchema, list, lww, orMap, struct, text } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { heapLimits } from '../../src/heap-limits.ts'
import { caller, historyServer } from '../history/history-server.ts'
import { startPeople } from '../live/people.ts'

const MiB = 1_048_576
const LIMIT = { documentBytesMax: 500_000 }
const namesLimit = expect.stringContaining('documentBytesMax')
const fields = { rows: list(struct({ title: lww<string>(), amount: lww<number>() })), notes: text() }
type Table = LiveDoc<typeof fields>

/** Makes a change. Returns its refusal, if there is one, and discards it. */
async function edit(doc: Table, change: (root: Table['root']) => unknown) {
  doc.change(change)
  await expect.poll(() => doc.status.pending === 0 || doc.status.refused > 0).toBe(true)
  const [refusal] = doc.refused.list
  if (refusal !== undefined) await doc.refused.discard()
  return refusal
}

const addRows = (doc: Table, count: number) =>
  edit(doc, ({ rows }) => {
    for (let amount = 0; amount < count; amount += 1) rows.create({ title: `Row ${amount}`, amount })
  })

test('a full document refuses records until others are deleted', async () => {
  const at = await startPeople({ serviceLimits: LIMIT })
  const doc = at.client('ann').open('table', defineSchema(fields))
  await doc.loaded
  const stored = async () => (await at.call('ann', 'GET', 'docs/table')).json.value.rows.length
  const refusals = []
  for (let round = 0; round < 8; round += 1) refusals.push(await addRows(doc, 100))
  expect(refusals.at(-1)).toMatchObject({ code: 'payload_too_large', message: namesLimit })
  const count = 100 * refusals.filter((refusal) => refusal === undefined).length
  expect([count > 0, await stored()]).toEqual([true, count])
  expect(await addRows(doc, 2000)).toMatchObject({ code: 'payload_too_large' })

  expect(await edit(doc, ({ rows }) => rows.delete(0, 200))).toBeUndefined()
  expect(await addRows(doc, 100)).toBeUndefined()
  expect([await stored(), doc.root.rows.length]).toEqual([count - 100, count - 100])
})

test('a request that would exceed the limit changes nothing, and overwriting needs no room', async () => {
  const { service, write } = historyServer({ limits: LIMIT })
  for (const letter of 'abcd') await write(letter.repeat(400_000))
  const before = await service.get(caller, 'plan', {})
  await expect(write('e'.repeat(510_000))).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED', message: namesLimit })
  expect(await service.get(caller, 'plan', {})).toEqual(before)
})

test('a document that is stored above the limit opens and shrinks, but does not grow', async () => {
  const store = memoryStore()
  const value = Array.from({ length: 40 }, (_, i) => `${i}`.padEnd(50_000))
  await historyServer({ store }).service.put(caller, 'log', { type: 'rga', value, idempotency: undefined })
  const { service } = historyServer({ store, limits: LIMIT })
  const apply = (op: object) =>
    service.ops(caller, 'log', { type: 'rga', since: { version: 0 }, ops: [{ ...op }], idempotency: undefined })
  const grow = () => apply({ type: 'insert', index: 0, values: ['x'.repeat(1000)] })
  expect((await service.get(caller, 'log', {})).value).toEqual(value)
  await expect(grow()).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
  for (let left = 39; left >= 5; left -= 1)
    expect((await apply({ type: 'delete', index: 0 })).snapshot).toHaveLength(left)
  expect((await grow()).snapshot).toHaveLength(6)
})

test('a log with few versions but many bytes is compacted', async () => {
  const { store, write } = historyServer({ limits: LIMIT })
  for (let n = 0; n < 40; n += 1) await write(`${n}`.padEnd(100_000))
  const head = await store.head({ tenant: caller.tenant, id: 'plan' })
  expect(head?.compactedVersion).toBeGreaterThanOrEqual(28)
  expect(head?.compactedVersion).toBeLessThan(40)
})

test('the cache evicts structured documents that are small when encoded', async () => {
  const { service, store } = historyServer({ limits: { residentBytesMax: MiB } })
  const value = { items: Array.from({ length: 300 }, (_, n) => ({ n, tags: [n] })) }
  const ops = [{ type: 'merge', value }]
  for (const id of 'abcdefgh') await service.ops(caller, id, { type: 'ormap', since: { version: 0 }, ops })
  const log = await store.tenantLog(caller.tenant, { after: 0, limit: 100 })
  expect(log.reduce((sum, { change }) => sum + change.length, 0)).toBeLessThan(MiB / 4)
  expect(service.resident.documents).toBeLessThanOrEqual(3)
})

test('the limits follow from the heap, without its young generation', () => {
  expect(heapLimits((256 + 96) * MiB)).toMatchObject({ documentBytesMax: 16 * MiB, residentBytesMax: 20 * MiB })
  expect(heapLimits((8192 + 96) * MiB)).toMatchObject({ documentBytesMax: 512 * MiB })
  expect(heapLimits(64 * MiB)).toMatchObject({ documentBytesMax: 2 * MiB })
})

test('an offline edit survives the purge with which the server makes room', async () => {
  const at = await startPeople({ serviceLimits: LIMIT })
  const schema = defineSchema({ people: orMap(struct({ notes: text() })), notes: text() })
  const office = at.client('backend', { nodeId: 'office' }).open('team', schema)
  await office.loaded
  office.change(({ people }) => [
    people.set('cy', { notes: 'Called.' }),
    people.set('old', { notes: 'x'.repeat(450_000) }),
  ])
  await office.saved()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const tablet = at.client('backend', { nodeId: 'tablet', url: line.url })
  const field = tablet.open('team', schema)
  await field.loaded
  line.cut()
  await expect.poll(() => tablet.status.online).toBe(false)
  field.change(({ people }) => people.get('cy')?.notes.append(' Wants 20.'))
  office.change(({ people }) => people.clear())
  office.change(({ notes }) => notes.append('y'.repeat(90_000)))
  await expect.poll(() => Buffer.from(office.snapshot()).includes('Called')).toBe(false)
  line.restore()
  tablet.connectNow()
  await expect.poll(() => office.toJSON().people).toEqual({ cy: { notes: 'Called. Wants 20.' } })
})

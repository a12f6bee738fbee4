// Integration test: key exchanges.
import { defineSchema, lww, orMap, struct } from '@joinery/core'
import { expect, onTestFinished, test, vi } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import type { DocOf } from '../../src/index.ts'
import { addDevice, type Device, ID, startDevice, startPeople } from './support.ts'

const schema = defineSchema({ people: orMap(struct({ plan: lww<string>(), seen: lww<boolean>() })) })
type Team = DocOf<typeof schema>

async function filled(device: Device): Promise<Team> {
  const doc = device.client.open(ID, schema)
  await doc.ready
  doc.change(({ people }) => [people.set('dismissed', { plan: 'Dismiss' }), people.set('kept', { plan: 'Keep' })])
  await doc.saved()
  return doc
}

/** Everything that the device can decrypt. */
function readable(doc: Team): string {
  const parts = replicaOfDocument(doc).bridge.inbox.accepted.map(({ part }) => part)
  const blocks = parts.flatMap((part) => (part.kind === 'snapshot' ? [part] : part.records))
  return Buffer.concat(blocks.map(({ bytes }) => bytes)).toString()
}

test('a device purges a closed document when its content expires, and replaces the history', async () => {
  let aheadMs = 0
  const { now } = Date
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + aheadMs)
  onTestFinished(() => clock.mockRestore())
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann', { limits: { identityCheckMs: 50 } })
  const phone = await addDevice(at, 'ann', laptop, { limits: { compactionDelayMsMax: 3_600_000 } })
  const doc = await filled(laptop)
  doc.change(({ people }) => people.delete('dismissed'))
  await doc.saved()
  await replicaOfDocument(doc).bridge.compact()
  await doc.close()
  const watched = phone.client.open(ID, schema)
  await expect.poll(() => readable(watched)).toContain('Dismiss')
  aheadMs = 31 * 86_400_000
  await expect.poll(() => readable(watched)).not.toContain('Dismiss')
  expect(watched.toJSON()).toEqual({ people: { kept: { plan: 'Keep' } } })
})

test('a member without history gets no deleted record, and a late edit of it is still kept', async () => {
  const at = await startPeople()
  const [ann, ben] = await Promise.all([startDevice(at, 'ann'), startDevice(at, 'ben')])
  const phone = await addDevice(at, 'ann', ann)
  const doc = await filled(ann)
  const offline = phone.client.open(ID, schema)
  await expect.poll(() => offline.root.people.has('dismissed')).toBe(true)
  await phone.disconnect()
  offline.change(({ people }) => people.get('dismissed')?.seen.set(true))
  doc.change(({ people }) => people.delete('dismissed'))
  await documentEncryption(doc).share('user:ben', { history: false })
  const bens = ben.client.open(ID, schema)
  await documentEncryption(bens).accept()
  await expect.poll(() => readable(bens)).toContain('Keep')
  expect(readable(bens)).not.toContain('Dismiss')
  await phone.connect()
  await expect.poll(() => doc.toJSON().people?.dismissed).toEqual({ plan: 'Dismiss', seen: true })
})

// Integration test: many key exchanges.
/** What a device keeps back until it knows the key, and what a replaced key can still sign. */
import { expect, it } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { bridgeOf, problemsOf } from './carriers.ts'
import {
  addDevice,
  type Device,
  expectBody,
  expectState,
  ID,
  type Note,
  startDevice,
  startPeople,
  startShared,
  until,
  write,
} from './support.ts'

const idOf = ({ keys }: Device) => keys.status.devices.find(({ isCurrent }) => isCurrent)?.id ?? ''

async function writeOffline(device: Device, words: string): Promise<Note> {
  await device.disconnect()
  const doc = await device.open()
  doc.change(({ body }) => body.insert(body.length, words))
  await doc.durable()
  return doc
}

it('gives a new document a key log and an owner, without storing its content twice', async () => {
  const at = await startPeople()
  const doc = await (await startDevice(at, 'ann')).open()
  await write(doc, 'one')
  await bridgeOf(doc).compact()
  expect(bridgeOf(doc).membership?.chain.map(({ entry }) => entry.wraps)).toEqual([[]])
  expect(bridgeOf(doc).inbox.accepted.map(({ part }) => part.kind)).toEqual(['changes'])
  expect((await at.call('ben', 'DELETE', `docs/${encodeURIComponent(ID)}`)).status).toBeGreaterThanOrEqual(403)
})

it('keeps a conflict on the device that has edited a shared document without a copy', async () => {
  const { at, ben, anns, bens } = await startShared()
  const phone = await addDevice(at, 'ben', ben)
  const doc = await writeOffline(phone, 'two ')
  await phone.connect()
  await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await expectState(doc, 'conflict')
  await write(bens, '!')
  await expectBody(anns, 'one!')
  expect([problemsOf(anns), problemsOf(bens)]).toEqual([[], []])
  await documentEncryption(doc).accept({ privateEdits: 'share' })
  await doc.saved()
  await expect.poll(() => anns.toJSON().body).toContain('two')
  expect(problemsOf(anns)).toEqual([])
})

it.each(['open', 'closed'])(
  'merges an offline edit of an own document that is %s and was never loaded',
  async (how) => {
    const { at, ann, bens } = await startShared()
    const phone = await addDevice(at, 'ann', ann)
    const doc = await writeOffline(phone, 'two ')
    if (how === 'closed') await phone.restart().then(() => doc.close())
    await phone.connect()
    await expect.poll(() => bens.toJSON().body).toContain('two')
    await expect.poll(() => problemsOf(bens)).toEqual([])
  },
)

it('a removed device does not send what it wrote offline', async () => {
  const { at, ann, anns } = await startShared()
  const phone = await addDevice(at, 'ann', ann)
  await (await phone.open()).loaded
  await anns.close()
  const doc = await writeOffline(phone, ' stolen')
  await ann.keys.removeDevice(idOf(phone))
  await phone.connect()
  await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  const again = await ann.open()
  await again.loaded
  await write(again, ' two')
  expect(again.toJSON().body).toBe('one two')
})

it('does not accept what a replaced key signs later', async () => {
  const { at, ann, anns, bens } = await startShared()
  const phone = await addDevice(at, 'ann', ann)
  const stolen = await phone.open()
  await write(stolen, ' two')
  const doc = await writeOffline(phone, ' stolen')
  await ann.keys.removeDevice(idOf(phone))
  bridgeOf(doc).dispatch.maySend = () => true
  await phone.connect()
  for (const each of [anns, bens]) await expect.poll(() => problemsOf(each)).toEqual(['unauthorized'])
  expect([anns.toJSON().body, bens.toJSON().body]).toEqual(['one two', 'one two'])
})

it.each(['ann', 'ben'] as const)('keeps the offline edits of a remaining device of %s', async (who) => {
  const shared = await startShared({ limits: { identityCheckMs: 100 } })
  const [first, { at, anns }] = [shared[who], shared]
  const [phone, lost] = [await addDevice(at, who, first), await addDevice(at, who, first)]
  await (await phone.open()).loaded
  await writeOffline(phone, ' two')
  await phone.restart()
  await first.keys.removeDevice(idOf(lost))
  await until(() => bridgeOf(anns).membership?.retired.size === 1)
  await phone.connect()
  await expectBody(anns, 'one two')
  await expect.poll(() => problemsOf(anns)).toEqual([])
})

it('an owner who has removed a device never writes with a key that it knows', async () => {
  const { at, ann, anns, bens } = await startShared()
  const lost = await addDevice(at, 'ann', ann)
  const known = bridgeOf(anns).membership?.sealer?.epoch
  await anns.close()
  await ann.keys.removeDevice(idOf(lost))
  const doc = await writeOffline(ann, ' two')
  expect(bridgeOf(doc).inbox.accepted.at(-1)?.sender.epoch).not.toBe(known)
  await ann.connect()
  await doc.saved()
  await expectBody(bens, 'one two')
  await expect.poll(() => problemsOf(bens)).toEqual([])
})

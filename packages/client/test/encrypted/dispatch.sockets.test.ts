// Integration test: many key exchanges.
/** What a device keeps back until it knows the key, and what a replaced key can still sign. */
import { expect, it } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { collection } from '../../src/index.ts'
import { bridgeOf, problemsOf } from './carriers.ts'
import {
  addDevice,
  type Device,
  expectBody,
  expectState,
  ID,
  type Note,
  schema,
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

it.each(['saved', 'refused'])('begins a conflict only when an edit of the shared document is %s', async (outcome) => {
  const { at, ben, anns, bens } = await startShared()
  const phone = await addDevice(at, 'ben', ben)
  await ben.disconnect()
  bens.change(({ title }) => title.set('unsent'))
  const doc = await writeOffline(phone, 'private')
  // A draft can reach the server without the envelope that replaces it.
  bridgeOf(doc).dispatch.maySend = () => true
  await phone.connect()
  await expect.poll(() => problemsOf(anns)).toEqual(['no-key'])
  if (outcome === 'refused') await documentEncryption(anns).share('user:ben', { role: 'reader' })
  await ben.connect()
  if (outcome === 'refused') {
    await until(() => bens.status.refused > 0 && bridgeOf(bens).membership?.self?.role !== 'writer')
    expect(JSON.stringify(bens.refused.list.map(({ patches }) => patches))).toContain('unsent')
    await bens.refused.discard()
  } else await expect.poll(() => anns.toJSON().title).toBe('unsent')
  await expectState(bens, 'conflict')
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

it('a device that a reset has left behind sends what it wrote offline', async () => {
  const { at, ben, anns } = await startShared()
  const doc = await writeOffline(ben, ' two')
  await (await startDevice(at, 'ben')).keys.resetIdentity()
  await ben.connect()
  await expectState(doc, 'locked')
  await doc.saved()
  await expectBody(anns, 'one two')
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

it('lists a conflict after its document is closed, and lets a reader discard it', async () => {
  const { at, ben, anns } = await startShared()
  await documentEncryption(anns).share('user:ben', { role: 'reader' })
  const phone = await addDevice(at, 'ben', ben, { limits: { listRefreshMsMin: 20 } })
  const edited = await writeOffline(phone, 'two ')
  const list = collection(phone.client, 'private/', { schema, fields: ['title'] }).find()
  await phone.connect()
  await expectState(edited, 'conflict')
  await list.loaded
  await edited.close()
  expect([list.items[0]?.unreadable, phone.client.status.refused]).toEqual(['conflict', 1])
  const doc = await phone.open()
  await documentEncryption(doc).accept({ privateEdits: 'discard' })
  await expectBody(doc, 'one')
  await doc.saved()
  expect(doc.status).toMatchObject({ pending: 0, refused: 0 })
})

it("an owner's list follows revocations, pending shares and new keys in closed documents", async () => {
  const { at, ann, anns, bens } = await startShared({ limits: { identityCheckMs: 100, listRefreshMsMin: 20 } })
  const lost = await addDevice(at, 'ann', ann)
  await documentEncryption(anns).share('user:cat', { allowPending: true })
  await documentEncryption(anns).share('user:ben', { role: 'reader' })
  await anns.close()
  await collection(ann.client, 'private/', { schema, fields: ['title'] }).find().loaded
  const cats = await (await startDevice(at, 'cat', { acceptFrom: () => true })).open()
  await expectBody(cats, 'one')
  await bens.close()
  await at.call('ann', 'DELETE', `docs/${encodeURIComponent(ID)}/access/user:ben`)
  await expect.poll(() => documentEncryption(cats).status.members.length).toBe(2)
  await ann.keys.removeDevice(idOf(lost))
  await expect.poll(() => bridgeOf(cats).membership?.retired.size).toBe(1)
})

// Integration test: many key exchanges.
/** Closed documents get new keys in the background. */
import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { bridgeOf, readableWith } from './carriers.ts'
import { expectMembers, grant, statusOf } from './members.ts'
import {
  addDevice,
  type Device,
  expectBody,
  type Note,
  startDevice,
  startPeople,
  startShared,
  until,
  write,
} from './support.ts'

const trusting = { acceptFrom: () => true }
const removeSecond = ({ keys }: Device) => keys.removeDevice(keys.status.devices[1]?.id ?? '')
const keyOf = (doc: Note, who: string) => bridgeOf(doc).membership?.memberNamed(who)?.sign

/** Waits until the key log of a document that only a writer has open no longer accepts the key `sign`. */
async function expectRetired(doc: Note, sign: string | undefined): Promise<void> {
  await until(() => !!bridgeOf(doc).membership?.chain.some(({ entry }) => entry.retired?.includes(sign ?? '')))
}

/** Ann shares a note with Ben from a phone, which her laptop has approved. */
async function startOnPhone(more?: Parameters<typeof startDevice>[3]) {
  const at = await startPeople()
  const [laptop, ben] = [await startDevice(at, 'ann', {}, more), await startDevice(at, 'ben', trusting)]
  const phone = await addDevice(at, 'ann', laptop)
  const doc = await phone.open()
  await write(doc, 'one')
  await documentEncryption(doc).share('user:ben')
  const stolen = bridgeOf(doc).keyring.keys
  await phone.client.close()
  const bens = await ben.open()
  await expectBody(bens, 'one')
  return { laptop, bens, stolen, oldKey: keyOf(bens, 'user:ann') }
}

it('replaces the key of a document that only the removed device has opened', async () => {
  const { laptop, bens, stolen, oldKey } = await startOnPhone()
  await removeSecond(laptop)
  await expectRetired(bens, oldKey)
  await write(bens, ' secret')
  expect(await readableWith(stolen, bens)).not.toContain('secret')
  const anns = await laptop.open()
  await expectBody(anns, 'one secret')
  expect([statusOf(anns).problems, statusOf(bens).problems, laptop.keys.status.error]).toEqual([[], [], undefined])
})

it('replaces the keys of documents after a restart if the server has failed before', async () => {
  let failures: number | undefined = 0
  const failing: typeof fetch = async (url, init) => {
    if (failures === undefined || !`${url}`.endsWith('/keys')) return fetch(url, init)
    failures += 1
    throw new TypeError('no route to the server')
  }
  const { laptop, bens, oldKey } = await startOnPhone(() => ({ fetch: failing }))
  await removeSecond(laptop)
  await until(() => (failures ?? 0) > 1)
  await laptop.disconnect()
  await laptop.restart()
  failures = undefined
  await laptop.connect()
  await expectRetired(bens, oldKey)
})

it("replaces the key of an owner's closed document when a member has removed a device", async () => {
  const { at, ben, anns, bens } = await startShared({ limits: { identityCheckMs: 100, contactCheckMs: 100 } })
  await anns.close()
  await addDevice(at, 'ben', ben)
  const oldKey = keyOf(bens, 'user:ben')
  await removeSecond(ben)
  await expectRetired(bens, oldKey)
})

it('removes revoked members from closed documents when a device connects for the first time after an upgrade', async () => {
  const { at, ann, anns, bens } = await startShared()
  await startDevice(at, 'cat')
  await documentEncryption(anns).share('user:cat')
  await expectMembers(bens, { ann: 'owner', ben: 'writer', cat: 'writer' })
  await ann.client.close()
  await grant(at, 'cat', 'none')
  const store = memoryStore({ medium: ann.medium })
  const [record] = (await store.values('client/encrypted/')).filter(({ name }) => name.endsWith('/renewal'))
  await store.setValue(record?.name ?? '', undefined)
  await store.close()
  await ann.restart()
  await expectMembers(bens, { ann: 'owner', ben: 'writer' })
})

/** A device leaves the person's identity. */
import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { documentEncryption } from '../../src/encrypted/document-encryption.ts'
import { collection } from '../../src/index.ts'
import { bridgeOf } from './carriers.ts'
import { addDevice, type Device, expectBody, schema, startDevice, startPeople, until, write } from './support.ts'
import { startWorld } from './world.ts'

async function storedNames({ client, medium }: Device): Promise<string[]> {
  await client.close()
  const store = memoryStore({ medium })
  const values = await store.values('')
  await store.close()
  return values.map(({ name }) => name).filter((name) => /encrypted|private/.test(name))
}

it('leaves nothing on the device, and another device replaces the key', async () => {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  const borrowed = await addDevice(at, 'ann', laptop)
  const { keyring } = replicaOfDocument(await laptop.open('private/other')).bridge
  await write(await borrowed.open(), 'one')
  await borrowed.keys.removeDevice(borrowed.keys.status.devices[1]?.id ?? '')
  expect(borrowed.keys.status).toMatchObject({ state: 'locked', devices: [{ isCurrent: false }] })
  expect(await storedNames(borrowed)).toEqual([])
  await borrowed.restart()
  expect([borrowed.keys.status.state, await storedNames(borrowed)]).toEqual(['locked', []])

  await keyring.catchUp()
  const { generations, holders, wraps } = keyring.identity
  expect([generations.length, holders.length, wraps.length]).toEqual([2, 1, 1])
  await expectBody(await laptop.open(), 'one')
  await borrowed.restart()
  await laptop.keys.approveDevice(await borrowed.keys.requestApproval())
  await expectBody(await borrowed.open(), 'one')
})

it('empties and locks the documents that the application still shows', async () => {
  const device = await startDevice(await startPeople(), 'ann')
  const doc = await device.open()
  await write(doc, 'one')
  const shown = { value: doc.toJSON(), mayWrite: true, state: documentEncryption(doc).status.state }
  doc.subscribe(() => Object.assign(shown, { value: doc.toJSON() }))
  doc.access.subscribe(() => Object.assign(shown, { mayWrite: doc.access.mayWrite() }))
  documentEncryption(doc).subscribe(() => Object.assign(shown, { state: documentEncryption(doc).status.state }))
  await device.keys.signOut({ lastKeys: 'drop' })
  expect(shown).toEqual({ value: {}, mayWrite: false, state: 'locked' })
  expect(doc.toJSON()).toEqual({})
})

it('keeps the last keys unless told otherwise, and returns with the recovery code', async () => {
  const device = await startDevice(await startPeople(), 'ann')
  const doc = await device.open()
  await expect(device.keys.signOut()).rejects.toMatchObject({ code: 'ENCRYPTION_LAST_DEVICE' })
  await write(doc, 'one')
  const code = await device.keys.createRecoveryCode()
  await device.keys.signOut()
  await device.keys.recover(code)
  await expectBody(await device.open(), 'one')
  await device.keys.resetIdentity()
  await device.keys.signOut({ lastKeys: 'drop' })
  expect(device.keys.status.state).toBe('locked')
})

it('keeps unsent edits unless told otherwise', async () => {
  const device = await startDevice(await startPeople(), 'ann', { limits: { envelopeMsMin: 600_000 } })
  await device.keys.createRecoveryCode()
  const doc = await device.open()
  await write(doc, 'one')
  doc.change(({ body }) => body.insert(3, ' two'))
  await expect(device.keys.signOut()).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
  expect(device.keys.status.state).toBe('ready')
  await device.keys.signOut({ unsent: 'drop' })
  expect(await storedNames(device)).toEqual([])
})

it('waits for other tabs to close their documents, and locks them too', async () => {
  const browser = await (await startWorld({})).add('ann')
  await browser.toggleTab()
  const [first, second] = [browser.tabs[0]!, browser.tab]
  await first.keys.createRecoveryCode()
  await write(first.doc, 'one')
  await expect(first.keys.signOut()).rejects.toMatchObject({ code: 'CLIENT_DOCUMENT_OPEN' })
  await second.doc.close()
  await first.keys.signOut()
  await until(() => second.keys.status.state === 'locked')
})

it.each(['signing out', 'a list', 'connecting'])(
  '%s gives a restored server the closed document that it has lost',
  async (how) => {
    const world = await startWorld({ listRefreshMsMin: 20 })
    const [laptop, phone] = [await world.add('ann'), await world.add('ann')]
    await phone.close()
    await world.backUp()
    const { client, doc, keys } = laptop.tab
    await write(doc, 'one')
    if (how === 'a list') await collection(client, 'private/', { schema, fields: ['title'] }).find().loaded
    const { vault } = bridgeOf(doc).keyring.device!
    await until(() => vault.knows('store'))
    await doc.close()
    await world.restore()
    // Without this record, the device cannot tell that the store is another one.
    if (how !== 'connecting') await vault.write('store', undefined)
    await laptop.setOnline(true)
    if (how === 'signing out') await keys.signOut()
    await phone.setOnline(true)
    await phone.restart()
    await expectBody(phone.tab.doc, 'one')
  },
)

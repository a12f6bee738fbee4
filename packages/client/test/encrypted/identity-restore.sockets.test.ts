/** The server's list of a person's keys goes back, forks or changes its order. */
import { createHash } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { addDevice, type Device, expectBody, startDevice, startPeople, write } from './support.ts'

const NAME = `identity/acme/${createHash('sha256').update('user:ann').digest('hex')}`

async function start() {
  const store = memoryStore()
  const at = await startPeople({ store })
  const backUp = async (): Promise<string[]> => JSON.parse((await store.value(NAME)) ?? '')
  const restore = (list: string[]) => store.setValue(NAME, JSON.stringify(list))
  return { at, laptop: await startDevice(at, 'ann'), backUp, restore }
}

async function checkedState({ keys }: Device) {
  await keys.fingerprintOf('user:ann')
  return keys.status.state
}

it('puts back what the server has lost', async () => {
  const { laptop, backUp, restore } = await start()
  await laptop.keys.createRecoveryCode()
  const list = await backUp()
  await laptop.client.close()
  await restore([])
  await laptop.restart()
  expect([await checkedState(laptop), await backUp()]).toEqual(['ready', list])
})

it('reports a fork, and keeps the documents through the reset', async () => {
  const { at, laptop, backUp, restore } = await start()
  const phone = await addDevice(at, 'ann', laptop)
  const list = await backUp()
  await phone.client.close()
  await laptop.keys.removeDevice(laptop.keys.status.devices[1]?.id ?? '')
  await write(await laptop.open(), 'one')
  await laptop.client.close()
  await restore(list)
  await phone.restart()
  await phone.keys.createRecoveryCode()
  await laptop.restart()
  expect(await checkedState(laptop)).toBe('forked')
  await expect(laptop.keys.createRecoveryCode()).rejects.toMatchObject({ code: 'ENCRYPTION_STATE' })
  await laptop.keys.resetIdentity()
  expect([await checkedState(laptop), await checkedState(phone)]).toEqual(['ready', 'locked'])
  await expectBody(await (await addDevice(at, 'ann', laptop)).open(), 'one')
})

it('returns to an identity that was reset only with its recovery code', async () => {
  const { laptop, backUp, restore } = await start()
  const code = await laptop.keys.createRecoveryCode()
  await laptop.keys.resetIdentity()
  const { keyring } = replicaOfDocument(await laptop.open()).bridge
  const [list, key] = [await backUp(), keyring.keys.at(-1)]
  await restore([...list.slice(-1), ...list.slice(0, -1)])
  expect([await checkedState(laptop), keyring.keys.at(-1)]).toEqual(['forked', key])
  await laptop.keys.recover(code)
  expect(await checkedState(laptop)).toBe('ready')
})

it('shares no document with a key that it has seen replaced', async () => {
  const { at, laptop, backUp, restore } = await start()
  const ben = await startDevice(at, 'ben')
  const doc = await ben.open()
  await documentEncryption(doc).share('user:ann')
  await laptop.keys.createRecoveryCode()
  const list = await backUp()
  await laptop.keys.createRecoveryCode()
  await laptop.client.close()
  await ben.keys.fingerprintOf('user:ann')
  await replicaOfDocument(doc).sharing.checkMembers()
  await restore(list)
  for (const each of [doc, await ben.open('private/other')]) {
    await expect(documentEncryption(each).share('user:ann')).rejects.toThrow('outdated keys')
  }
})

it('knows the contacts and keys of another device by the time a document is ready', async () => {
  const { at, laptop } = await start()
  const [phone, ben] = [await addDevice(at, 'ann', laptop), await startDevice(at, 'ben')]
  await documentEncryption(await laptop.open('private/first')).share('user:ben')
  await documentEncryption(await ben.open()).share('user:ann')
  expect(documentEncryption(await phone.open()).status.state).toBe('ready')
  await laptop.keys.createRecoveryCode()
  await laptop.keys.createRecoveryCode()
  await write(await laptop.open('private/later'), 'one')
  expect((await phone.open('private/later')).toJSON().body).toBe('one')
})

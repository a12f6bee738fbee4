/** The server's list of a person's keys goes back, forks or changes its order. */
import { createHash } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { stepsOf } from '../../src/encrypted/identity/identity-log.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { currentOf } from './records.ts'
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

const namesOn = ({ keys }: Device) => keys.status.devices.map(({ name }) => name).sort()

/** Ann has a laptop and a code. After `beforeRestore`, the list is restored, and a tablet connects first. */
async function branchOff(beforeRestore: (phone: Device, laptop: Device) => Promise<unknown>, isPhoneInBackup: boolean) {
  const { at, laptop, backUp, restore } = await start()
  const code = await laptop.keys.createRecoveryCode()
  const withoutPhone = await backUp()
  const phone = await addDevice(at, 'ann', laptop, { deviceName: 'phone' })
  const list = isPhoneInBackup ? await backUp() : withoutPhone
  await beforeRestore(phone, laptop)
  await Promise.all([laptop.client.close(), phone.client.close()])
  await restore(list)
  const tablet = await startDevice(at, 'ann', { deviceName: 'tablet' })
  await tablet.keys.recover(code)
  return { at, laptop, phone, tablet, code, backUp }
}

const idOf = ({ keys }: Device) => keys.status.devices.find(({ isCurrent }) => isCurrent)?.id ?? ''
const removePhone = (phone: Device, laptop: Device) => laptop.keys.removeDevice(idOf(phone))

/** Restarts a device, and returns the states that it goes through. */
async function statesAfterRestart(device: Device): Promise<string[]> {
  await device.restart()
  const states = new Set([device.keys.status.state])
  device.keys.subscribe(() => states.add(device.keys.status.state))
  return [...states.add(await checkedState(device))]
}

it('merges branches that add devices, and the recovery code opens what follows', async () => {
  const { at, laptop, phone, tablet, code } = await branchOff(async () => {}, false)
  await tablet.client.close()
  expect(await statesAfterRestart(phone)).toEqual(['ready'])
  await expect(phone.keys.createRecoveryCode()).rejects.toThrow('the server has lost this device')
  expect(await statesAfterRestart(laptop)).toEqual(['ready'])
  await phone.keys.removeDevice(idOf(tablet))
  await checkedState(laptop)
  await write(await laptop.open(), 'one')
  const next = await startDevice(at, 'ann')
  await next.keys.recover(code)
  await expectBody(await next.open(), 'one')
  expect(namesOn(next)).toEqual([expect.any(String), expect.any(String), 'phone'])
})

it('takes over a device from a branch that it has never followed', async () => {
  const { phone, tablet } = await branchOff(async () => {}, false)
  await phone.restart()
  await checkedState(phone)
  await checkedState(tablet)
  expect(tablet.keys.status.devices).toContainEqual({ ...phone.keys.status.devices[1], isCurrent: false })
})

it.each([true, false])('repeats a lost removal with its key (phone in the backup: %s)', async (isPhoneInBackup) => {
  const { laptop, phone, tablet } = await branchOff(async (phone, laptop) => {
    await removePhone(phone, laptop)
    const doc = await laptop.open()
    await write(doc, 'one')
  }, isPhoneInBackup)
  expect(await statesAfterRestart(laptop)).toEqual(['ready'])
  await phone.restart()
  expect([await checkedState(tablet), await checkedState(phone)]).toEqual(['ready', 'locked'])
  expect(namesOn(tablet)).toEqual([expect.any(String), 'tablet'])
  expect(namesOn(laptop)).toEqual(namesOn(tablet))
  await expectBody(await tablet.open(), 'one')
})

it('does not merge what a removed device has added', async () => {
  const { at, laptop, phone } = await branchOff((phone, laptop) => {
    const id = idOf(phone)
    return phone.client.close().then(() => laptop.keys.removeDevice(id))
  }, true)
  await phone.restart()
  await addDevice(at, 'ann', phone, { deviceName: 'other' })
  await laptop.restart()
  expect([await checkedState(laptop), namesOn(laptop).length]).toEqual(['forked', 1])
})

it('gives a later key to a lost device, through a device that knew it', async () => {
  const { at, laptop, phone, tablet } = await branchOff(async () => {}, false)
  await tablet.keys.removeDevice(idOf(await addDevice(at, 'ann', tablet)))
  await phone.restart()
  expect([await checkedState(phone), await checkedState(tablet), await checkedState(phone)]).toEqual([
    'locked',
    'ready',
    'locked',
  ])
  expect(await statesAfterRestart(laptop)).toEqual(['ready'])
  expect(await checkedState(phone)).toBe('ready')
})

it('takes over nothing that a device has added if the other branch removes it', async () => {
  const { at, laptop, backUp, restore } = await start()
  const [phone, stolen] = [await addDevice(at, 'ann', laptop), await addDevice(at, 'ann', laptop)]
  const [list, id] = [await backUp(), idOf(stolen)]
  await phone.client.close()
  const other = await addDevice(at, 'ann', stolen)
  await checkedState(laptop)
  await Promise.all([laptop, stolen, other].map(({ client }) => client.close()))
  await restore(list)
  await phone.restart()
  await phone.keys.removeDevice(id)
  expect([await statesAfterRestart(laptop), namesOn(laptop).length]).toEqual([['ready'], 2])
})

it('merges removals on both branches under a key that neither removed device has', async () => {
  const { at, laptop, backUp, restore } = await start()
  const [phone, first, second] = [
    await addDevice(at, 'ann', laptop),
    await addDevice(at, 'ann', laptop),
    await addDevice(at, 'ann', laptop),
  ]
  const list = await backUp()
  await Promise.all([phone, first, second].map(({ client }) => client.close()))
  await laptop.keys.removeDevice(idOf(first))
  const code = await laptop.keys.createRecoveryCode()
  await write(await laptop.open(), 'one')
  const lost = await currentOf(await backUp())
  await laptop.client.close()
  await restore(list)
  await phone.restart()
  await phone.keys.removeDevice(idOf(second))
  await write(await phone.open('private/other'), 'two')
  expect(await statesAfterRestart(laptop)).toEqual(['ready'])

  const merged = await currentOf(await backUp())
  const repeated = stepsOf(merged).find(({ key }) => key.sign === lost.key.sign)
  expect([repeated?.wraps, repeated?.key.kem === lost.key.kem, merged.generations.length]).toEqual([[], false, 4])
  const next = await startDevice(at, 'ann')
  await next.keys.recover(code)
  expect(next.keys.status.devices.map(({ id }) => id)).toEqual([laptop, phone, next].map(idOf))
  await expectBody(await next.open(), 'one')
  await expectBody(await next.open('private/other'), 'two')
})

it('keeps the later of two recovery codes, and replaces the key that the other has', async () => {
  const { at, laptop, backUp, restore } = await start()
  const phone = await addDevice(at, 'ann', laptop)
  const list = await backUp()
  await phone.client.close()
  const lost = await laptop.keys.createRecoveryCode()
  await laptop.client.close()
  await restore(list)
  await phone.restart()
  const code = await phone.keys.createRecoveryCode()
  expect(await statesAfterRestart(laptop)).toEqual(['ready'])
  expect((await currentOf(await backUp())).generations).toHaveLength(2)
  await expect(laptop.keys.recover(lost)).rejects.toMatchObject({ code: 'ENCRYPTION_WRONG_CODE' })
  await laptop.keys.recover(code)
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
  await replicaOfDocument(doc).sharing.check()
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

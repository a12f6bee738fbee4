// Integration test: many key exchanges.
/** A person's devices and recovery code. */
import { expect, it } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { addDevice, expectBody, expectState, startDevice, startPeople, startShared, write } from './support.ts'

it('locks a second device until the first approves its code', async () => {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  await write(await laptop.open(), 'one')
  const phone = await startDevice(at, 'ann')
  const doc = await phone.open()
  expect([phone.keys.status.state, documentEncryption(doc).status.state]).toEqual(['locked', 'locked'])
  expect(() => doc.change(({ title }) => title.set('x'))).toThrow('does not have your keys')
  await expect(doc.loaded).rejects.toThrow('does not have your keys')

  const code = await phone.keys.requestApproval()
  await expect(laptop.keys.approveDevice(code.slice(1))).rejects.toMatchObject({ code: 'ENCRYPTION_WRONG_CODE' })
  await laptop.keys.approveDevice(code.toLowerCase().replaceAll('-', ' '))
  await expectBody(doc, 'one')
  await doc.loaded
  expect(phone.keys.status.fingerprint).toBe(laptop.keys.status.fingerprint)
  expect(phone.keys.status.devices.map(({ isCurrent }) => isCurrent)).toEqual([false, true])
})

it('recovers private and shared documents with the latest recovery code only', async () => {
  const { at, ben } = await startShared()
  await write(await ben.open('private/own'), 'mine')
  const [old, code] = [await ben.keys.createRecoveryCode(), await ben.keys.createRecoveryCode()]
  await ben.client.close()
  const next = await startDevice(at, 'ben')
  const [own, shared] = [await next.open('private/own'), await next.open()]
  await expect(next.keys.recover(old)).rejects.toMatchObject({ code: 'ENCRYPTION_WRONG_CODE' })
  await next.keys.recover(code)
  expect([own.toJSON().body, shared.toJSON().body]).toEqual(['mine', 'one'])
})

it('keeps later edits from a removed device, in private and shared documents', async () => {
  const { at, ann, anns, bens } = await startShared()
  const own = await ann.open('private/own')
  await write(own, 'mine')
  const phone = await addDevice(at, 'ann', ann)
  const stolen = [await phone.open(), await phone.open('private/own')]
  await ann.keys.removeDevice(ann.keys.status.devices[1]!.id)
  await write(anns, ' two')
  await write(own, ' still')
  await expectBody(bens, 'one two')
  for (const doc of stolen) await expectState(doc, 'locked')
  expect(JSON.stringify(stolen)).not.toMatch(/two|still/)
})

it('reports a changed identity, and shares with it only by fingerprint', async () => {
  const { at, anns } = await startShared({ limits: { identityCheckMs: 100 } })
  const ben = await startDevice(at, 'ben')
  await ben.keys.resetIdentity()
  const [bens, sharing] = [await ben.open(), documentEncryption(anns)]
  await expectState(bens, 'waiting-for-key')
  await expect.poll(() => sharing.status.members.map((each) => each.identityChanged)).toEqual([false, true])
  for (const options of [{}, { fingerprint: 'ABCD' }]) {
    await expect(sharing.share('user:ben', options)).rejects.toMatchObject({ code: 'ENCRYPTION_IDENTITY_CHANGED' })
  }
  await sharing.share('user:ben', { fingerprint: ben.keys.status.fingerprint! })
  await expectState(bens, 'invited')
  await documentEncryption(bens).accept()
  await expectBody(bens, 'one')
})

it('writes nothing with the keys of an abandoned identity, and passes them on when approved', async () => {
  const at = await startPeople()
  const old = await startDevice(at, 'ann', { limits: { identityCheckMs: 100 } })
  const doc = await old.open()
  await write(doc, 'one')
  await doc.close()
  const next = await startDevice(at, 'ann', { limits: { identityCheckMs: 100 } })
  await next.keys.resetIdentity()
  await expect.poll(() => old.keys.status.state).toBe('locked')
  await expect(write(await old.open('private/new'), 'lost')).rejects.toMatchObject({ code: 'CLIENT_READ_ONLY' })
  await next.keys.approveDevice(await old.keys.requestApproval())
  await expectBody(await next.open(), 'one')
})

it('merges offline edits under a later key into a note that was shared meanwhile', async () => {
  const at = await startPeople()
  const [laptop, ben] = [await startDevice(at, 'ann'), await startDevice(at, 'ben')]
  const [phone, anns] = [await addDevice(at, 'ann', laptop), await laptop.open()]
  await write(anns, 'one')
  await (await phone.open()).close()
  await documentEncryption(anns).share('user:ben')
  for (let i = 0; i < 2; i += 1) await phone.keys.createRecoveryCode()
  await phone.disconnect()
  const doc = await phone.open()
  doc.change(({ body }) => body.insert(3, ' two'))
  await doc.durable()
  await phone.connect()
  await doc.saved()
  const bens = await ben.open()
  await documentEncryption(bens).accept()
  for (const each of [doc, anns, bens]) {
    await expectState(each, 'ready')
    await expectBody(each, 'one two')
  }
})

/** Ann has lost the device with her first keys, and started over on a laptop. Each identity has a note and a code. */
async function startAfterReset() {
  const at = await startPeople()
  const lost = await startDevice(at, 'ann')
  await write(await lost.open('private/old'), 'old')
  const oldCode = await lost.keys.createRecoveryCode()
  await lost.client.close()
  const laptop = await startDevice(at, 'ann')
  await laptop.keys.resetIdentity()
  const newCode = await laptop.keys.createRecoveryCode()
  await write(await laptop.open(), 'new')
  return { at, laptop, oldCode, newCode, fingerprint: laptop.keys.status.fingerprint }
}

it('unlocks no device with the code of an abandoned identity, which would lock the working ones', async () => {
  const { at, laptop, oldCode, fingerprint } = await startAfterReset()
  const phone = await startDevice(at, 'ann')
  await expect(phone.keys.recover(oldCode)).rejects.toThrow('from before your keys were reset')
  await laptop.keys.createRecoveryCode()
  expect([phone.keys.status.state, laptop.keys.status.fingerprint]).toEqual(['locked', fingerprint])
})

it('adds the keys of an abandoned identity to the current one, for all of its devices', async () => {
  const { at, laptop, oldCode, newCode, fingerprint } = await startAfterReset()
  const phone = await startDevice(at, 'ann')
  await phone.keys.recover(newCode)
  expect(phone.keys.status.missingKeys).toMatchObject([{ hasRecoveryCode: true }])
  await phone.keys.recover(oldCode)
  await phone.keys.recover(oldCode)
  await laptop.keys.createRecoveryCode()
  for (const device of [phone, laptop]) {
    expect(device.keys.status).toMatchObject({ state: 'ready', fingerprint, missingKeys: [] })
    await expectBody(await device.open('private/old'), 'old')
    await expectBody(await device.open(), 'new')
  }
  await write(await laptop.open('private/old'), ' again')
  await expectBody(await phone.open('private/old'), 'old again')
})

// Integration test: many key exchanges.
/** A member takes over a document whose owner is gone, and the others must confirm that. */
import { expect, it } from 'vitest'
import { postEntry } from '../../src/encrypted/members/post-entry.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { bridgeOf, compact } from './carriers.ts'
import { expectMembers, grant, membersOf, statusOf } from './members.ts'
import { addDevice, expectBody, expectState, startDevice, startShared, until, write } from './support.ts'

const trusting = { acceptFrom: () => true }
const NOT_OWNER = { code: 'ENCRYPTION_NOT_OWNER' }

it('gives the key back to an owner who has lost it, and asks the other members', async () => {
  const { at, ann, ben, anns, bens } = await startShared()
  const cat = await startDevice(at, 'cat', trusting)
  await documentEncryption(anns).share('user:cat')
  const cats = await cat.open()
  await expectBody(cats, 'one')
  await ann.client.close()
  // No owner is left to put the key that this creates into the log.
  for (const _ of [1, 2]) await ben.keys.createRecoveryCode()
  const next = await startDevice(at, 'ann')
  await next.keys.resetIdentity()
  const share = () => documentEncryption(bens).share('user:ann', { fingerprint: next.keys.status.fingerprint! })
  await expect(share()).rejects.toMatchObject(NOT_OWNER)
  await grant(at, 'ben', 'owner')
  await expect(share()).rejects.toMatchObject(NOT_OWNER)
  await documentEncryption(bens).takeOver()
  await share()
  await write(bens, ' two')

  const by = { who: 'user:ben', fingerprint: ben.keys.status.fingerprint }
  const doc = await next.open()
  expect(statusOf(doc)).toMatchObject({ state: 'invited', invitedBy: by, takenOverBy: undefined })
  await documentEncryption(doc).accept()
  await expectBody(doc, 'one two')
  await expectState(cats, 'invited')
  expect([statusOf(cats).takenOverBy, cats.access.mayWrite()]).toEqual([by, false])
  expect(cats.toJSON().body).toContain('one')
  await documentEncryption(cats).accept({ takeover: true })
  await write(cats, ' three')
  for (const each of [doc, bens, cats]) {
    await expectBody(each, 'one two three')
    await compact(each)
    expect([membersOf(each), statusOf(each).problems]).toEqual([{ ann: 'owner', ben: 'owner', cat: 'writer' }, []])
  }
})

it('takes over by sharing if there is nobody else to ask', async () => {
  const { at, ann, bens } = await startShared()
  await ann.client.close()
  const next = await startDevice(at, 'ann', trusting)
  await next.keys.resetIdentity()
  await grant(at, 'ben', 'owner')
  await documentEncryption(bens).share('user:ann', { fingerprint: next.keys.status.fingerprint! })
  await expectBody(await next.open(), 'one')
})

it('takes over only when no owner is left, and as a reader only when no writer is', async () => {
  const { at, anns, bens } = await startShared()
  const cat = await startDevice(at, 'cat', trusting)
  await documentEncryption(anns).share('user:cat', { role: 'reader' })
  const cats = await cat.open()
  for (const user of ['ben', 'cat']) await grant(at, user, 'owner')
  await expect(documentEncryption(bens).takeOver()).rejects.toMatchObject(NOT_OWNER)
  await grant(at, 'ann', 'none')
  await expect(documentEncryption(cats).takeOver()).rejects.toMatchObject(NOT_OWNER)
  await documentEncryption(bens).takeOver()
  await documentEncryption(bens).remove('user:ann')
  await expectMembers(bens, { ben: 'owner', cat: 'reader' })
})

it('follows no takeover silently, on any device, although the server stores it', async () => {
  const { at, ann, anns, bens } = await startShared(trusting)
  await startDevice(at, 'eve')
  await grant(at, 'ben', 'owner')
  await until(() => bridgeOf(bens).carrier.access?.role === 'owner')
  const now = bridgeOf(bens).membership!
  await postEntry(bridgeOf(bens), now, { set: [{ ...now.self!, who: 'user:ann', role: 'owner' }], takeover: true })
  await documentEncryption(bens).share('user:eve')
  await expectState(anns, 'invited')
  await ann.restart()
  for (const doc of [await ann.open(), await (await addDevice(at, 'ann', ann, trusting)).open()]) {
    await expectState(doc, 'invited')
    await expect(documentEncryption(doc).accept()).rejects.toMatchObject({ code: 'ENCRYPTION_STATE' })
    await documentEncryption(doc).resolveFork()
    expect([statusOf(doc).takenOverBy?.who, doc.access.mayWrite()]).toEqual(['user:ben', false])
  }
})

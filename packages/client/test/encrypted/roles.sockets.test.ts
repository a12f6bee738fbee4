// Integration test: many key exchanges.
/** The key log follows the grants: at once where access shrinks, and after a confirmation where it grows. */
import { expect, it, vi } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { memberOf, newMemberId } from '../../src/encrypted/keys/next-entry.ts'
import { postEntry } from '../../src/encrypted/members/post-entry.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { collection } from '../../src/index.ts'
import { bridgeOf, manual, readableWith } from './carriers.ts'
import { expectMembers, grant, membersOf, PATH, statusOf } from './members.ts'
import {
  addDevice,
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
import { startWorld } from './world.ts'

const trusting = { acceptFrom: () => true }
const check = (doc: Note) => replicaOfDocument(doc).sharing.check()
const expectWaiting = (doc: Note, ...waiting: object[]) => expect.poll(() => statusOf(doc).waiting).toEqual(waiting)
const expectUngranted = (doc: Note, ...all: object[]) => expect.poll(() => statusOf(doc).ungranted).toEqual(all)

it.each([
  ['reader', 'reader', 'reader'],
  ['commenter', 'reader', 'reader'],
  ['owner', 'owner', 'writer'],
])('shows who has redeemed an invitation as %s, and gives no more than that', async (invited, shown, given) => {
  const at = await startPeople()
  const anns = await (await startDevice(at, 'ann')).open()
  await write(anns, 'one')
  const sharing = documentEncryption(anns)
  const { token } = (await at.call('ann', 'POST', `${PATH}/invitations`, { role: invited })).json
  await startDevice(at, 'ben')
  const told = new Promise((resolve) => sharing.subscribe(() => sharing.status.waiting[0] && resolve(sharing.status)))
  await at.call('ben', 'POST', `${PATH}/access`, { invitation: token })
  expect(await told).toMatchObject({ waiting: [{ who: 'user:ben', role: shown, needs: 'confirmation' }] })
  expect(membersOf(anns)).toEqual({ ann: 'owner' })
  await sharing.share('user:ben')
  expect(membersOf(anns)).toEqual({ ann: 'owner', ben: given })
  expect(sharing.status.waiting.length).toBe(Number(shown !== given))
  expect((await at.call('ann', 'GET', `${PATH}/access/user:ben`)).json.role).toBe(invited)
})

it('shows a redeemed invitation in the list of an owner who has closed the document', async () => {
  const at = await startPeople()
  const ann = await startDevice(at, 'ann', { limits: { listRefreshMsMin: 20 } })
  const anns = await ann.open()
  await write(anns, 'one')
  const { token } = (await at.call('ann', 'POST', `${PATH}/invitations`, { role: 'reader' })).json
  await anns.close()
  const list = collection(ann.client, 'private/', { schema, fields: ['body'] }).find()
  await list.loaded
  await startDevice(at, 'ben')
  await at.call('ben', 'POST', `${PATH}/access`, { invitation: token })
  await expect.poll(() => list.items).toEqual([{ id: ID, fields: { body: 'one' }, waiting: ['user:ben'] }])
  await documentEncryption(await ann.open()).share('user:ben')
  await expect.poll(() => list.items).toEqual([{ id: ID, fields: { body: 'one' } }])
})

it('lowers a role at once, and raises it only on request', async () => {
  const { at, anns, bens } = await startShared()
  await write(bens, ' two')
  await grant(at, 'ben', 'reader')
  await expectMembers(anns, { ann: 'owner', ben: 'reader' })
  await grant(at, 'ben', 'owner')
  await expectWaiting(anns, { who: 'user:ben', role: 'owner', needs: 'confirmation' })
  expect([membersOf(anns).ben, anns.toJSON().body, statusOf(anns).problems]).toEqual(['reader', 'one two', []])
})

it('removes a revoked member, whom a new grant alone does not let in again', async () => {
  const { at, anns } = await startShared()
  await grant(at, 'ben', 'none')
  await expectMembers(anns, { ann: 'owner' })
  await grant(at, 'ben', 'writer')
  await expectWaiting(anns, { who: 'user:ben', role: 'writer', needs: 'confirmation' })
})

it.each(['ann', 'backend'])('closes an unshared document that %s creates for Ann', async (caller) => {
  const at = await startPeople()
  await write(await (await startDevice(at, caller, { person: 'user:ann' })).open(), 'one')
  await expectState(await (await startDevice(at, 'ben')).open(), 'no-access')
  expect((await at.call('ann', 'GET', `${PATH}/access/user:ann`)).json.role).toBe('owner')
})

it('removes a revoked creator, on a device that never saw their grant', async () => {
  const at = await startPeople()
  const [ann, ben] = [await startDevice(at, 'ann'), await startDevice(at, 'ben', trusting)]
  await documentEncryption(await ann.open()).share('user:ben', { role: 'owner' })
  await ann.client.close()
  await grant(at, 'ann', 'none')
  await expectMembers(await ben.open(), { ben: 'owner' })
})

it.each(['revoked', 'erased'])('removes a member who was %s, on a device that never had the document', async (how) => {
  const { at, ann, anns, bens } = await startShared()
  await anns.close()
  await write(bens, ' two')
  if (how === 'revoked') await grant(at, 'ben', 'none')
  else expect((await at.call('backend', 'DELETE', 'people/user:ben')).status).toBe(200)
  const doc = await (await addDevice(at, 'ann', ann)).open()
  await expectMembers(doc, { ann: 'owner' })
  await write(doc, ' secret')
  expect([doc.toJSON().body, statusOf(doc).problems]).toEqual(['one two secret', []])
  expect(await readableWith(bridgeOf(bens).keyring.keys, doc)).not.toContain('secret')
})

it.each(['a group', 'everybody', 'a rule', 'a rule for a group'])(
  'keeps a member who may have a role as %s',
  async (by) => {
    const { at, anns } = await startShared()
    const who = by.includes('group') ? 'group:design' : '*'
    if (by.includes('rule'))
      await at.call('backend', 'PUT', 'access/rules', { documents: 'private/*', who, role: 'reader' })
    else await at.call('ann', 'PUT', `${PATH}/access/${who}`, { role: 'reader' })
    await grant(at, 'ben', 'none')
    await expectUngranted(anns, { who: 'user:ben', granted: 'none' })
    expect(membersOf(anns)).toEqual({ ann: 'owner', ben: 'reader' })
  },
)

it('removes a member who lacks a grant, although their entry does not record that they had one', async () => {
  const { at, anns } = await startShared()
  const { identity } = bridgeOf(await (await startDevice(at, 'cat')).open('private/cat')).keyring
  const set = [memberOf(identity, { id: newMemberId(), role: 'writer', history: true })]
  await postEntry(bridgeOf(anns), bridgeOf(anns).membership!, { set })
  expect(membersOf(anns)).toHaveProperty('cat')
  await expectMembers(anns, { ann: 'owner', ben: 'writer' })
})

it('removes nobody whose grant a restored server has lost, until it is revoked again', async () => {
  const world = await startWorld({})
  const [{ tab }, ben] = [await world.add('ann'), await world.add('ben')]
  await world.add('cat')
  await tab.sharing.share('user:ben', { role: 'reader' })
  await world.backUp()
  for (const who of ['user:ben', 'user:cat']) await tab.sharing.share(who, { role: 'writer' })
  await world.restore()
  await world.browsers[0]!.setOnline(true)
  await until(() => bridgeOf(tab.doc).carrier.isLive && !bridgeOf(tab.doc).carrier.access?.lacking)
  await world.grant(ben.user, 'reader')
  await expectUngranted(tab.doc, { who: 'user:ben', granted: 'reader' }, { who: 'user:cat', granted: 'none' })
  expect(membersOf(tab.doc)).toEqual({ ann: 'owner', ben: 'writer', cat: 'writer' })
  await world.grant('cat', 'writer')
  await expectUngranted(tab.doc, { who: 'user:ben', granted: 'reader' })
  await world.grant('cat', undefined)
  await expectMembers(tab.doc, { ann: 'owner', ben: 'writer' })
})

it('keeps the edits of a removed member that the owner cannot read', async () => {
  const { at, ann, ben, anns, bens } = await startShared({ limits: manual })
  const cat = await startDevice(at, 'cat', trusting)
  const { outbox, membership, carrier } = bridgeOf(bens)
  await documentEncryption(anns).share('user:cat', { role: 'owner', history: false })
  await anns.close()
  await until(() => bridgeOf(bens).membership?.memberNamed('user:cat') !== undefined)
  // Ben's device seals an edit as if it had not heard of the new key.
  outbox.sealer = membership!.sealer
  bens.change(({ body }) => body.insert(3, ' two'))
  outbox.flush()
  await carrier.saved()
  await ben.client.close()
  await documentEncryption(await cat.open()).remove('user:ben')
  const doc = await (await addDevice(at, 'ann', ann)).open()
  await expectMembers(doc, { ann: 'owner', cat: 'owner' })
  expect([doc.toJSON().body, statusOf(doc).problems]).toEqual(['one two', []])
})

it('reads the grants only when they may have changed', async () => {
  const { ann, anns, bens } = await startShared()
  await write(await ann.open('private/own'), 'own')
  await check(anns)
  const requests = vi.spyOn(globalThis, 'fetch')
  await ann.restart()
  const [own, shared] = [await ann.open('private/own'), await ann.open()]
  await write(bens, ' two')
  await expectBody(shared, 'one two')
  async function checkBoth(): Promise<void> {
    for (const doc of [own, shared]) {
      await until(() => doc.status.connection === 'live')
      await bridgeOf(doc).keyring.catchUp()
      await check(doc)
    }
  }
  // A request that the disconnect interrupted would rightly be repeated.
  await checkBoth()
  await ann.disconnect()
  await ann.connect()
  await checkBoth()
  const paths = requests.mock.calls.map(([url]) => new URL(`${url}`).pathname)
  requests.mockRestore()
  expect(paths.filter((path) => path.includes('/access'))).toEqual([`/v1/${PATH}/access`])
})

async function startPending(options = {}) {
  const shared = await startShared()
  await documentEncryption(shared.anns).share('user:cat', { allowPending: true, ...options })
  expect(statusOf(shared.anns).waiting).toEqual([{ who: 'user:cat', role: 'writer', needs: 'keys' }])
  return shared
}

it('completes a pending share on another device, with no more than the confirmed role', async () => {
  const { at, ann, anns } = await startPending({ history: false })
  await documentEncryption(anns).remove('user:ben')
  await anns.close()
  await grant(at, 'cat', 'owner')
  const doc = await (await addDevice(at, 'ann', ann, { limits: { identityCheckMs: 50 } })).open()
  await expectBody(await (await startDevice(at, 'cat', trusting)).open(), 'one')
  expect(bridgeOf(doc).membership?.memberNamed('user:cat')).toMatchObject({ role: 'writer', history: false })
})

it('asks another owner to confirm a pending share once the person has keys', async () => {
  const { at, anns, bens } = await startPending()
  await documentEncryption(anns).share('user:ben', { role: 'owner' })
  await anns.close()
  await expectWaiting(bens, { who: 'user:cat', role: 'writer', needs: 'keys' })
  await startDevice(at, 'cat')
  await bridgeOf(bens).keyring.catchUp()
  await expectWaiting(bens, { who: 'user:cat', role: 'writer', needs: 'confirmation' })
  expect(membersOf(bens)).not.toHaveProperty('cat')
})

it.each(['withdrawn', 'revoked', 'completed and removed', 'for another fingerprint'])(
  'lets no grant complete a share that was %s',
  async (how) => {
    const { at, anns } = await startPending(how.includes('fingerprint') ? { fingerprint: 'AAAA' } : {})
    if (how === 'revoked') await grant(at, 'cat', 'none')
    if (how === 'withdrawn') await documentEncryption(anns).remove('user:cat')
    if (how === 'revoked') await expectWaiting(anns)
    await startDevice(at, 'cat')
    await bridgeOf(anns).keyring.catchUp()
    if (how.includes('removed')) {
      await until(() => 'cat' in membersOf(anns))
      await documentEncryption(anns).remove('user:cat')
    }
    await grant(at, 'cat', 'writer')
    await expectWaiting(anns, { who: 'user:cat', role: 'writer', needs: 'confirmation' })
    expect(membersOf(anns)).toEqual({ ann: 'owner', ben: 'writer' })
  },
)

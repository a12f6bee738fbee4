// Integration test: many key exchanges.
/** An owner changes the members after a restore, before another has brought back the end of the key log. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { Inbox } from '../../src/encrypted/document/inbox.ts'
import type { ReplicaState } from '../../src/local/replica-state.ts'
import { bridgeOf, problemsOf, readableWith } from './carriers.ts'
import { expectMembers, statusOf } from './members.ts'
import { expectBody, expectState, until, write } from './support.ts'
import { type Browser, startWorld } from './world.ts'

/** Only Ann's device has the change that the backup lacks. Ben is another owner. */
async function loseChange(change: (ann: Browser) => Promise<void>) {
  const world = await startWorld({})
  const [ann, ben, cat, dan] = [
    await world.add('ann'),
    await world.add('ben'),
    await world.add('cat'),
    await world.add('dan'),
  ]
  await ann.tab.sharing.share('user:ben', { role: 'owner' })
  for (const who of ['user:cat', 'user:dan']) await ann.tab.sharing.share(who)
  await write(ann.tab.doc, 'a')
  for (const each of [ben, cat, dan]) await expectBody(each.tab.doc, 'a').then(() => each.setOnline(false))
  await world.backUp()
  await change(ann)
  await world.restore()
  return { world, ann, ben, cat, dan }
}

const demoteCat = ({ tab }: Browser) => tab.sharing.share('user:cat', { role: 'reader' })

it('tells members whom the server has shut out from removed ones', async () => {
  const { ann } = await loseChange(demoteCat)
  await ann.setOnline(true)
  const suspended = () => statusOf(ann.tab.doc).members.flatMap(({ who, isSuspended }) => (isSuspended ? who : []))
  await expect.poll(suspended).toEqual(['user:ben', 'user:cat', 'user:dan'])
  expect(statusOf(ann.tab.doc).ungranted).toEqual([])
  await ann.tab.sharing.share('user:ben')
  expect(suspended()).toEqual(['user:cat', 'user:dan'])
})

it.each([
  ['a demotion', demoteCat, { cat: 'reader' }],
  ['another removal', ({ tab }: Browser) => tab.sharing.remove('user:cat'), {}],
])('merges a removal with %s that the server had lost', async (_, change, rest) => {
  const { world, ann, ben, dan } = await loseChange(change)
  await ben.setOnline(true)
  await ben.tab.sharing.remove('user:dan')
  await write(ben.tab.doc, 'b')
  await ann.setOnline(true)
  await until(() => bridgeOf(ann.tab.doc).carrier.isLive && !bridgeOf(ann.tab.doc).carrier.access?.lacking)
  await world.grant('ben', 'owner')
  await ben.restart()
  for (const { tab } of [ann, ben]) {
    await expectMembers(tab.doc, { ann: 'owner', ben: 'owner', ...rest })
    await expectState(tab.doc, 'ready')
    await expectBody(tab.doc, 'ab')
  }
  await write(ann.tab.doc, ' secret')
  await expectBody(ben.tab.doc, 'ab secret')
  expect(await readableWith(bridgeOf(dan.tab.doc).keyring.keys, ann.tab.doc)).not.toContain('secret')
})

it.each([
  ['a change of role', (ben: Browser) => ben.tab.sharing.share('user:dan', { role: 'reader' })],
  ['the removal of the other owner', (ben: Browser) => ben.tab.sharing.remove('user:ann')],
])('leaves the decision to an owner if merging would lose %s', async (_, change) => {
  const { world, ann, ben } = await loseChange(demoteCat)
  await ben.setOnline(true)
  await change(ben)
  await world.grant('ann', 'owner')
  await ann.setOnline(true)
  await until(() => bridgeOf(ann.tab.doc).carrier.isLive && !bridgeOf(ann.tab.doc).carrier.access?.lacking)
  await world.grant('ben', 'owner')
  await ben.restart()
  for (const { tab } of [ann, ben]) {
    await expectState(tab.doc, 'forked')
    await replicaOfDocument(tab.doc).sharing.check()
    expect(statusOf(tab.doc).state).toBe('forked')
  }
})

it('keeps one branch if two owners resolve a fork at the same time', async () => {
  const { world, ann, ben } = await loseChange(demoteCat)
  await ben.setOnline(true)
  await ben.tab.sharing.share('user:dan', { role: 'reader' })
  await ann.setOnline(true)
  await until(() => bridgeOf(ann.tab.doc).carrier.isLive && !bridgeOf(ann.tab.doc).carrier.access?.lacking)
  await world.grant('ben', 'owner')
  await ben.restart()
  const tabs = [ann.tab, ben.tab]
  for (const { doc } of tabs) await expectState(doc, 'forked')
  await Promise.all(tabs.map(({ sharing }) => sharing.resolveFork()))
  for (const [i, { doc }] of tabs.entries()) {
    expect(statusOf(doc).state).toBe('ready')
    await write(doc, `${i}`)
    await expectBody(tabs[1 - i]!.doc, ['a0', 'a01'][i]!)
  }
  const overriding = bridgeOf(ann.tab.doc).membership?.held.log.nodes.filter(({ entry }) => entry.overrides.length > 0)
  expect(overriding).toHaveLength(1)
})

it('keeps a readable copy of a document that was replaced while it was closed', async () => {
  const world = await startWorld({})
  const [ann, ben] = [await world.add('ann'), await world.add('ben')]
  await ben.setOnline(false)
  await world.backUp()
  await write(ann.tab.doc, 'lost')
  await ann.close()
  await world.restore()
  await ben.setOnline(true)
  await write(ben.tab.doc, 'other')
  await ben.tab.sharing.share('user:ann')
  ann.line.restore()
  // Keeps the first reading back until the server has reported the other document.
  const { read } = Inbox.prototype
  const slow = vi.spyOn(Inbox.prototype, 'read').mockImplementation(async function (this: Inbox, ...given) {
    await reported
    return read.apply(this, given)
  })
  onTestFinished(() => slow.mockRestore())
  let reported: Promise<void> | undefined
  await ann.restart((doc) => {
    const { carrier } = bridgeOf(doc)
    reported = until(
      () => carrier.refusedCount > 0 || (carrier.state as ReplicaState<never>)?.remote?.state === 'refused',
    )
  })
  await expect.poll(() => ann.tab.doc.refused.list).toMatchObject([{ value: { body: 'lost' } }])
})

it('restores the server from a copy with private edits only after the person has shared them', async () => {
  const world = await startWorld({})
  const [ann, ben] = [await world.add('ann'), await world.add('ben')]
  await ben.setOnline(false)
  ben.tab.doc.change(({ title }) => title.set('secret'))
  await write(ann.tab.doc, 'a')
  await ann.tab.sharing.share('user:ben', { role: 'owner' })
  await world.backUp()
  const phone = await world.add('ann')
  await expectBody(phone.tab.doc, 'a')
  await phone.setOnline(false)
  await write(ann.tab.doc, 'b')
  await ben.setOnline(true)
  await expectState(ben.tab.doc, 'conflict')
  const { carrier } = bridgeOf(ben.tab.doc)
  await until(() => carrier.isLive)
  // As after the merge of a snapshot, the copy cannot be separated from the edits.
  carrier.doc.compact()
  await world.restore()
  await ben.setOnline(true)
  await until(() => carrier.isLive)
  await phone.setOnline(true)
  await until(() => bridgeOf(phone.tab.doc).carrier.isLive)
  await bridgeOf(phone.tab.doc).read()
  expect([phone.tab.doc.toJSON(), problemsOf(phone.tab.doc)]).toEqual([{ body: 'a' }, []])
  await ben.tab.sharing.accept({ privateEdits: 'share' })
  await expect.poll(() => phone.tab.doc.toJSON()).toEqual({ body: 'ab', title: 'secret' })
})

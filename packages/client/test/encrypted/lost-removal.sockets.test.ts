/** A restore loses the removal of a writer, who then writes again. */
import { expect, it, vi } from 'vitest'
import { bridgeOf, compact, kindsOf, manual, problemsOf } from './carriers.ts'
import { expectBody, until, write } from './support.ts'
import { type Browser, startWorld } from './world.ts'

const ENVELOPES = ['loose', 'packed by the removed writer']

/** Ben and then Cat write on a server that has lost Ben's removal. Ann, who removed him, is still offline. */
async function writeAfterLostRemoval() {
  // Packing changes who has signed an edit, and even `saved()` may pack. So these three edits stay below the limit.
  const world = await startWorld({ ...manual, looseEnvelopesMax: 4 })
  const [ann, ben, cat] = [await world.add('ann'), await world.add('ben'), await world.add('cat')]
  for (const who of ['user:ben', 'user:cat']) await ann.tab.sharing.share(who)
  await write(ann.tab.doc, 'a')
  for (const guest of [ben, cat]) await expectBody(guest.tab.doc, 'a').then(() => guest.setOnline(false))
  await world.backUp()
  await ann.tab.sharing.remove('user:ben')
  await world.restore()
  for (const [guest, before, word] of [
    [ben, 'a', 'b'],
    [cat, 'ab', 'c'],
  ] as const) {
    await guest.setOnline(true)
    await expectBody(guest.tab.doc, before)
    await write(guest.tab.doc, word)
    await guest.setOnline(false)
  }
  return { world, ann, ben, cat }
}

async function packAll(browser: Browser): Promise<void> {
  const { doc } = browser.tab
  await browser.setOnline(true)
  await expectBody(doc, 'abc')
  await until(() => bridgeOf(doc).canMaintain)
  doc.change(({ title }) => title.set('the fourth edit'))
  await doc.saved()
  await compact(doc)
  expect(kindsOf(doc)).toEqual(['pack'])
  await browser.setOnline(false)
}

/** Ann brings the removal back, and cannot read what was written meanwhile. */
async function returnRemoval(envelopes: string) {
  const { world, ann, ben, cat } = await writeAfterLostRemoval()
  if (envelopes === 'packed by the removed writer') await packAll(ben)
  if (envelopes === 'with a later edit') await ben.setOnline(true).then(() => write(ben.tab.doc, 'x'))
  await ann.setOnline(true)
  await expect.poll(() => problemsOf(ann.tab.doc)).toContain('unauthorized')
  await until(() => ann.tab.doc.status.connection === 'live' && !bridgeOf(ann.tab.doc).carrier.access?.lacking)
  expect(ann.tab.doc.toJSON().body).toBe('a')
  await world.grant('cat', 'writer')
  return { ann, cat }
}

async function expectKept(ann: Browser): Promise<void> {
  await expectBody(ann.tab.doc, 'abc')
  await ann.tab.sharing.discardRejected()
  await ann.restart()
  await expectBody(ann.tab.doc, 'abc')
  expect(problemsOf(ann.tab.doc)).toEqual([])
  expect(ann.tab.sharing.status.members.map(({ who }) => who).sort()).toEqual(['user:ann', 'user:cat'])
}

it.for(ENVELOPES)('keeps what a member had accepted, without waiting for compaction: %s', async (envelopes) => {
  const { ann, cat } = await returnRemoval(envelopes)
  const compaction = vi.spyOn(bridgeOf(cat.tab.doc), 'compact').mockResolvedValue()
  await cat.setOnline(true)
  await expectKept(ann)
  compaction.mockRestore()
})

it.for(ENVELOPES)('keeps it if the removal arrives before the member has read their copy: %s', async (envelopes) => {
  const { ann, cat } = await returnRemoval(envelopes)
  await cat.close()
  cat.line.restore()
  await cat.restart((doc) => {
    const { keyring, carrier } = bridgeOf(doc)
    vi.spyOn(keyring, 'settled').mockImplementation(() => until(() => carrier.isLive))
  })
  await expectKept(ann)
})

it.for(ENVELOPES)('lets an owner keep it if no such member returns: %s', async (envelopes) => {
  const { ann } = await returnRemoval(envelopes)
  await ann.tab.sharing.keepRejected()
  await expectKept(ann)
})

it('keeps it even if an owner has discarded the rejected envelopes', async () => {
  const { ann, cat } = await returnRemoval('loose')
  await ann.tab.sharing.discardRejected()
  await cat.setOnline(true)
  await expectKept(ann)
  await expect.poll(() => problemsOf(cat.tab.doc)).toEqual([])
})

it('keeps nothing that reaches a member together with the removal', async () => {
  const { ann, cat } = await returnRemoval('with a later edit')
  await cat.setOnline(true)
  await expectKept(ann)
})

it('keeps the edits of a removed writer that a member packed while the removal was lost', async () => {
  const { ann, cat } = await writeAfterLostRemoval()
  await packAll(cat)
  await ann.setOnline(true)
  await expectBody(ann.tab.doc, 'abc')
  expect(problemsOf(ann.tab.doc)).toEqual([])
  expect(ann.tab.sharing.status.members.map(({ who }) => who).sort()).toEqual(['user:ann', 'user:cat'])
})

/** The option `lostDocuments`, for applications that have sign-in but no roles. */
import { expect, test } from 'vitest'
import { type Site, startSite } from './set-back-site.ts'

const nothing = async () => {}
const create = (site: Site) => site.create('old')
const addRules = (site: Site) => site.beginWithRules('ann', 'ben')
async function share(site: Site): Promise<void> {
  await create(site)
  await site.grant('ann', 'owner')
  await site.grant('ben', 'writer')
}

test.each([
  [undefined, 'a missing document', 'closed', nothing],
  ['open', 'a missing document', 'open', nothing],
  ['open', 'an outdated document', 'open', create],
  ['open', 'a document with grants', 'closed', share],
  ['open', 'a document of a tenant with rules', 'closed', addRules],
] as const)('with lostDocuments %s, %s comes back %s', async (lostDocuments, _, expected, beforeBackup) => {
  const site = await startSite({ lostDocuments })
  await beforeBackup(site)
  await site.backUp()
  await site.write('lost')
  const ann = await site.open('ann')
  await expect.poll(ann.items).toContain('lost')
  await ann.close()
  await site.restore('new id')
  await site.open('ann')
  await expect.poll(() => site.read()).toContain('lost')
  const { status } = await site.call('ben', 'GET', 'docs/plan')
  expect([await site.isClosed(), status]).toEqual(expected === 'open' ? [false, 200] : [true, 403])
})

test('a document does not come back open if new documents are private', async () => {
  const site = await startSite({ lostDocuments: 'open', newDocuments: 'private' })
  await site.backUp()
  await site.write('lost')
  await site.grant('ann', 'writer')
  const ann = await site.open('ann')
  await expect.poll(ann.items).toContain('lost')
  await ann.close()
  await site.restore('new id')
  await site.open('ann')
  await expect.poll(() => site.read()).toContain('lost')
  expect((await site.call('ben', 'GET', 'docs/plan')).status).toBe(403)
})

test('an unknown value is refused', async () => {
  await expect(startSite({ lostDocuments: 'opened' as never })).rejects.toThrow('must be closed or open')
})

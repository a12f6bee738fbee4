/** A document is missing from the backup: who brings it back, who owns it then, and what the other devices do. */
import { expect, test } from 'vitest'
import { type Site, startSite } from './set-back-site.ts'

const OFTEN = { interval: 5 }

async function edit(site: Site, who: string, item: string, isSeeded = false): Promise<void> {
  const { doc, add, items, close } = await site.open(who, isSeeded)
  await expect.poll(() => doc.status.connection, OFTEN).toBe('live')
  add(item)
  await doc.saved()
  await expect.poll(items, OFTEN).toEqual(await site.read())
  await close()
}

async function withRules(): Promise<Site> {
  const site = await startSite()
  for (const who of ['ann', 'ben']) await site.rule('*', `user:${who}`, 'writer')
  await site.backUp()
  return site
}

async function expectKept(site: Site, who: string): Promise<void> {
  const { client, close } = site.connect(who)
  expect(await client.unsent()).toEqual(['plan'])
  await expect(client.forget('plan')).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
  await close()
}

test.each(['plain', 'seeded', 'over HTTP'])('its creator brings it back and owns it: %s', async (how) => {
  const site = await withRules()
  if (how === 'over HTTP') await site.create('http', 'ann')
  await edit(site, 'ann', 'a', how === 'seeded')
  await site.grant('ben', 'writer')
  await edit(site, 'ann', 'b', how === 'seeded')
  const before = await site.read()
  await site.restore('new id')
  const { doc } = await site.open('ann', how === 'seeded')
  await expect.poll(() => site.read(), OFTEN).toEqual(before)
  await expect.poll(() => doc.status, OFTEN).toMatchObject({ connection: 'live', lastError: undefined })
  expect([await site.owners(), await site.isClosed()]).toEqual([['ann'], true])
})

test('a writer who began it offline as well brings it back without owning it', async () => {
  const site = await withRules()
  await edit(site, 'ann', 'a')
  await site.restart(async () => {
    const { add, close } = await site.open('ben')
    add('offline')
    await close()
  })
  await edit(site, 'ben', 'b')
  await edit(site, 'ann', 'only with ann')
  await site.restore('new id')
  await site.open('ben')
  await expect.poll(() => site.read(), OFTEN).toEqual(['a', 'b', 'offline'])
  expect([await site.owners(), await site.isClosed(), await site.read('ben')]).toEqual([[], true, []])
  expect((await site.call('ben', 'DELETE', 'docs/plan')).status).toBe(403)

  const ann = await site.open('ann')
  await expect.poll(() => ann.doc.access.role, OFTEN).toBe('none')
  expect(site.logged()).toContain('the device belongs to user:ann, who claims to have been an owner')
  expect(site.logged()).toContain('has no owner; a device of user:ann claims previous ownership')
  await ann.close()
  const closed = site.connect('ann')
  expect(await closed.client.unsent()).toEqual(['plan'])
  await closed.close()
  await site.grant('ann', 'owner')
  await site.open('ann')
  await expect.poll(() => site.read(), OFTEN).toContain('only with ann')
})

test.each(['writer', 'none'])('somebody whose last role was %s gets none by bringing it back', async (role) => {
  const site = await startSite()
  await edit(site, 'ann', 'a')
  await site.grant('ben', 'writer')
  await edit(site, 'ben', 'b')
  const ben = await site.open('ben')
  await expect.poll(() => ben.doc.status.connection, OFTEN).toBe('live')
  await site.grant('ben', role)
  await expect.poll(() => ben.doc.access.role, OFTEN).toBe(role)
  await ben.close()
  await site.restore('new id')
  await site.open('ben')
  await expect.poll(() => site.read(), OFTEN).toEqual(['a', 'b'])
  const { documents } = (await site.call('backend', 'GET', 'people/user:ben')).json
  expect([await site.read('ben'), documents, await site.isClosed()]).toEqual([[], [], true])
})

test('whoever creates the id anew owns it, and the copy of the first creator is kept and reported', async () => {
  const site = await withRules()
  await edit(site, 'ann', 'only copy')
  await site.restore('new id')
  await edit(site, 'ben', 'another')
  const ann = await site.open('ann')
  await expect.poll(() => ann.doc.refused.list, OFTEN).toMatchObject([{ value: { items: ['only copy'] } }])
  expect(await site.owners()).toEqual(['ben'])
  expect(site.logged()).toMatch(/a device has an incarnation of .* the device belongs to user:ann/)
  await ann.close()
  await expectKept(site, 'ann')
})

test('a device that is shut out without a restore has nothing to keep', async () => {
  const site = await withRules()
  await edit(site, 'ann', 'a')
  await site.grant('cy', 'writer')
  await edit(site, 'cy', 'c')
  await site.grant('cy', 'none')
  const { doc, client } = await site.open('cy')
  await expect.poll(() => doc.access.role, OFTEN).toBe('none')
  await doc.close()
  expect(await client.unsent()).toEqual([])
  expect(site.logged()).not.toContain('a device has')
})

test.each(['new id', 'same id'] as const)('a copy is set aside for a document of another type: %s', async (how) => {
  const site = await startSite()
  await edit(site, 'ann', 'only copy')
  await site.restore(how)
  await site.call('eve', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  await site.call('eve', 'PUT', 'docs/plan/access/user:ann', { role: 'writer' })
  const { doc, close } = await site.open('ann')
  await expect.poll(() => doc.refused.list, OFTEN).toMatchObject([{ value: { items: ['only copy'] } }])
  await expect.poll(() => doc.status.lastError?.message, OFTEN).toContain('of type "lww"')
  expect(site.logged()).toContain('a device has an incarnation of')
  await close()
  await expectKept(site, 'ann')
})

test('an open document goes on when a restore has undone its deletion', async () => {
  const site = await startSite()
  await edit(site, 'ann', 'a')
  await site.backUp()
  const { doc, add } = await site.open('ann')
  add('b')
  await doc.saved()
  await site.remove()
  await expect.poll(() => doc.status.lastError?.message, OFTEN).toContain('deleted')
  await site.restore('new id')
  await expect.poll(() => doc.status, OFTEN).toMatchObject({ connection: 'live', lastError: undefined })
  await expect.poll(() => site.read(), OFTEN).toEqual(['a', 'b'])
})

test('what the server keeps about a person includes suspended roles', async () => {
  const site = await startSite()
  await edit(site, 'ann', 'a')
  await site.grant('ann', 'owner')
  await site.grant('cy', 'writer')
  await site.backUp()
  await site.grant('dan', 'reader')
  await edit(site, 'ann', 'b')
  await site.restore('new id')
  await site.open('ann')
  await expect.poll(site.isClosed, OFTEN).toBe(true)
  const { documents } = (await site.call('backend', 'GET', 'people/user:cy')).json
  expect(documents).toMatchObject([{ id: 'plan', role: 'none', suspendedRole: 'writer' }])
})

// Release test: takes over ten seconds.
/** A store goes back in time, and devices have changes that it lacks. */
import { defineSchema, list } from '@joinery/core'
import { expect, test } from 'vitest'
import { type Site, startSite } from './set-back-site.ts'

const OFTEN = { interval: 5 }

/** Brings a device up to date, and adds items there. */
async function visit(site: Site, who: string, ...added: string[]): Promise<void> {
  const { doc, add, items, close } = await site.open(who)
  await expect.poll(items, OFTEN).toEqual(expect.arrayContaining(await site.read()))
  await expect.poll(() => doc.status.connection, OFTEN).toBe('live')
  for (const item of added) add(item)
  await doc.saved()
  await close()
}

/** Ann owns the document, Ben writes and Eve reads. */
async function backedUp(): Promise<Site> {
  const site = await startSite()
  await visit(site, 'ann', 'a')
  for (const [user, role] of Object.entries({ ann: 'owner', ben: 'writer', eve: 'reader' }))
    await site.grant(user, role)
  await site.restart()
  await site.write('h1')
  await site.backUp()
  return site
}

test.each(['same id', 'running'] as const)('a store that is written past a position is recovered: %s', async (how) => {
  const site = await backedUp()
  await site.write('h2')
  await site.grant('eve', 'none')
  await visit(site, 'ann', 'secret')
  await site.restore(how)
  for (const item of ['h3', 'h4', 'h5']) await site.write(item)
  await visit(site, 'ben', 'b1', 'b2')
  const ann = await site.open('ann')
  const all = ['a', 'b1', 'b2', 'h1', 'h2', 'h3', 'h4', 'h5', 'secret']
  await expect.poll(() => site.read(), OFTEN).toEqual(all)
  await expect.poll(ann.items, OFTEN).toEqual(all)
  expect(await site.read('eve')).toEqual([])
})

test('a device whose changes another one has brought back gets what was written before its position', async () => {
  const site = await backedUp()
  await visit(site, 'ann', '1', '2', '3', '4')
  await visit(site, 'ben')
  await site.restore('same id')
  await site.write('early')
  const ann = await site.open('ann')
  await expect.poll(() => site.read(), OFTEN).toContain('4')
  for (const item of ['5', '6', '7']) ann.add(item)
  await ann.doc.saved()
  const ben = await site.open('ben')
  await expect.poll(ben.items, OFTEN).toEqual(await site.read())
})

test('a connected device brings back what a running server has lost', async () => {
  const site = await backedUp()
  const ann = await site.open('ann')
  ann.add('later')
  await ann.doc.saved()
  await site.restore('running')
  await expect.poll(site.logged, OFTEN).toContain('went back from version')
  await expect.poll(() => site.read(), OFTEN).toEqual(['a', 'h1', 'later'])
})

test('rights in a bounded counter outlast the run of a server', async () => {
  const site = await backedUp()
  const count = async (type: string): Promise<number> => {
    await site.restart()
    const ops = [{ path: ['stock'], of: 'bcounter', type, by: 3 }]
    return (await site.call('backend', 'POST', 'docs/plan/ops', { type: 'doc', ops })).status
  }
  expect([await count('increment'), await count('decrement'), await count('decrement')]).toEqual([200, 200, 409])
})

/** Ben has a change of Ann that the server has lost. */
async function writerAhead() {
  const site = await backedUp()
  await visit(site, 'ann', 'lost')
  await visit(site, 'ben')
  await site.restore('new id')
  const ben = await site.open('ben')
  await expect.poll(() => ben.doc.status.lastError?.message, OFTEN).toContain('the server has lost changes')
  return { site, ben }
}

test('the only copy is reported, and is not forgotten', async () => {
  const { site, ben } = await writerAhead()
  expect(site.logged()).toContain('a device has changes of')
  await ben.close()
  const { client } = site.connect('ben')
  expect(await client.unsent()).toEqual(['plan'])
  await expect(client.forget('plan')).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
})

test.each(['connected', 'away'])('a writer that becomes an owner while %s brings its copy back', async (when) => {
  const { site, ben: before } = await writerAhead()
  if (when === 'away') await before.close()
  await site.grant('ben', 'owner')
  const ben = when === 'away' ? await site.open('ben') : before
  await expect.poll(() => site.read(), OFTEN).toContain('lost')
  await expect.poll(() => ben.doc.status.lastError, OFTEN).toBeUndefined()
  await ben.doc.close()
  expect(await ben.client.unsent()).toEqual([])
})

test("a writer's edits are saved once an owner has brought back what they follow", async () => {
  const { site, ben } = await writerAhead()
  ben.add('new')
  await site.open('ann')
  await expect.poll(() => site.read(), OFTEN).toEqual(['a', 'h1', 'lost', 'new'])
  await expect.poll(() => ben.doc.status, OFTEN).toMatchObject({ connection: 'live', pending: 0, lastError: undefined })
})

test('a copy comes back although a snapshot has arrived while edits were waiting', async () => {
  const { site, ben: first } = await writerAhead()
  first.add('waiting')
  await first.close()
  await site.write('h2')
  await site.compact()
  const ben = await site.open('ben')
  await expect.poll(ben.items, OFTEN).toContain('h2')
  await site.grant('ben', 'owner')
  await expect.poll(() => site.read(), OFTEN).toEqual(['a', 'h1', 'h2', 'lost', 'waiting'])
  await expect.poll(() => ben.doc.status, OFTEN).toMatchObject({ connection: 'live', pending: 0, lastError: undefined })
})

async function expectSetAside(site: Site, items: readonly string[]): Promise<void> {
  const ann = await site.open('ann')
  await expect.poll(() => ann.doc.refused.list, OFTEN).toMatchObject([{ value: { items } }])
  await ann.close()
  const { client } = site.connect('ann')
  expect(await client.unsent()).toEqual(['plan'])
  await expect(client.forget('plan')).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
  expect(site.logged()).toContain('a device has an incarnation of')
  expect((await site.call('backend', 'GET', 'docs/plan')).status).toBe(410)
}

test.each(['new id', 'same id', 'running'] as const)(
  'a deletion in the backup does not end the document that was created after it: %s',
  async (how) => {
    const site = await startSite()
    await site.create('old', 'ann')
    await site.remove()
    await site.backUp()
    await site.create('new', 'ann')
    await visit(site, 'ann', 'only copy')
    await site.restore(how)
    await expectSetAside(site, ['new', 'only copy'])
  },
)

test('a document that is missing from the backup stays deleted if its id is created and deleted', async () => {
  const site = await startSite()
  await visit(site, 'ann', 'unwanted')
  await site.remove()
  await site.restore('new id')
  expect([await site.remove(), await site.create('', 'ann'), await site.remove()]).toEqual([404, 201, 200])
  await expectSetAside(site, ['unwanted'])
})

test.each([1, 2])('a device is told that its document was deleted, %i deletions before the backup', async (times) => {
  const site = await startSite()
  await visit(site, 'ann', 'a')
  await site.remove()
  if (times === 2) await site.create('b', 'ann').then(site.remove)
  await site.backUp()
  await site.restore('new id')
  const { doc, items } = await site.open('ann')
  await expect.poll(() => doc.status.lastError?.message, OFTEN).toContain('deleted')
  expect([items(), doc.refused.list]).toEqual([['a'], []])
})

test('an idle copy stays on the device until the restored store has confirmed it', async () => {
  const site = await backedUp()
  await visit(site, 'ann', 'only here')
  await site.restore('new id')
  const before = site.connect('ann')
  // Its record comes after that of the plan, so its removal shows that the plan was considered.
  const confirmed = before.client.open('scratch', defineSchema({ items: list() }))
  await confirmed.ready
  confirmed.change(({ items }) => items.push('x'))
  await confirmed.saved()
  await before.close()

  const { storage, close } = site.connect('ann', -1)
  const names = async () => (await storage.values('client/doc/')).map(({ name }) => name)
  await expect.poll(names, OFTEN).toEqual(['client/doc/["acme","plan"]'])
  await close()
  await site.open('ann')
  await expect.poll(() => site.read(), OFTEN).toContain('only here')
})

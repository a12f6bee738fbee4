/** A list brings back the documents that a restored server has lost, although nobody opens them. */
import { collection } from '@joinery/client'
import { defineSchema, list, lww } from '@joinery/core'
import { expect, test } from 'vitest'
import { type Site, startSite } from './set-back-site.ts'

const schema = defineSchema({ items: list(), title: lww<string>() })

/** Ann writes documents, and closes her client. */
async function write(site: Site, ids: readonly string[], title: string): Promise<void> {
  const { client, close } = site.connect('ann')
  for (const id of ids) {
    const doc = client.open(id, schema)
    await doc.loaded
    doc.change((root) => root.title.set(title))
    await doc.saved()
  }
  await close()
}

function openList(site: Site) {
  const { client } = site.connect('ann')
  const found = collection(client, 'plans/', { schema, fields: ['title'] }).find()
  return { found, titles: () => found.items.map(({ id, fields }) => `${id} ${fields.title}`).sort() }
}

const statusOf = async (site: Site, id: string, who = 'backend') =>
  (await site.call(who, 'GET', `docs/${encodeURIComponent(id)}`)).status

test.each(['before', 'after'])('a list that is opened %s the restore shows everything again', async (when) => {
  const site = await startSite()
  await write(site, ['plans/old'], 'first')
  await site.backUp()
  const added = Array.from({ length: 20 }, (_, i) => `plans/${i}`)
  await write(site, ['plans/old', ...added, 'other'], 'second')
  const early = when === 'before' ? openList(site) : undefined
  await early?.found.loaded
  await site.restore('new id')
  const { titles } = early ?? openList(site)
  for (const id of added) await expect.poll(() => statusOf(site, id)).toBe(200)
  await expect.poll(titles).toEqual(['plans/old', ...added].map((id) => `${id} second`).sort())
  expect(await statusOf(site, 'other')).toBe(404)
})

test('a private document comes back to its owner, and not to others', async () => {
  const site = await startSite()
  await site.backUp()
  await write(site, ['plans/a'], 'secret')
  await site.restore('new id')
  const { titles } = openList(site)
  await expect.poll(() => statusOf(site, 'plans/a')).toBe(200)
  await expect.poll(titles).toEqual(['plans/a secret'])
  expect([await statusOf(site, 'plans/a', 'ann'), await statusOf(site, 'plans/a', 'ben')]).toEqual([200, 403])
})

test('a document that the backup has as deleted stays deleted', async () => {
  const site = await startSite()
  await write(site, ['plans/a'], 'deleted')
  await site.call('backend', 'DELETE', 'docs/plans%2Fa')
  await site.backUp()
  await write(site, ['plans/b'], 'kept')
  await site.restore('new id')
  await expect.poll(openList(site).titles).toEqual(['plans/b kept'])
  expect(await statusOf(site, 'plans/a')).toBe(410)
})

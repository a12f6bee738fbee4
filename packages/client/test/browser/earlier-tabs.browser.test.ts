// Release test: takes several seconds in a browser.
/** A storage of format 5, beside a tab of the release that wrote it. Another storage stands in for that tab. */
import type { Page } from 'playwright-core'
import { expect, it, vi } from 'vitest'
import { dump, restore } from '../../../storage/test/indexeddb/raw.ts'
import { sdkPages } from './pages.ts'

const { line, started, stored } = sdkPages({ splitting: true })
const named = (name: string) => ({ nodeId: name, database: name, id: name })
const databasesOf = (page: Page) => page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name))

async function earlierTab(name: string, anchor?: string) {
  const tab = await started({ ...named(name), database: `${name}-source` })
  const { page } = tab
  const database = `joinery-pages:${name}`
  await page.evaluate(
    (lock) => new Promise((held) => navigator.locks.request(lock, () => new Promise(() => held(true)))),
    `${database}/actor/earlier`,
  )
  return {
    leave: tab.leave,
    erase: () => page.evaluate((names) => void names.map((each) => indexedDB.deleteDatabase(each)), [name, database]),
    content: () => dump(page, database),
    async edit(label: string) {
      await tab.edit([label])
      await tab.durable()
      const { stores } = await dump(page, `joinery-6:${name}-source`)
      const entries = stores.values!.entries.filter(({ key }) => key !== 'client/anchor')
      if (anchor) entries.push({ key: 'client/anchor', value: anchor })
      await page.evaluate((each) => void indexedDB.deleteDatabase(each), database)
      await restore(page, database, { version: 5, stores: { ...stores, values: { ...stores.values!, entries } } })
    },
  }
}

it('leaves the database to an open tab, and takes its later edits when it closes', async () => {
  line().cut()
  const earlier = await earlierTab('beside')
  await earlier.edit('before')
  const before = await earlier.content()
  const tab = await started(named('beside'))
  expect(await tab.state()).toMatchObject({ items: ['before'], pending: 1, durable: true })
  await tab.edit(['new'])
  await tab.durable()
  expect(await earlier.content()).toEqual(before)

  await earlier.edit('after')
  await earlier.leave()
  await tab.until(({ items }) => items.length === 3, 'the last edit of the earlier tab')
  await vi.waitFor(async () => expect(await databasesOf(tab.page)).not.toContain('joinery-pages:beside'))
  line().restore()
  expect(await tab.saved()).toBeUndefined()
  const { items, visits } = await stored('beside')
  expect([items.toSorted(), visits]).toEqual([['after', 'before', 'new'], 3])
})

it('imports nothing that the application has erased by deleting the anchor', async () => {
  line().cut()
  const earlier = await earlierTab('erased', 'a deleted anchor')
  await earlier.edit('private')
  await earlier.leave()
  const tab = await started(named('erased'))
  expect((await tab.state()).items).toEqual([])
  await vi.waitFor(async () => expect(await databasesOf(tab.page)).not.toContain('joinery-pages:erased'))
})

it('refuses to erase the storage until the earlier tab has closed, which would write it back', async () => {
  const earlier = await earlierTab('refused')
  await earlier.edit('private')
  const tab = await started(named('refused'))
  expect(await tab.erase('refused')).toBe('CLIENT_STORAGE_LOCKED')
  const erased = tab.erase('refused')
  await earlier.leave()
  expect(await erased).toBeUndefined()
  expect((await databasesOf(tab.page)).filter((name) => name?.endsWith(':refused'))).toEqual([])
})

it('completes the erasure that an earlier tab has begun, in the page of another storage', async () => {
  const earlier = await earlierTab('ann')
  await earlier.edit('private')
  await (await started(named('ann'))).leave()
  await earlier.erase()
  await earlier.leave()
  const { page } = await started(named('ben'))
  await vi.waitFor(async () => expect(await page.evaluate(() => localStorage['joinery-beside:ann'])).toBeUndefined())
  expect((await dump(page, 'joinery-6:ann')).stores.log!.entries).toEqual([])
})

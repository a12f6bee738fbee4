/** A page with `createClient({ tenant })`, and the erasure of its storage. No sync server answers at its origin. */
import type { BrowserContext, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import type { start } from './defaults-page.ts'

let browser: TestBrowser
let pages: PageServer
let context: BrowserContext

beforeAll(async () => {
  pages = await servePage(new URL('defaults-page.ts', import.meta.url))
  browser = await startBrowser()
})
afterAll(async () => {
  await browser?.remove()
  await pages?.close()
})
beforeEach(async () => {
  context = await browser.browser.newContext()
})
afterEach(() => context.close())

async function openTab(options: { tenant: string; storage?: 'memory' } = { tenant: 'acme' }) {
  const page = await context.newPage()
  await page.goto(pages.url)
  const app = await page.evaluateHandle((its) => (Reflect.get(globalThis, 'start') as typeof start)(its), options)
  return {
    page,
    app,
    add: (item: string) => app.evaluate((it, text) => it.add(text), item),
    items: () => app.evaluate(({ doc }) => doc.root.items.toJSON()),
    nodeId: () => app.evaluate((it) => it.context.nodeId),
  }
}

const databasesOf = (page: Page) =>
  page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name).sort())

test('a page uses its origin and stores its edits, under a name that outlasts localStorage', async () => {
  const first = await openTab()
  await first.add('kept')
  const nodeId = await first.nodeId()
  expect(await first.app.evaluate((it) => it.context.url)).toBe(new URL(pages.url).origin)
  expect(await databasesOf(first.page)).toEqual(['joinery-6:acme', 'joinery-files'])
  await first.page.evaluate(() => localStorage.clear())
  await first.page.close()
  const next = await openTab()
  expect([await next.items(), await next.nodeId()]).toEqual([['kept'], nodeId])
})

test('tabs that begin together agree on the name of their device', async () => {
  const tabs = await Promise.all([openTab(), openTab(), openTab()])
  expect(new Set(await Promise.all(tabs.map((tab) => tab.nodeId()))).size).toBe(1)
})

test('a page that asks for memory stores nothing', async () => {
  const { page, add } = await openTab({ tenant: 'acme', storage: 'memory' })
  await add('gone')
  expect([await databasesOf(page), await page.evaluate(() => localStorage.length)]).toEqual([[], 0])
})

test('erasing a storage closes its clients in all tabs, and leaves only the data of others', async () => {
  const [first, second, other] = [await openTab(), await openTab(), await openTab({ tenant: 'other' })]
  for (const tab of [first, second, other]) await tab.add('secret')
  await first.page.evaluate(() => new Promise((resolve) => indexedDB.open('acme').addEventListener('success', resolve)))
  await first.page.evaluate(`eraseStorage('acme')`)
  await expect(second.add('later')).rejects.toThrow('closed')
  expect(await databasesOf(first.page)).toEqual(['acme', 'joinery-6:other', 'joinery-files'])
  for (const { page } of [first, second])
    await expect
      .poll(() => page.evaluate(() => Object.keys({ ...localStorage, ...sessionStorage })))
      .toEqual(['joinery-device'])
  const files = await first.page.evaluate(`new Promise((resolve) => {
    indexedDB.open('joinery-files').onsuccess = ({ target }) => {
      target.result.transaction('contents').objectStore('contents').getAllKeys().onsuccess = (e) => resolve(e.target.result)
    }
  })`)
  expect(files).toEqual([expect.stringContaining('other')])
  expect([await (await openTab()).items(), await (await openTab({ tenant: 'other' })).items()]).toEqual([
    [],
    ['secret'],
  ])
})

// Release test: builds the clients of earlier releases from the history.
/** Tabs with the SDK of earlier releases, left open beside tabs with today's, on one origin in Chromium. */

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { type ServerProcess, startServer } from '../../packages/client/test/support/server-process.ts'
import { startBrowser, type TestBrowser } from '../browser/chromium.ts'
import { root } from '../package/packages.mjs'
import { RELEASES } from '../releases/history.mjs'
import { closedUrl } from '../vitest/closed-port.ts'
import { bundle, bundleRelease } from './bundle.ts'

const PAGE = `
  import { createClient } from '@joinery/client'
  import { browserStorage } from '@joinery/client/browser'
  import { defineSchema, list } from '@joinery/core'
  const { url, name, compress } = Object.fromEntries(new URLSearchParams(location.search))
  globalThis.client = createClient({ url, tenant: 'home', nodeId: name, storage: browserStorage({ name, compress: compress === 'true' }),
    limits: compress === 'true' ? { journalBytesMax: 1000, markDelayMs: 10 } : {} })
  globalThis.doc = client.open(name, defineSchema({ items: list() }))`
const LAST = RELEASES.at(-1)!

const scripts = new Map<string, string>()
const site = createServer(({ url = '' }, response) => {
  const [, release = '', isScript] = /^\/(\w*)(\.js)?/.exec(url) ?? []
  response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html')
  response.end(isScript ? scripts.get(release) : `<!doctype html><script type="module" src="/${release}.js"></script>`)
})
const origin = () => `http://127.0.0.1:${(site.address() as AddressInfo).port}`
let browser: TestBrowser
let server: ServerProcess

beforeAll(async () => {
  for (const release of RELEASES) scripts.set(release, await bundleRelease(release, PAGE))
  scripts.set('today', await bundle(root, PAGE))
  await once(site.listen(0, '127.0.0.1'), 'listening')
  server = await startServer('memory:', undefined, ['--allow-origin', origin()])
  browser = await startBrowser()
})

afterEach(async () => {
  for (const page of browser.context.pages()) if (page.url() !== 'about:blank') await page.close()
})

afterAll(async () => {
  await browser?.remove()
  await server?.stop()
  site.closeAllConnections()
  site.close()
})

/** @param name of the storage, the device and the document. */
async function openTab(release: string, name: string, url = closedUrl, compress = false) {
  const page = await browser.context.newPage()
  await page.goto(`${origin()}/${release}?url=${url}&name=${name}&compress=${compress}`)
  await page.evaluate('doc.ready')
  const kept = url === closedUrl ? 'doc.durable()' : 'doc.saved().then(() => doc.durable())'
  return {
    page,
    add: (item: string) => page.evaluate(`doc.change(({ items }) => items.push('${item}')), ${kept}`),
    shows: (...items: string[]) =>
      expect.poll(() => page.evaluate('doc.root.items.toJSON().toSorted()')).toEqual(items),
    /** The version of the earlier database, if there is one. */
    format: () =>
      page.evaluate(`indexedDB.databases().then((all) => all.find((db) => db.name === '${name}')?.version)`),
    earlierValues: () =>
      page.evaluate(`new Promise((resolve) => {
        indexedDB.open('${name}').onsuccess = ({ target: { result } }) => {
          result.transaction('values').objectStore('values').count().onsuccess = ({ target }) => resolve(target.result)
          result.close()
        }
      })`),
    close: () => page.close(),
  }
}

/** Sends what the device has, and checks it in a browser that has nothing. */
async function expectDelivered(name: string, ...items: string[]): Promise<void> {
  const { page } = await openTab('today', name, server.url)
  await page.evaluate('doc.saved()')
  expect(await page.evaluate('doc.status.refused')).toBe(0)
  const other = await browser.browser.newPage()
  await other.goto(page.url())
  await expect.poll(() => other.evaluate('doc.loaded.then(() => doc.root.items.toJSON().toSorted())')).toEqual(items)
  await other.close()
}

test.each(RELEASES)('a tab of %s edits offline beside new ones, which take over when it closes', async (release) => {
  const name = `beside-${release}`
  const first = await openTab(release, name, server.url)
  await first.add('a')
  await first.close()
  const forgotten = await openTab(release, name)
  await forgotten.add('b')
  const format = await forgotten.format()
  const [one, two] = await Promise.all([openTab('today', name), openTab('today', name)])
  await one.shows('a', 'b')
  await Promise.all([one.add('c'), forgotten.add('d')])
  expect(await one.format()).toBe(format)
  await forgotten.close()
  for (const tab of [one, two]) await tab.shows('a', 'b', 'c', 'd')
  await expect.poll(one.earlierValues).toBe(0)
  await expectDelivered(name, 'a', 'b', 'c', 'd')
})

test.each(RELEASES)('a tab of %s that opens after the upgrade syncs, and keeps its offline edits', async (release) => {
  const name = `later-${release}`
  const today = await openTab('today', name, server.url)
  await today.add('a')
  const online = await openTab(release, name, server.url)
  await online.shows('a')
  await online.add('b')
  await today.shows('a', 'b')
  await online.close()
  await expect.poll(today.earlierValues).toBe(0)
  await today.close()
  const offline = await openTab(release, name)
  await offline.add('c')
  await offline.close()
  await (await openTab('today', name)).shows('a', 'b', 'c')
  await expectDelivered(name, 'a', 'b', 'c')
})

test('edits made during a rollback are shown offline, with the changes on which they build', async () => {
  const name = 'rollback'
  const visits = [
    ['today', server.url],
    [LAST, server.url],
    [LAST, closedUrl],
  ] as const
  for (const [i, [release, url]] of visits.entries()) {
    const tab = await openTab(release, name, url)
    await tab.shows(...['0', '1'].slice(0, i))
    await tab.add(`${i}`)
    await tab.close()
  }
  await (await openTab('today', name)).shows('0', '1', '2')
  await expectDelivered(name, '0', '1', '2')
})

test('a compressed database is imported, with an edit that only localStorage has', async () => {
  const [name, long] = ['compressed', 'b'.repeat(5_000)]
  const first = await openTab(LAST, name, server.url, true)
  for (const item of [long, 'a']) await first.add(item)
  expect(await first.format()).toBe(4)
  await first.close()
  const last = await openTab(LAST, name)
  await last.page.evaluate(`IDBDatabase.prototype.transaction = null, void doc.change(({ items }) => items.push('c'))`)
  await last.close()
  const today = await openTab('today', name)
  await today.shows('a', long, 'c')
  await expect
    .poll(() => today.page.evaluate('Object.keys(localStorage).join()'))
    .not.toContain(`joinery-edits:${name}`)
  await expectDelivered(name, 'a', long, 'c')
})

test('a forgotten document does not return when the earlier tab closes', async () => {
  const name = 'forgotten'
  const earlier = await openTab(LAST, name)
  await earlier.add('a')
  const today = await openTab('today', name)
  await today.page.evaluate(`doc.close().then(() => client.forget('${name}', { unsent: 'drop' }))`)
  await earlier.close()
  await expect.poll(today.earlierValues).toBe(0)
  await (await openTab('today', name)).shows()
})

test.each([LAST, 'today'])('deleting the database by its name erases what %s has stored', async (release) => {
  const name = `erased-${release}`
  const erase = `new Promise((resolve) => { indexedDB.deleteDatabase('${name}').onsuccess = () => resolve() })`
  const first = await openTab(release, name)
  await first.add('a')
  await first.page.evaluate(`client.close().then(() => ${erase})`)
  await expect.poll(() => first.page.evaluate('indexedDB.databases().then(JSON.stringify)')).not.toContain(name)
  const second = await openTab(release, name)
  await second.add('b')
  await second.shows('b')
  await Promise.all([first.close(), second.close()])
  await (await openTab(release, `unrelated-${release}`)).page.evaluate(erase)
  for (const tab of await Promise.all([openTab(release, name), openTab(release, name)])) await tab.shows()
})

// Release test: builds the clients of earlier releases from the history.
/** Tabs with the SDK of earlier releases, left open beside tabs with today's, on one origin in Chromium. */

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { STORAGE_FORMAT } from '../../packages/client/src/tabs/bus.ts'
import { type ServerProcess, startServer } from '../../packages/client/test/support/server-process.ts'
import { compressedFormat } from '../../packages/storage/src/indexeddb/database.ts'
import { format } from '../../packages/storage/src/indexeddb/format.ts'
import { startBrowser, type TestBrowser } from '../browser/chromium.ts'
import { root } from '../package/packages.mjs'
import { RELEASES } from '../releases/history.mjs'
import { bundle, bundleRelease } from './bundle.ts'

const PAGE = `
  import { createClient } from '@joinery/client'
  import { browserStorage } from '@joinery/client/browser'
  import { defineSchema, list } from '@joinery/core'
  const { url, name, compress } = Object.fromEntries(new URLSearchParams(location.search))
  globalThis.client = createClient({ url, tenant: 'home', nodeId: name, storage: browserStorage({ name, compress: compress === 'true' }),
    limits: compress === 'true' ? { journalBytesMax: 1000, markDelayMs: 10 } : {} })
  globalThis.doc = client.open(name, defineSchema({ items: list() }))`
const [FIRST] = RELEASES as [string]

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

/** @param name of the database, the device and the document. */
async function openTab(release: string, name: string, compress = false) {
  const page = await browser.context.newPage()
  await page.goto(`${origin()}/${release}?url=${server.url}&name=${name}&compress=${compress}`)
  await page.evaluate('doc.ready')
  return {
    /** Resolves when the server has stored the item. */
    add: (item: string) => page.evaluate(`doc.change(({ items }) => items.push('${item}')), doc.saved()`),
    durable: () => page.evaluate('doc.durable()'),
    items: () => page.evaluate<string[]>('doc.root.items.toJSON().toSorted()'),
    error: () => page.evaluate('client.status.lastError?.code'),
    format: () => page.evaluate(`indexedDB.databases().then((all) => all.find((db) => db.name === '${name}').version)`),
    close: () => page.close(),
  }
}

test('tabs declare the newest format that the store opens', () => {
  expect(STORAGE_FORMAT).toBe(compressedFormat)
})

test.each(RELEASES)('a tab of %s and new ones keep their edits, whichever holds the storage', async (release) => {
  const name = `beside-${release}`
  const first = await openTab(release, name)
  await first.add('a')
  // These two are next in line when the first one closes.
  const updated = [await openTab('today', name), await openTab('today', name)]
  const forgotten = await openTab(release, name)
  await first.close()
  await updated[0]?.add('b')
  for (const tab of updated) await tab.close()
  await forgotten.add('c')
  const reloaded = await openTab('today', name)
  await Promise.all([reloaded.add('d'), forgotten.add('e')])
  await expect.poll(forgotten.items).toEqual(['a', 'b', 'c', 'd', 'e'])
  await forgotten.close()
  await reloaded.add('f')
  expect([await reloaded.items(), await reloaded.format()]).toEqual([['a', 'b', 'c', 'd', 'e', 'f'], format])
})

test('compression waits for a tab of 0.2.0, which refuses the database afterwards', async () => {
  const [name, last, long] = ['compressed', '6d19412f', 'c'.repeat(5_000)]
  const first = await openTab(last, name)
  await first.add('a')
  const compressing = await openTab('today', name, true)
  const forgotten = await openTab(last, name)
  await first.close()
  await forgotten.add('b')
  expect(await forgotten.format()).toBe(format)
  await forgotten.close()
  await compressing.add(long)
  await compressing.durable()
  expect(await compressing.format()).toBe(compressedFormat)
  await compressing.close()
  const plain = await openTab('today', name)
  expect(await plain.items()).toEqual(['a', 'b', long])
  const lockedOut = await openTab(last, name)
  await plain.close()
  await expect.poll(lockedOut.error).toBe('CLIENT_STORAGE_DAMAGED')
})

test('a tab that cannot open the upgraded database does not block new ones', async () => {
  const name = 'upgraded'
  const first = await openTab('today', name)
  await first.add('a')
  const lockedOut = await openTab(FIRST, name)
  await first.close()
  await expect.poll(lockedOut.error).toBe('CLIENT_STORAGE_DAMAGED')
  const [one, two] = await Promise.all([openTab('today', name), openTab('today', name)])
  await Promise.all([one.add('b'), two.add('c')])
  await expect.poll(two.items).toEqual(['a', 'b', 'c'])
  await one.close()
  await two.add('d')
  expect([await two.items(), await two.error()]).toEqual([['a', 'b', 'c', 'd'], undefined])
})

test('a new tab that waits behind such a tab takes over', async () => {
  const name = 'behind'
  const first = await openTab('today', name)
  await first.add('a')
  await openTab(FIRST, name)
  const last = await openTab('today', name)
  await first.close()
  await last.add('b')
  expect(await last.items()).toEqual(['a', 'b'])
})

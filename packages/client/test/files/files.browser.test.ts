// Release test: opens many pages.
/** Files in real Chromium: pasted offline, kept over a reload, sent by one tab, shown in others. */
import type { BrowserContext, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import type { FilesPage } from './files-page.tsx'

let browser: TestBrowser
let pages: PageServer
let server: ServerProcess
let line: CuttableLine

beforeAll(async () => {
  pages = await servePage(new URL('files-page.tsx', import.meta.url))
  server = await startServer('memory:', undefined, ['--allow-origin', pages.url.replace(/\/$/, '')])
  line = await startProxy(server.port)
  browser = await startBrowser()
})

afterAll(async () => {
  await browser?.remove()
  await line?.close()
  await server?.stop()
  await pages?.close()
})

type Call = <Name extends keyof FilesPage>(
  name: Name,
  ...args: Parameters<FilesPage[Name]>
) => Promise<Awaited<ReturnType<FilesPage[Name]>>>

async function open(
  nodeId: string,
  context: BrowserContext = browser.context,
  database?: string,
): Promise<{ readonly page: Page; readonly call: Call }> {
  const page = await context.newPage()
  await page.goto(pages.url)
  const call: Call = (name, ...args) =>
    page.evaluate(
      ([method, values]) => {
        const { sdk } = globalThis as unknown as { sdk: Record<string, (...all: unknown[]) => unknown> }
        return (sdk[method as string] as (...all: unknown[]) => unknown)(...(values as unknown[])) as never
      },
      [name, args] as const,
    )
  await call('start', line.url, nodeId, database)
  return { page, call }
}

const create = (document: string, value: object): Promise<Response> =>
  fetch(`${server.url}/v1/docs/${document}`, {
    method: 'PUT',
    headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'test', 'Content-Type': 'application/json' },
    body: JSON.stringify({ type: 'lww', value }),
  })

test('a picture that is pasted offline survives a reload, is sent later, and is shown on another device', async () => {
  line.cut()
  const phone = await open('phone')
  const picture = await phone.call('paste', 'plan', 123)
  expect(await phone.call('show', 'plan', picture)).toBe(123)
  await phone.page.reload()
  await phone.call('start', line.url, 'phone')
  expect(await phone.call('show', 'plan', picture)).toBe(123)
  line.restore()
  await phone.call('saved')
  expect(await phone.call('uploads')).toEqual([])
  await create('plan', picture)
  const laptop = await open('laptop', await browser.browser.newContext())
  expect(await laptop.call('show', 'plan', picture)).toBe(123)
})

test('one tab sends, and the others show the progress', async () => {
  line.cut()
  const [first, second] = [await open('laptop'), await open('laptop')]
  await second.call('attach', 'plan', 20_000_000)
  await expect.poll(() => first.call('uploads')).toHaveLength(1)
  const before = line.sentBytes
  line.restore()
  const seen = new Set<number>()
  for (;;) {
    const [upload] = await second.call('uploads')
    if (upload === undefined) break
    seen.add(upload.sent)
  }
  expect(seen.size).toBeGreaterThan(2)
  expect(line.sentBytes - before).toBeLessThan(22_000_000)
  await first.call('saved')
})

test('after the browser has cleared IndexedDB, the files of the tab that does not send are sent', async () => {
  const context = await browser.browser.newContext()
  const [first, second] = [await open('tablet', context), await open('tablet', context)]
  await create('notes', {})
  await second.call('attach', 'notes', 10)
  await Promise.all([first.call('saved'), second.call('saved')])
  const session = await context.newCDPSession(second.page)
  await session.send('Storage.clearDataForOrigin', { origin: new URL(pages.url).origin, storageTypes: 'indexeddb' })
  await second.call('attach', 'notes', 20)
  await expect.poll(() => second.call('uploads')).toEqual([])
})

test('an address works after the browser has cleared IndexedDB', async () => {
  const { page, call } = await open('reader')
  const file = await call('attach', 'notes', 600_000)
  await call('saved')
  expect(await call('load', 'notes', file)).toBe(file.size)
  const session = await browser.context.newCDPSession(page)
  await session.send('Storage.clearDataForOrigin', { origin: new URL(pages.url).origin, storageTypes: 'indexeddb' })
  expect(await call('load', 'notes', file)).toBe(file.size)
})

async function withQuota(quotaSize: number): Promise<BrowserContext> {
  const own = await startBrowser()
  onTestFinished(() => own.remove())
  const session = await own.context.newCDPSession(await own.context.newPage())
  await session.send('Storage.overrideQuotaForOrigin', { origin: new URL(pages.url).origin, quotaSize })
  return own.context
}

test('sent files make room when the quota is used up, but not for a file that cannot fit', async () => {
  const { call } = await open('small', await withQuota(12e6))
  await create('album', {})
  for (let i = 0; i < 14; i += 1) {
    const file = await call('attach', 'album', 2e6)
    await call('saved')
    expect(await call('load', 'album', file)).toBe(file.size)
  }
  const last = await call('attach', 'album', 2e6)
  await call('saved')
  await expect(call('attach', 'album', 13e6)).rejects.toThrow('not enough space')
  line.cut()
  onTestFinished(() => line.restore())
  expect(await call('load', 'album', last)).toBe(last.size)
})

test('sent files give way to offline edits, and an unsent file stays', async () => {
  const { call } = await open('crowded', await withQuota(2e6), 'documents')
  await create('gallery', {})
  for (let i = 0; i < 24; i += 1) {
    const file = await call('attach', 'gallery', 1e5)
    await call('saved')
    await call('load', 'gallery', file)
  }
  line.cut()
  onTestFinished(() => line.restore())
  const unsent = await call('attach', 'gallery', 1e5)
  for (let i = 0; i < 20; i += 1) await call('write', `note-${i}`, 36_000)
  expect(await call('load', 'gallery', unsent)).toBe(unsent.size)
})

test('an address of `useFile` lasts as long as a component shows the file', async () => {
  const { page, call } = await open('viewer')
  const picture = await call('paste', 'wall', 55)
  const addresses = () => page.locator('img').evaluateAll((all) => all.map((each) => each.getAttribute('src') ?? ''))
  const works = (url = '') => page.evaluate((own) => fetch(own).then(Boolean, () => false), url)
  await call('render', 'wall', picture, picture)
  await expect.poll(addresses).toHaveLength(2)
  const [first, second] = await addresses()
  expect(second).toBe(first)
  await call('render', 'wall', picture)
  expect(await works(first)).toBe(true)
  await call('render', 'wall', { ...picture, hash: 'f'.repeat(64) })
  expect(await works(first)).toBe(false)
  await call('render', 'wall', picture)
  await expect.poll(addresses).toHaveLength(1)
  const [next] = await addresses()
  expect(await works(next)).toBe(true)
  await call('render', 'wall')
  expect(await works(next)).toBe(false)
})

test('React shows a picture once it has arrived', async () => {
  const [phone, laptop] = [await open('phone'), await open('laptop', await browser.browser.newContext())]
  line.cut()
  const picture = await phone.call('paste', 'trip', 77)
  await laptop.call('render', 'trip', picture)
  await laptop.page.waitForSelector('progress')
  await phone.call('render', 'trip', picture)
  await phone.page.waitForSelector('img[alt="1 waiting"]')
  line.restore()
  await phone.page.waitForSelector('img[alt="0 waiting"]')
  await create('trip', picture)
  const image = await laptop.page.waitForSelector('img[alt="0 waiting"]')
  await expect.poll(() => image.evaluate((element) => (element as HTMLImageElement).naturalWidth)).toBe(77)
})

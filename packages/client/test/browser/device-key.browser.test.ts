/** A browser keeps, restores and erases its device key. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import type { KeyPage, Visit } from './device-key-page.ts'

let browser: TestBrowser
let pages: PageServer

beforeAll(async () => {
  pages = await servePage(new URL('device-key-page.ts', import.meta.url), { splitting: true })
  browser = await startBrowser()
})

afterAll(async () => {
  await browser?.remove()
  await pages?.close()
})

async function start() {
  const { origin } = new URL(pages.url)
  const { url } = await startPeople({ allowOrigins: [origin] })
  const context = await browser.browser.newContext()
  onTestFinished(() => context.close())
  const page = await context.newPage()
  async function visit(options: Partial<Visit> = {}) {
    await page.goto(pages.url)
    const app = await page.evaluateHandle(
      (its) => new (globalThis as unknown as { KeyPage: typeof KeyPage }).KeyPage(its),
      { url, user: 'ann', ...options },
    )
    const status = await app.evaluate(({ keys }) =>
      keys.loaded.then(() => keys.fingerprintOf('user:ann')).then(() => keys.status),
    )
    return {
      app,
      status,
      stored: () => app.evaluate((it) => it.stored()),
      key: () => app.evaluate((it) => it.key()),
      deleteStorage: () => app.evaluate((it) => it.deleteStorage()),
      signOut: () =>
        app.evaluate(({ keys }) => keys.createRecoveryCode().then((code) => keys.signOut().then(() => code))),
    }
  }
  const session = await context.newCDPSession(page)
  return { visit, clear: () => session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' }) }
}

it('keeps a non-extractable key that an earlier release finds, and that outlives the storage', async () => {
  const { visit } = await start()
  const { status, key } = await visit()
  expect(status.devices).toMatchObject([{ name: expect.stringMatching(/^Chrome on /), addedAtMs: expect.any(Number) }])
  expect(await key()).toMatchObject({ isExtractable: false })
  const earlier = await visit({ isEarlier: true })
  expect(earlier.status).toEqual(status)
  await earlier.deleteStorage()
  expect((await visit()).status).toEqual(status)
})

it('a page that had no storage is the same device with the default one', async () => {
  const { visit } = await start()
  const { status } = await visit({ lacksStorage: true, isEarlier: true })
  expect((await visit({ hasDefaultStorage: true })).status).toEqual(status)
})

it('stores its key again when the browser clears the data', async () => {
  const { visit, clear } = await start()
  const { status, stored } = await visit()
  const names = Object.keys(await stored())
  await clear()
  await expect.poll(async () => Object.keys(await stored())).toEqual(names)
  expect((await visit()).status).toEqual(status)
})

it.each<Partial<Visit>>([{}, { lacksStorage: true }])('erases the key of each who signs out: %o', async (options) => {
  const { visit } = await start()
  for (const user of ['ann', 'ben']) {
    const { key, signOut } = await visit({ ...options, user })
    const before = await key()
    await signOut()
    expect(await key()).not.toEqual(before)
  }
})

it('keeps the key that replaces an erased one', async () => {
  const { visit } = await start()
  const { app, signOut } = await visit()
  await app.evaluate(({ keys }, code) => keys.recover(code), await signOut())
  expect((await visit()).status.state).toBe('ready')
})

it.each([
  ['uses the storage', {}, false],
  ['has used an earlier release', { isEarlier: true }, false],
  ['has lost the storage', {}, true],
])('leaves the key to another person who %s, until they sign out', async (_, options, losesStorage) => {
  const { visit } = await start()
  const first = await visit(options)
  const before = await first.key()
  if (losesStorage) await first.deleteStorage()
  await (await visit({ user: 'ben' })).signOut()
  expect((await visit({ user: 'ben' })).status.state).toBe('locked')
  const ann = await visit()
  expect(ann.status).toEqual(first.status)
  await ann.signOut()
  expect(await ann.key()).not.toEqual(before)
})

it.each([false, true])(
  'leaves the key to another person without a storage (earlier release: %s)',
  async (isEarlier) => {
    const { visit } = await start()
    const { status } = await visit({ lacksStorage: true, isEarlier })
    await (await visit({ lacksStorage: true, user: 'ben' })).signOut()
    expect((await visit({ lacksStorage: true })).status).toEqual(status)
  },
)

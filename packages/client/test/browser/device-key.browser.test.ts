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
      signOut: () =>
        app.evaluate(({ keys }) => keys.createRecoveryCode().then((code) => keys.signOut().then(() => code))),
    }
  }
  const session = await context.newCDPSession(page)
  return { visit, clear: () => session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' }) }
}

it.each([false, true])('stores its key again when the browser clears the data (earlier key: %s)', async (isEarlier) => {
  const { visit, clear } = await start()
  if (isEarlier) await visit({ isEarlier })
  const { status, stored } = await visit()
  expect(status.devices).toMatchObject([{ name: expect.stringMatching(/^Chrome on /), addedAtMs: expect.any(Number) }])
  const names = Object.keys(await stored())
  await clear()
  await expect.poll(async () => Object.keys(await stored())).toEqual(names)
  expect((await visit()).status).toEqual(status)
})

it("erases one person's key on signing out, and keeps the key that replaces it", async () => {
  const { visit } = await start()
  const ann = await visit()
  const before = Object.values(await ann.stored())
  const code = await ann.signOut()
  expect(Object.values(await ann.stored()).filter((value) => before.includes(value))).toEqual([])
  await ann.app.evaluate(({ keys }, its) => keys.recover(its), code)
  await visit({ user: 'ben' }).then((ben) => ben.signOut())
  expect((await visit()).status.state).toBe('ready')
})

it.each([false, true])('erases the key of an earlier release unless it is shared: %s', async (isShared) => {
  const { visit } = await start()
  await visit({ isEarlier: true })
  if (isShared) await visit({ isEarlier: true, user: 'ben' })
  const ann = await visit()
  await ann.signOut()
  expect(await ann.app.evaluate((it) => it.hasEarlierKey())).toBe(isShared)
  expect((await visit()).status.state).toBe('locked')
})

it('keeps and erases a key without a storage', async () => {
  const { visit } = await start()
  const { status } = await visit({ lacksStorage: true })
  const ann = await visit({ lacksStorage: true })
  expect(ann.status).toEqual(status)
  const code = await ann.signOut()
  const devices = await ann.app.evaluate(({ keys }, its) => keys.recover(its).then(() => keys.status.devices), code)
  expect(devices.map(({ id }) => id)).not.toContain(status.devices[0]?.id)
})

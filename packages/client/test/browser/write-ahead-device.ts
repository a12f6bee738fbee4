/** Tabs of `write-ahead-page.ts`, and a server with people. */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import { startProxy } from '../support/proxy.ts'
import type { App, AppOptions } from './write-ahead-page.ts'
import { nextSchema } from './write-ahead-schema.ts'

let browser: TestBrowser
let pages: PageServer

beforeAll(async () => {
  pages = await servePage(new URL('write-ahead-page.ts', import.meta.url), { splitting: true })
  browser = await startBrowser()
})

afterAll(async () => {
  await browser?.remove()
  await pages?.close()
})

async function openTab(options: AppOptions) {
  const page = await browser.context.newPage()
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  onTestFinished(async () => {
    await page.close()
    expect(errors).toEqual([])
  })
  await page.goto(pages.url)
  const app = await page.evaluateHandle((its) => new (globalThis as unknown as { App: typeof App }).App(its), options)
  const state = () => app.evaluate((it) => it.state())
  return {
    app,
    stall: () => app.evaluate((it) => it.stall()),
    resume: () => app.evaluate((it) => it.resume()),
    state,
    ready: () => app.evaluate((it) => it.failure(() => it.doc.ready)),
    add: (item: string) => app.evaluate((it, text) => it.doc.ready.then(() => it.add(text)), item),
    saved: () => app.evaluate(({ doc }) => doc.saved()),
    shows: (expected: object) => expect.poll(state).toMatchObject(expected),
    close: () => app.evaluate(({ client }) => client.close()).then(() => leave()),
    leave,
  }

  /** Closes the page as a user does, and waits until the browser has released its locks. */
  async function leave(): Promise<void> {
    await page.evaluate(() => new Promise((held) => navigator.locks.request('page', () => new Promise(held))))
    await page.goto(pages.url)
    await page.evaluate(() => navigator.locks.request('page', () => undefined))
    await page.close()
  }
}

/** A browser that has not seen the application yet. */
async function newDevice() {
  const server = await startPeople({ allowOrigins: [new URL(pages.url).origin] })
  const line = await startProxy(Number(new URL(server.url).port))
  onTestFinished(() => line.close())
  const database = randomUUID()
  return {
    server,
    line,
    database,
    open: (more?: Partial<AppOptions>) => openTab({ url: line.url, database, ...more }),
    async atServer() {
      const doc = server.client('backend', { nodeId: randomUUID() }).open('notes/1', nextSchema)
      await doc.loaded
      return doc.root.items.toJSON()
    },
    async grant(user: string, role: string) {
      const { status } = await server.call('backend', 'PUT', `docs/notes%2F1/access/user:${user}`, { role })
      expect(status).toBeLessThan(300)
    },
  }
}

/** One where Ann has saved the item `stored`. */
export async function usedDevice(options?: Partial<AppOptions>) {
  const device = await newDevice()
  const tab = await device.open(options)
  await tab.add('stored')
  await tab.saved()
  await tab.close()
  return device
}

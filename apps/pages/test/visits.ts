/** The pages as `joinery serve --demo` serves them, for tests that visit them in real browsers. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BrowserContext, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { type ServerProcess, startServer } from '../../../packages/client/test/support/server-process.ts'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'

export interface Visit extends BrowserContextOptions {
  /** Under which name others see the visitor. */
  readonly name?: string
}

export interface Visits {
  /** Another person, with a browser of their own. */
  readonly come: (visit?: Visit) => Promise<Page>
  readonly stop: () => Promise<void>
  /** On the same port as before. */
  readonly startAgain: () => Promise<void>
}

/** Starts a server and a browser for all tests of a file. A test fails if one of its pages had an error. */
export function openVisits(): Visits {
  let directory: string
  let browser: TestBrowser
  let server: ServerProcess
  const contexts: BrowserContext[] = []
  const complaints: string[] = []
  const start = async (port?: number): Promise<void> => {
    server = await startServer(`sqlite:${join(directory, 'pages.sqlite')}`, port, ['--demo'])
  }
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'joinery-pages-app-'))
    await start()
    browser = await startBrowser()
  })
  afterEach(async () => {
    for (const context of contexts.splice(0)) await context.close()
    expect(complaints.splice(0)).toEqual([])
  })
  afterAll(async () => {
    await browser?.remove()
    await server?.stop()
    rmSync(directory, { recursive: true, force: true })
  })
  const come = async ({ name, ...options }: Visit = {}): Promise<Page> => {
    const context = await browser.browser.newContext(options)
    contexts.push(context)
    if (name !== undefined) await context.addInitScript((mine) => localStorage.setItem('name', mine), name)
    const page = await context.newPage()
    page.on('pageerror', ({ message }) => complaints.push(message))
    await page.goto(`${server.url}/pages/`)
    await page.locator('.ProseMirror').waitFor()
    return page
  }
  return { come, stop: () => server.stop(), startAgain: () => start(server.port) }
}

/** As browsers paste it: the clipboard has it in both forms. */
export const paste = (page: Page, types: Readonly<Record<string, string>>) =>
  page.evaluate((types) => {
    const data = new DataTransfer()
    for (const [type, text] of Object.entries(types)) data.setData(type, text)
    const event = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true })
    document.querySelector('.ProseMirror')?.dispatchEvent(event)
  }, types)

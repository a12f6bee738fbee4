/**
 * A Chromium for page tests, which fails on console errors. `JOINERY_SCREENSHOTS=1` updates the screenshots of the
 * documentation.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { AxeBuilder } from '@axe-core/playwright'
import type { RunningHost, ServeApiOptions } from '@joinery/http'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { pino } from 'pino'
import type { BrowserContext, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'

export const FOLDER: string = fileURLToPath(new URL('../../../packages/cli/dist/console', import.meta.url))
const IMAGES = fileURLToPath(new URL('../../../docs/images/', import.meta.url))

/** Whether the pictures of the documentation are taken. */
export const isPictured = Boolean(process.env.JOINERY_SCREENSHOTS)

let browser: TestBrowser
const hosts: RunningHost[] = []
const stops: (() => unknown)[] = []
const complaints: string[] = []
const contexts: BrowserContext[] = []

beforeAll(async () => {
  if (!existsSync(FOLDER)) throw new Error(`${FOLDER} is missing: run npm run build first`)
  browser = await startBrowser()
})

afterEach(async () => {
  await Promise.all(contexts.splice(0).map((context) => context.close()))
  await Promise.all(hosts.splice(0).map((host) => host.close()))
  for (const stop of stops.splice(0).reverse()) await stop()
  expect(complaints.splice(0)).toEqual([])
})

afterAll(async () => {
  await browser?.remove()
})

/** Options of a host that serves its page and API on a free port. */
export function serving(host: 'catalog' | 'cluster', key?: string): ServeApiOptions {
  return {
    address: '127.0.0.1:0',
    keys: { required: () => key !== undefined, isValid: (sent) => sent === key },
    logger: pino({ level: 'silent' }),
    metrics: { text: async () => '' },
    random: randomBytes,
    now: () => performance.now(),
    scheduler: nodeScheduler(() => performance.now()),
    version: '0',
    site: { folder: FOLDER, index: `${host}.html`, pages: [] },
  }
}

/** These are closed at the end of the test. */
export function closing(host: RunningHost): RunningHost {
  hosts.push(host)
  return host
}

/** Called at the end of the test, the last one first. */
export function stopping(stop: () => unknown): void {
  stops.push(stop)
}

export interface Opening {
  readonly colorScheme?: 'light' | 'dark'
  /** Expected console errors, for example about rejected requests. */
  readonly expected?: RegExp
}

export async function openPage(url: string, { colorScheme = 'light', expected }: Opening = {}): Promise<Page> {
  const context = await browser.browser.newContext({ viewport: { width: 1180, height: 820 }, colorScheme })
  contexts.push(context)
  const page = await context.newPage()
  page.on('pageerror', (error) => complaints.push(error.message))
  page.on('console', (message) => {
    if (message.type() === 'error' && !expected?.test(message.text())) complaints.push(message.text())
  })
  await page.goto(url)
  return page
}

export async function live(page: Page): Promise<void> {
  await page.getByRole('status').filter({ hasText: 'Live' }).waitFor()
}

export async function accessible(page: Page): Promise<void> {
  // The legacy mode is sufficient without frames, and does not open a page each time.
  const { violations } = await new AxeBuilder({ page }).setLegacyMode(true).analyze()
  expect(violations.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([])
}

export async function picture(page: Page, name: string): Promise<void> {
  if (isPictured) await page.screenshot({ path: `${IMAGES}${name}.png` })
}

export const shows = <T>(read: () => Promise<T>) => expect.poll(read)

// Release test: tests the helpers of browser tests, not the product.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { startProxy } from '../../packages/client/test/support/proxy.ts'
import { processesOf, startBrowser, type TestBrowser } from '../browser/chromium.ts'
import { type PageServer, servePage } from '../browser/page-server.ts'

/** The harness of browser tests, which are worth no more than it is. */
let browser: TestBrowser
let server: PageServer

beforeAll(async () => {
  server = await servePage(new URL('browser/empty-page.ts', import.meta.url))
  browser = await startBrowser()
})

afterAll(async () => {
  await browser.remove()
  await server.close()
})

async function newPage(): Promise<Page> {
  const page = await browser.context.newPage()
  await page.goto(server.url)
  return page
}

test('after a crash no process is left, and the profile keeps what was stored', async () => {
  const page = await newPage()
  await page.evaluate(
    () =>
      new Promise<void>((resolve) => {
        const request = indexedDB.open('kept', 1)
        request.onupgradeneeded = () => request.result.createObjectStore('store').put('value', 'key')
        request.onsuccess = () => resolve()
      }),
  )
  const { pid } = browser
  expect(processesOf(pid).length).toBeGreaterThan(2)
  await browser.crash()
  expect(processesOf(pid)).toEqual([])
  expect(browser.isRunning).toBe(false)
  await browser.start()
  const names = await (await newPage()).evaluate(async () => (await indexedDB.databases()).map(({ name }) => name))
  expect(names).toEqual(['kept'])
})

test('a page behind a proxy loses its server when the line is cut', async () => {
  const proxy = await startProxy(server.port)
  const page = await browser.context.newPage()
  await page.goto(proxy.url)
  const status = () =>
    page.evaluate(() =>
      fetch('/page.js', { cache: 'no-store' }).then(
        (response) => response.status,
        () => 'cut',
      ),
    )
  expect(await status()).toBe(200)
  proxy.cut()
  expect(await status()).toBe('cut')
  proxy.restore()
  expect(await status()).toBe(200)
  await page.close()
  await proxy.close()
})

test('no browser outlives a test process that is killed', async () => {
  const directory = mkdtempSync(join(import.meta.dirname, '..', '..', '.joinery-browser-'))
  try {
    const outfile = join(directory, 'chromium.mjs')
    const entryPoints = [join(import.meta.dirname, '..', 'browser', 'chromium.ts')]
    await build({ entryPoints, outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' })
    const script = `import { startBrowser } from ${JSON.stringify(outfile)}; console.log((await startBrowser()).pid)`
    // Where the profile goes that nobody is left to remove.
    const env = { ...process.env, TMPDIR: directory }
    const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const [line] = await once(child.stdout, 'data')
    const pid = Number(line)
    expect(processesOf(pid).length).toBeGreaterThan(2)
    child.kill('SIGKILL')
    await expect.poll(() => processesOf(pid)).toEqual([])
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 10 })
  }
})

test('a browser that does not start is reported', async () => {
  vi.stubEnv('JOINERY_CHROMIUM', process.execPath)
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(startBrowser()).rejects.toThrow('Chromium did not start')
})

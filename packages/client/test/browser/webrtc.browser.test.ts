// Release test: needs Firefox, coturn and a network namespace.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCoturn } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type EnginePage, startEngine } from '../../../../scripts/browser/engines.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { chromiumFlags, firefoxPreferences } from '../../../../scripts/browser/webrtc.ts'
import { onLoopback } from '../../../../scripts/vitest/on-loopback.ts'
import type { PageConnectionsOptions } from '../../src/webrtc.ts'
import { startServer } from '../support/server-process.ts'
import type { DirectPage } from './webrtc-page.ts'

const OUTAGE_MS = process.env.JOINERY_SOAK ? 60_000 : 0

let chromium: TestBrowser
let pages: PageServer

async function newPage(engine: string): Promise<EnginePage> {
  if (engine === 'firefox') {
    const firefox = await startEngine('firefox', firefoxPreferences)
    onTestFinished(() => firefox.remove())
    return firefox
  }
  const page = await chromium.context.newPage()
  onTestFinished(() => page.close())
  return page as unknown as EnginePage
}

async function openTab(engine: string, ...start: Parameters<DirectPage['start']>) {
  const page = await newPage(engine)
  const call = <K extends keyof DirectPage>(name: K, ...args: Parameters<DirectPage[K]>) =>
    page.evaluate(([method, values]) => Reflect.get(globalThis, 'direct')[method](...values), [name, args] as const)
  async function load(): Promise<void> {
    await page.goto(pages.url)
    await call('start', ...start)
  }
  await load()
  const shows = (state: Partial<ReturnType<DirectPage['state']>>) =>
    expect.poll(() => call('state')).toMatchObject(state)
  return { call, load, shows, leave: () => page.goto('about:blank') }
}

/** Ann in Chromium and Ben in `engine` were connected when the server was killed. The text is ">". */
async function startOutage(engine: string, options: PageConnectionsOptions = {}, flags: readonly string[] = []) {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-webrtc-'))
  const start = (port?: number) =>
    startServer(`sqlite:${join(directory, 'store')}`, port, ['--allow-origin', new URL(pages.url).origin, ...flags])
  let server = await start()
  onTestFinished(async () => {
    await server.kill()
    rmSync(directory, { recursive: true })
  })
  const { url } = server
  const ann = await openTab('chromium', url, 'ann', options)
  await ann.call('type', '>')
  await ann.call('saved')
  const ben = await openTab(engine, url, 'ben', options)
  await Promise.all([ann.shows({ pages: ['ben'] }), ben.shows({ pages: ['ann'], body: '>' })])
  await server.kill()
  for (const tab of [ann, ben]) await tab.shows({ connection: 'offline' })
  return {
    url,
    ann,
    ben,
    async restart(): Promise<void> {
      server = await start(server.port)
    },
    async stored(): Promise<string> {
      const response = await fetch(`${url}/v1/docs/doc`, { headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'test' } })
      return ((await response.json()) as { value: { body: string } }).value.body
    },
  }
}

onLoopback(import.meta.url, () => {
  beforeAll(async () => {
    pages = await servePage(new URL('webrtc-page.ts', import.meta.url))
    chromium = await startBrowser({ flags: chromiumFlags })
  })
  afterAll(async () => {
    await chromium?.remove()
    await pages?.close()
  })

  it.each(['chromium', 'firefox'])('continues with %s while the server is killed', async (engine) => {
    const { ann, ben, restart, stored } = await startOutage(engine)
    const endMs = Date.now() + OUTAGE_MS
    let body = '>'
    for (let i = 0; i < 6 || Date.now() < endMs; i += 1) {
      const [writer, reader] = i % 2 === 0 ? [ann, ben] : [ben, ann]
      body += ` ${i}`
      await writer.call('type', ` ${i}`)
      await writer.call('present', `at ${i}`)
      await reader.shows({ body, others: [`at ${i}`] })
    }
    await restart()
    for (const tab of [ann, ben]) await tab.call('saved')
    expect(await stored()).toBe(body)
    for (const tab of [ann, ben]) await tab.shows({ body, connection: 'live', others: [expect.any(String)] })
  })

  it('saves text that was typed behind that of a page that has left for good, after a reload', async () => {
    const { ann, ben, restart, stored } = await startOutage('chromium', { waitMsMax: 500 })
    await ann.call('type', 'Ann')
    await ben.shows({ body: '>Ann' })
    await ben.call('type', 'Ben')
    await ben.call('durable')
    await ann.leave()
    await ben.load()
    await ben.shows({ body: '>AnnBen' })
    await restart()
    await ben.call('saved')
    expect(await stored()).toBe('>AnnBen')
    await ben.shows({ body: '>AnnBen' })
  })

  it.each(['chromium', 'firefox'])('carries 20 MB to %s', async (engine) => {
    const { ann, ben } = await startOutage(engine)
    for (const length of [12_000_000, 4_000_000, 4_000_000]) await ann.call('grow', length)
    await ben.shows({ large: 20_000_000 })
  })

  it('serves a second tab that opens during the outage', async () => {
    const { url, ben } = await startOutage('chromium')
    await ben.call('present', 'ben')
    const second = await openTab('chromium', url, 'ann', {})
    await second.call('type', 'a')
    await second.call('present', 'second')
    await ben.shows({ body: '>a', others: ['second'], pages: ['ann'] })
    await ben.call('type', 'b')
    await second.shows({ body: '>ab', others: ['ben'], pages: [] })
  })

  it('connects through coturn with a password from the server', async () => {
    const turn = await startCoturn()
    onTestFinished(() => turn.remove())
    const flags = ['--ice', turn.url, '--turn-secret-file', turn.secretFile]
    const { ann, ben } = await startOutage('chromium', { iceTransportPolicy: 'relay' }, flags)
    await ann.call('type', 'a')
    await ben.shows({ body: '>a' })
  })
})

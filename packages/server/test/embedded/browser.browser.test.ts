// Release test: opens many pages.
/** Cookies in a real browser: they authenticate pages of the application, and do not help pages of other origins. */
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { memoryStore } from '@joinery/storage/memory'
import { pino } from 'pino'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { type Tab, tabOf } from '../../../client/test/browser/pages.ts'
import { createSyncServer, type SyncServer } from '../../src/index.ts'

let browser: TestBrowser
/** Serves the same page at another port: another origin, for which the browser sends the same cookies. */
let others: PageServer
let sync: SyncServer
let application: Server
let url = ''

beforeAll(async () => {
  others = await servePage(new URL('../../../client/test/browser/sdk-page.ts', import.meta.url))
  sync = await createSyncServer({
    store: memoryStore(),
    path: '/sync',
    logger: pino({ level: 'silent' }),
    authenticate: (request) => request.headers.get('cookie') === 'session=ann' && { tenant: 'acme' },
  })
  application = createServer(async (request, response) => {
    if (request.url?.startsWith('/sync/')) return sync.handler(request, response)
    const page = await fetch(new URL(request.url ?? '/', others.url))
    response.setHeader('Set-Cookie', 'session=ann; HttpOnly; SameSite=Strict')
    response.setHeader('Content-Type', page.headers.get('Content-Type') ?? '')
    response.end(await page.text())
  }).on('upgrade', sync.upgrade)
  await new Promise<void>((resolve) => application.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(application.address() as AddressInfo).port}`
  browser = await startBrowser()
})

afterAll(async () => {
  await browser?.remove()
  await sync?.close()
  application?.close()
  application?.closeAllConnections()
  await others?.close()
})

async function opened(page: string, name: string, overHttp: boolean): Promise<Tab> {
  const tab = tabOf(await browser.context.newPage())
  await tab.page.goto(page)
  await tab.start({ url: `${url}/sync`, nodeId: name, database: name, id: 'shared', overHttp })
  return tab
}

it.each([
  ['WebSocket', false],
  ['plain requests', true],
])(
  'over %s, pages of the application are signed in, and pages of other origins have no access',
  async (_, overHttp) => {
    const own = await opened(url, `own-${overHttp}`, overHttp)
    await own.until(({ connection }) => connection === 'live', 'signed in')
    const other = await opened(others.url, `other-${overHttp}`, overHttp)
    const { reason } = await other.until(({ connection }) => connection === 'offline', 'refused')
    expect(reason).toContain('list it in the option allowOrigins: http://127.0.0.1:')
    await Promise.all([own.leave(), other.leave()])
  },
)

// Release test: opens many pages.
/**
 * The example of docs/guides/sign-in.md in a real browser, with a real OpenID provider: two people sign in, and one
 * invites the other.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { BrowserContext, Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { startBrowser } from '../../../../scripts/browser/chromium.ts'
import { servePage } from '../../../../scripts/browser/page-server.ts'
import { startServer } from '../live/harness.ts'
import { startProvider } from './provider.ts'

const GUIDE = join(import.meta.dirname, '..', '..', '..', '..', 'docs/guides/sign-in.md')

/** Bundles the example for these addresses, from source. */
async function exampleFor(server: string, login: string): Promise<string> {
  const [, code = ''] = /```ts\n([\s\S]*?)```/.exec(readFileSync(GUIDE, 'utf8')) ?? []
  expect(code.trim().split('\n').length).toBeLessThanOrEqual(40)
  const directory = mkdtempSync(join(import.meta.dirname, '.joinery-guide-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'page.ts')
  const adapted = code
    .replace('https://sync.example', server)
    .replace('https://login.example', login)
    .replace("from 'joinery'", "from '@joinery/core'")
    .replaceAll("from 'joinery/", "from '@joinery/")
  writeFileSync(path, adapted)
  const pages = await servePage(pathToFileURL(path))
  onTestFinished(() => pages.close())
  return pages.url
}

async function signIn(page: Page, url: string, name: string): Promise<void> {
  page.on('pageerror', (error) => console.error(error))
  await page.goto(url)
  await page.fill('input[name=login]', name)
  await page.fill('input[name=password]', 'any')
  await page.click('button[type=submit]')
  await page.waitForSelector('input[name=prompt][value=consent]', { state: 'attached' })
  await page.click('button[type=submit]')
  await page.waitForSelector('textarea')
}

async function invite(page: Page, name: string): Promise<void> {
  page.once('dialog', (dialog) => void dialog.accept(name))
  await page.click('text=Invite')
}

/** Holds back renewals until the returned function is called. The provider accepts each refresh token once. */
async function holdRenewals(context: BrowserContext, issuer: string): Promise<() => void> {
  let release = (): void => {}
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  await context.route(`${issuer}/token`, async (route) => {
    await released
    await route.continue()
  })
  return release
}

/** Revokes the tokens of the person who has signed in on this page. `before` runs once their token has been read. */
async function signOut(page: Page, server: string, before?: () => Promise<void>): Promise<void> {
  const stored = await page.evaluate(() => Object.entries(localStorage).find(([key]) => key.startsWith('oidc.user')))
  const { access_token: token, profile } = JSON.parse(stored?.[1] ?? '')
  const headers = { Authorization: `Bearer ${token}`, 'X-Node-ID': 'test' }
  await before?.()
  expect((await fetch(`${server}/v1/people/user:${profile.sub}/tokens`, { method: 'DELETE', headers })).ok).toBe(true)
}

test('two people sign in, and write one text', async () => {
  let pages = ''
  const application = createServer(async (request, response) => {
    const [path = '/'] = (request.url ?? '/').split('?')
    const page = await fetch(new URL(path, pages))
    response.setHeader('Content-Type', page.headers.get('Content-Type') ?? '')
    response.end(await page.text())
  })
  await new Promise<void>((resolve) => application.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void application.close().closeAllConnections())
  const origin = `http://127.0.0.1:${(application.address() as AddressInfo).port}`
  const issuer = await startProvider(`${origin}/`)
  const tokens = { jwks: `${issuer}/jwks`, issuer, audience: 'joinery' }
  const { server, store } = await startServer({ tokens, allowOrigins: [origin] })
  pages = await exampleFor(server.url, issuer)
  const browser = await startBrowser()
  onTestFinished(() => browser.remove())

  const [anna, ben] = [await browser.context.newPage(), await (await browser.browser.newContext()).newPage()]
  await signIn(anna, origin, 'anna')
  await anna.fill('textarea', 'Bread')
  const [secondTab] = await Promise.all([anna.waitForEvent('popup'), anna.evaluate(() => void open(location.href))])
  await expect.poll(() => secondTab.inputValue('textarea')).toBe('Bread')
  const invitation = anna.waitForRequest((request) => request.method() === 'PUT')
  await invite(anna, 'ben')
  await invite(secondTab, 'carla')
  expect((await invitation).headers().accept).toContain(';by=user%3Aanna')
  const grants = async () => {
    const log = await store.log({ tenant: 'acme', id: 'plan' }, { after: 0, limit: 100 })
    return log.map(({ attributes }) => JSON.parse(attributes).op.type).filter((type) => type === 'access')
  }
  await expect.poll(grants).toHaveLength(2)
  // Both tabs need a new token at once.
  const answerRenewals = await holdRenewals(browser.context, issuer)
  await Promise.all([
    browser.context.waitForEvent('request', (each) => each.url() === `${issuer}/token`),
    signOut(anna, server.url),
  ])
  answerRenewals()

  await signIn(ben, origin, 'ben')
  await expect.poll(() => ben.inputValue('textarea')).toBe('Bread')
  // Ben still has his session at the provider, so his page gets another token.
  await signOut(ben, server.url)
  await ben.fill('textarea', 'Bread and milk')
  await expect.poll(() => anna.inputValue('textarea')).toBe('Bread and milk')
  await anna.reload()
  await anna.waitForSelector('textarea')
  expect(await anna.inputValue('textarea')).toBe('Bread and milk')

  const headers = { 'Access-Control-Allow-Origin': origin }
  const erik = await (await browser.browser.newContext()).newPage()
  await signIn(erik, origin, 'erik')
  for (const [page, error] of [
    [ben, 'invalid_grant'],
    [erik, 'login_required'],
  ] as const) {
    await page.route(`${issuer}/token`, (route) => route.fulfill({ status: 400, headers, json: { error } }))
    await Promise.all([
      page.waitForRequest((request) => request.url().startsWith(`${issuer}/auth?`)),
      signOut(page, server.url),
    ])
  }

  // Another tab has made the library forget Anna, and with her the refresh token.
  const forget = async (): Promise<void> => {
    await secondTab.evaluate(() => {
      for (const key of Object.keys(localStorage)) if (key.startsWith('oidc.user')) localStorage.removeItem(key)
    })
    await secondTab.close()
  }
  const [renewal] = await Promise.all([
    anna.waitForRequest((request) => request.url().startsWith(`${issuer}/auth?`)),
    signOut(anna, server.url, forget),
  ])
  expect(renewal.frame()).toBe(anna.mainFrame())

  const carla = await (await browser.browser.newContext()).newPage()
  await carla.goto(origin)
  const [refusal] = await Promise.all([carla.waitForEvent('pageerror'), carla.click('text=Cancel')])
  expect(refusal.message).toContain('aborted')
})

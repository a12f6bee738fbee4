// Release test: drives a whole application in browsers.
/** The console of a sync server in a real Chromium, with devices that edit documents. */
import { defineSchema, list, lww, richText, struct, tree } from '@joinery/core'
import { fromMarkdown } from '@joinery/prosemirror/markdown'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { startReceiver } from '../../../packages/server/test/webhooks/receiver.ts'
import { pace } from '../../../scripts/vitest/pace.ts'
import { accessible, isPictured, live, type Opening, openPage, picture, shows } from './pages.ts'
import { connect, planSchema, type ServerPage, startServerPage, work } from './server-stage.ts'

interface View extends Opening {
  readonly at?: string
}

/** Signs in at the console. */
async function open({ server }: ServerPage, key: string, { at = '', ...options }: View = {}): Promise<Page> {
  const page = await openPage(`${server.url}/console/${at}`, { expected: /401/, ...options })
  await page.getByLabel('This server requires an API key').fill(key)
  await page.keyboard.press('Enter')
  await live(page)
  return page
}

const rows = (page: Page, table: string) => page.getByRole('table', { name: table }).locator('tbody tr')

/** The load of the pictures takes most of a minute. */
const PICTURES_MS = 120_000

it(
  'shows the load over time, also with the keyboard and by type of document',
  async () => {
    const at = await startServerPage()
    const end = work(at)
    // The charts of the pictures are full.
    if (isPictured) await pace(44_000)
    const page = await open(at, at.operatorKey)
    await shows(() => page.locator('.chart').count()).toBe(6)
    await shows(() => page.locator('.chart .line').first().getAttribute('d')).toMatch(/L/)
    // All charts fit.
    await page.setViewportSize({ width: 1180, height: 1090 })
    await picture(page, 'console-light')
    await accessible(page)
    await page.emulateMedia({ colorScheme: 'dark' })
    await picture(page, 'console-dark')
    await accessible(page)
    await end()
    const latency = page.getByRole('slider', { name: 'Latency, by time' })
    const chosen = () => latency.getAttribute('aria-valuetext')
    await latency.focus()
    await page.keyboard.press('Home')
    const first = await chosen()
    expect(first).toMatch(/^\d\d:\d\d:\d\d, p50 .*, p95 .*, p99 /)
    // All charts show the same time.
    await shows(() => page.locator('.chart .at').count()).toBe(6)
    await page.getByRole('combobox', { name: 'Documents' }).selectOption('doc')
    await page.getByRole('heading', { name: 'Changes per second' }).waitFor()
    expect(page.url()).toContain('type=doc')
    await page.getByText('18 ').first().click()
    await page.reload()
    // The key is not stored anywhere.
    await page.getByLabel('This server requires an API key').waitFor()
  },
  PICTURES_MS,
)

/** A device that has written a document, and has it open. */
async function writePlan(at: ServerPage): Promise<void> {
  const anna = connect(at, 'anna-laptop', at.webKey).open('plans/launch', planSchema)
  await anna.ready
  anna.change((root) => root.title.set('Launch'), { message: 'First draft' })
  anna.change((root) => root.steps.push({ text: 'Write the announcement', done: false }))
  anna.change((root) => root.title.set('Launch in spring'), { message: 'Agreed on a date' })
  await shows(async () => anna.status.pending).toBe(0)
}

it('finds documents of each tenant by a part of their id', async () => {
  const at = await startServerPage()
  await writePlan(at)
  const page = await open(at, at.operatorKey, { at: '#documents' })
  await shows(() => rows(page, 'Documents').count()).toBe(50)
  await page.getByRole('button', { name: 'Next page' }).click()
  await shows(() => rows(page, 'Documents').first().locator('th').textContent()).toBe('reports/2024-03')
  await page.keyboard.press('/')
  await page.keyboard.type('launch')
  await shows(() => rows(page, 'Documents').count()).toBe(1)
  await shows(() => rows(page, 'Documents').textContent()).toMatch(/^plans\/launchdoc\d+ B31.*anna-laptop$/)
  await accessible(page)
  await page.getByLabel('Tenant').selectOption('globex')
  await shows(() => rows(page, 'Documents').locator('th').allTextContents()).toEqual(['plans/launch'])
  await shows(() => rows(page, 'Documents').textContent()).toMatch(/import$/)
})

it('shows the value of a document, who is connected, and earlier versions', async () => {
  const at = await startServerPage()
  await writePlan(at)
  const page = await open(at, at.operatorKey, { at: '?q=launch#documents' })
  await page.getByRole('button', { name: 'plans/launch' }).press('Enter')
  const panel = page.getByRole('dialog', { name: 'plans/launch' })
  await panel.getByText('anna-laptop').first().waitFor()
  await shows(() => panel.locator('.json').first().textContent()).toContain('Launch in spring')
  await picture(page, 'console-document-light')
  await page.emulateMedia({ colorScheme: 'dark' })
  await picture(page, 'console-document-dark')
  await panel.getByRole('button', { name: /, version 1$/ }).click()
  await panel.getByText('Value at version 1').waitFor()
  await shows(() => panel.locator('.json').first().textContent()).toBe('title Launch')
  await accessible(page)
  await page.keyboard.press('Escape')
  await shows(() => panel.count()).toBe(0)
  expect(page.url()).not.toContain('document=')
})

it('shows rich text as text, also inside records and at earlier versions', async () => {
  const at = await startServerPage()
  const record = struct({ note: richText() })
  const schema = defineSchema({ body: richText(), cards: list(record), outline: tree(record), plain: lww() })
  const doc = connect(at, 'anna-laptop', at.webKey).open('guide', schema)
  await doc.loaded
  const table = '| Who | What |\n|---|---|\n| Anna | `<img src=x>` |'
  doc.change(({ body }) => body.set(fromMarkdown(`# Launch\n\n- **Write** it\n- Send it\n\n${table}`)), {
    message: 'Draft',
  })
  await doc.saved()
  doc.change(({ cards, outline, plain }) => {
    cards.create().note.set(fromMarkdown('## In a list'))
    outline.create().note.set(fromMarkdown('## In a tree'))
    plain.set({ type: 'doc', content: 7 })
  })
  await doc.saved()
  const page = await open(at, at.operatorKey, { at: '?document=guide#documents' })
  const panel = page.getByRole('dialog', { name: 'guide' })
  const texts = (selector: string) => panel.locator(`.rich ${selector}`).allTextContents()
  await shows(() => texts('h4')).toEqual(['Launch', 'In a list', 'In a tree'])
  expect(await texts('li')).toEqual(['Write it', 'Send it'])
  expect(await texts('strong')).toEqual(['Write'])
  expect(await texts('td')).toEqual(['Anna', '<img src=x>'])
  await panel.getByText('content 7').waitFor()
  await accessible(page)
  await panel.getByRole('button', { name: /, version 1$/ }).click()
  await shows(() => texts('h4')).toEqual(['Launch'])
  expect(await panel.textContent()).not.toMatch(/containers|formats/)
})

it('shows connections, and closes one', async () => {
  const at = await startServerPage()
  const plans = [connect(at, 'anna-laptop', at.webKey), connect(at, 'kiosk', at.kioskKey)].map((client) =>
    client.open('plans/launch', planSchema),
  )
  await Promise.all(plans.map((plan) => plan.ready))
  const page = await open(at, at.operatorKey, { at: '#connections', expected: /401/ })
  await shows(() => rows(page, 'Connections').count()).toBe(2)
  await accessible(page)
  await page.getByRole('searchbox', { name: 'Device, person or key' }).fill('kiosk')
  await shows(() => rows(page, 'Connections').count()).toBe(1)
  const ids = async (): Promise<string[]> => {
    const { json } = await at.ask('GET', 'connections?q=kiosk', { key: at.operatorKey })
    return json.connections.map(({ id }: { readonly id: string }) => id)
  }
  const [before] = await ids()
  await page.getByRole('button', { name: 'Close the connection of kiosk' }).click()
  // The client connects again by itself.
  await shows(async () => (await ids()).filter((id) => id !== before).length).toBe(1)
})

it('creates and revokes keys, and shows each key once', async () => {
  const at = await startServerPage()
  const page = await open(at, at.operatorKey, { at: '#access' })
  await page.getByRole('searchbox', { name: 'Part of a name' }).fill('ac')
  await shows(() => rows(page, 'Tenants').allTextContents()).toEqual(['acme02'])
  await accessible(page)
  await page.getByRole('button', { name: 'acme' }).click()
  const keys = page.getByRole('region', { name: 'Keys', exact: true })
  await keys.getByRole('button', { name: 'New key' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name').fill('Reports')
  await dialog.getByLabel('Role').selectOption('reader')
  await dialog.getByLabel('Documents').fill('reports/* plans/*')
  await accessible(page)
  await dialog.getByRole('button', { name: 'Create' }).click()
  const secret = await dialog.getByLabel('The key').inputValue()
  expect(at.keys.check(secret, 'acme')).toMatchObject({
    verdict: 'granted',
    scope: { role: 'reader', documents: ['reports/*', 'plans/*'] },
  })
  await accessible(page)
  await page.keyboard.press('Escape')
  const row = page.getByRole('row', { name: /^Reports/ })
  await shows(() => row.textContent()).toContain('as reader in reports/*, plans/*')
  expect(await page.content()).not.toContain(secret)
  await row.getByRole('button', { name: 'Revoke Reports' }).click()
  expect(at.keys.check(secret, 'acme').verdict).toBe('granted')
  await row.getByRole('button', { name: 'Really revoke' }).click()
  await shows(async () => at.keys.check(secret, 'acme').verdict).toBe('unknown')
  await page.getByLabel('Who').fill('group:design')
  await page.getByLabel('Documents', { exact: true }).fill('plans/*')
  await page.getByRole('button', { name: 'Add rule' }).click()
  await shows(() => rows(page, 'Rules').textContent()).toMatch(/^group:designplans\/\*writer/)
  await accessible(page)
  await page.getByRole('button', { name: /^Remove the rule/ }).click()
  await page.getByRole('button', { name: /^Really remove/ }).click()
  await page.getByText('There are no rules').waitFor()
})

it('limits and blocks a tenant', async () => {
  const at = await startServerPage()
  const page = await open(at, at.operatorKey, { at: '?tenant=acme#access' })
  const limits = page.getByRole('region', { name: 'Limits' })
  await limits.getByLabel('Limit: Documents').fill('1,000')
  await limits.getByLabel('Limit: Size of documents').fill('20 GB')
  await limits.getByRole('button', { name: 'Save limits' }).click()
  await shows(async () => (await at.ask('GET', 'limits?tenant=acme', { key: at.operatorKey })).json.limits).toEqual({
    documents: 1_000,
    bytes: 20_000_000_000,
  })
  await shows(() => limits.getByRole('meter', { name: 'Documents', exact: true }).count()).toBe(1)
  await accessible(page)
  await limits.getByRole('button', { name: 'Block tenant acme' }).click()
  await limits.getByRole('button', { name: 'Really block it' }).click()
  await limits.getByText('blocked').waitFor()
  await accessible(page)
  await limits.getByRole('button', { name: 'Let acme in again' }).click()
  await shows(() => limits.getByText('blocked').count()).toBe(0)
})

it('shows what a webhook refuses, and sends it again', async () => {
  const at = await startServerPage()
  const receiver = await startReceiver()
  const caller = { tenant: 'acme', node: 'import' }
  const added = await at.service.webhooks?.add(caller, { url: receiver.url, documents: 'plans/*' })
  receiver.answer = (_, response) => {
    response.statusCode = 422
    response.write('no such plan')
  }
  await at.service.put(caller, 'plans/launch', { type: 'lww', value: 1 })
  const page = await open(at, at.operatorKey, { at: '#access' })
  await page
    .getByRole('row', { name: /^acme webhook fails/ })
    .getByRole('button')
    .click()
  await shows(() => rows(page, 'Refused events').textContent()).toMatch(/^plans\/launchcreated.*no such plan/)
  await accessible(page)
  receiver.answer = () => {}
  await page.getByRole('button', { name: /^Send again/ }).click()
  await shows(() => receiver.accepted.map(({ document }) => document)).toEqual(['plans/launch'])
  await shows(() => at.service.webhooks?.refused(caller, added?.id ?? '')).toEqual([])
  await page.getByRole('article', { name: receiver.url }).getByText('ok', { exact: true }).waitFor()
})

it('shows a tenant only what belongs to it', async () => {
  const at = await startServerPage()
  connect(at, 'globex-phone', at.globexKey, 'globex').open('plans/launch', planSchema)
  const page = await open(at, at.webKey, { at: '?tenant=globex#documents' })
  await shows(() => rows(page, 'Documents').count()).toBe(50)
  expect(await page.getByLabel('Tenant').count()).toBe(0)
  for (const view of ['connections', 'access', 'documents']) {
    await page.getByRole('link', { name: view }).click()
    await page.locator('.card').first().waitFor()
    expect(await page.locator('main').textContent()).not.toContain('globex')
  }
})

it.each(['#load', '#documents', '#connections', '#access', '?tenant=acme#access'])(
  '%s fits a narrow window',
  async (view) => {
    const at = await startServerPage()
    const long = 'a'.repeat(256)
    await at.service.put({ tenant: 'acme', node: 'import' }, long, { type: 'lww', value: { ['f'.repeat(90)]: long } })
    await at.keys.create({ tenant: 'acme', name: 'n'.repeat(256), documents: [long] })
    const page = await open(at, at.operatorKey, { at: view, colorScheme: 'dark' })
    await page.locator('.card').first().waitFor()
    await page.setViewportSize({ width: 320, height: 780 })
    const isWide = (selector: string) => page.locator(selector).evaluate(({ scrollWidth }) => scrollWidth > 320)
    await shows(() => isWide('html')).toBe(false)
    if (view === '#documents') {
      await page.getByRole('button', { name: long }).click()
      await page.getByRole('dialog').getByText('History').waitFor()
      await shows(() => isWide('dialog')).toBe(false)
    }
    if (view === '#load') {
      const missing = () =>
        page
          .locator('.plot')
          .first()
          .evaluate((plot) => plot.clientWidth - Number(plot.querySelector('svg')?.getAttribute('width')))
      await shows(missing).toBe(0)
    }
    await accessible(page)
  },
)

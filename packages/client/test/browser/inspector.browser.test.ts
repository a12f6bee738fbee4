// Release test: drives several tabs in a browser.
/** The inspector in Chromium, with a real server. */
import { AxeBuilder } from '@axe-core/playwright'
import { fromMarkdown } from '@joinery/prosemirror/markdown'
import type { BrowserContext } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import { inspect } from '../../src/inspector.ts'
import { schema, type start } from './inspector-page.ts'

let browser: TestBrowser
let pages: PageServer

beforeAll(async () => {
  pages = await servePage(new URL('inspector-page.ts', import.meta.url), { splitting: true })
  browser = await startBrowser()
})

afterAll(async () => {
  await browser?.remove()
  await pages?.close()
})

async function openTab(context: BrowserContext, ...options: Parameters<typeof start>) {
  const page = await context.newPage()
  await page.goto(pages.url)
  const app = await page.evaluateHandle((its) => (Reflect.get(globalThis, 'start') as typeof start)(...its), options)
  const panel = page.getByRole('complementary', { name: 'Joinery inspector' })
  const toggle = panel.getByRole('button', { name: 'Joinery:' })
  await toggle.press('Enter')
  return {
    page,
    app,
    panel,
    toggle,
    offline: panel.getByRole('switch', { name: 'Work offline' }),
    expand: (name: string | RegExp) => panel.getByRole('button', { name, expanded: false }).first().press('Enter'),
    shows: (text: string) =>
      expect.poll(async () => (await panel.locator('.row').allTextContents()).join('\n')).toContain(text),
    type: (text: string) => app.evaluate(({ doc }, its) => doc.change(({ title }) => title.insert(0, its)), text),
  }
}

async function setUp() {
  const server = await startPeople({ allowOrigins: [new URL(pages.url).origin] })
  const remote = server.client('backend').open('board', schema)
  await remote.loaded
  remote.change(({ title }) => title.insert(0, 'Plan'))
  await remote.saved()
  const grant = (role: string) => server.call('backend', 'PUT', 'docs/board/access/user:ann', { role })
  await grant('writer')
  const context = await browser.browser.newContext({ viewport: { width: 360, height: 740 } })
  const errors: Error[] = []
  context.on('weberror', (error) => errors.push(error.error()))
  onTestFinished(async () => {
    await context.close()
    expect(errors).toEqual([])
  })
  const open = () => openTab(context, server.url)
  const tab = await open()
  await tab.shows('board live')
  return { remote, grant, open, tab }
}

test('shows live values as text, and keeps the focus while they change', async () => {
  const { remote, tab } = await setUp()
  remote.change(({ outline, pages }) => {
    outline.create({ name: '<img src=x>' })
    pages
      .open('intro')
      .set(fromMarkdown('# Launch\n\n1. Write\n   - today\n\n| Who | What |\n|---|---|\n| Ann | all |'))
  })
  for (const name of ['outline 1 node', /^0 /, 'pages 1 key', 'intro rich text']) await tab.expand(name)
  await tab.shows('name "<img src=x>"')
  await tab.shows('# Launch\n1. Write\n   - today\n| Who | What |\n| Ann | all |')
  remote.change(({ pages }) => pages.open('intro').insert(6, ' day'))
  await tab.shows('# Launch day')
  expect(await tab.panel.locator(':focus').textContent()).toContain('intro')
  await tab.page.keyboard.press('Escape')
  expect(await tab.offline.isVisible()).toBe(false)
  expect(await tab.panel.locator(':focus').textContent()).toBe('Joinery: online')
})

test('takes all tabs offline, also later ones', async () => {
  const { remote, open, tab: first } = await setUp()
  const second = await open()
  await second.shows('board live')
  await second.offline.check()
  await first.shows('CLIENT_OFFLINE switched offline in the inspector')
  await second.type('My ')
  remote.change(({ title }) => title.insert(4, ' B'))
  await remote.saved()
  for (const tab of [first, second]) await tab.shows('board offline, 1 unsent')
  expect(await second.app.evaluate(({ doc }) => doc.history().catch(({ code }) => code))).toBe('CLIENT_OFFLINE')
  for (const { page } of [first, second]) await page.close()

  const later = await open()
  await later.shows('CLIENT_OFFLINE switched offline in the inspector')
  await later.shows('title "My Plan"')
  await later.expand('title: waiting to be sent')
  await later.shows('value "My "')
  expect(remote.toJSON().title).toBe('Plan B')
  await (await open()).offline.uncheck()
  await later.shows('title "My Plan B"')
  await expect.poll(() => remote.toJSON().title).toBe('My Plan B')
  expect(await later.app.evaluate(({ doc }) => doc.history())).toHaveProperty('entries')
})

test('shows an unsent edit, and why the server refused it', async () => {
  const { grant, tab } = await setUp()
  await tab.offline.check()
  await tab.app.evaluate(({ doc }) => {
    for (const [at, key] of [...'My '].entries()) doc.change(({ title }) => title.insert(at, key))
  })
  await tab.expand('title: waiting to be sent')
  await tab.shows('insert title\nindex 0\nvalue "M"\ninsert title\nindex 1\nvalue "y"\ninsert title\nindex 2')
  await grant('reader')
  await tab.offline.uncheck()
  await tab.expand(/\d.* permission_denied: /)
  const [edit] = await tab.app.evaluate(({ doc }) => doc.refused.list)
  await tab.shows(`permission_denied: ${edit?.message}\ninsert title`)
  expect(await tab.toggle.textContent()).toBe('Joinery: online, 3 refused')
  expect(await tab.panel.textContent()).not.toContain('waiting to be sent')
  for (const colorScheme of ['light', 'dark'] as const) {
    await tab.page.emulateMedia({ colorScheme })
    const axe = new AxeBuilder({ page: tab.page }).setLegacyMode(true).include('joinery-inspector')
    expect((await axe.analyze()).violations).toEqual([])
  }
})

test.each(['writer', 'reader'])('lists the closed document of a %s until its edits are sent', async (role) => {
  const { grant, tab } = await setUp()
  await tab.offline.check()
  await tab.type('My ')
  await tab.app.evaluate(({ doc }) => doc.close())
  await tab.shows('Documents 0\nClosed with edits 1\nboard unsent or refused')
  await grant(role)
  await tab.offline.uncheck()
  const summary = role === 'writer' ? 'Joinery: online' : 'Joinery: online, 1 closed with edits'
  await expect.poll(() => tab.toggle.textContent()).toBe(summary)
})

test('shows a long list a page at a time', async () => {
  const { remote, tab } = await setUp()
  remote.change(({ cards }) => {
    for (let i = 0; i < 5_000; i += 1) cards.create({ name: `card ${i}` })
  })
  await tab.expand('cards 5,000 items')
  const cards = tab.panel.getByRole('button', { name: '1 field' })
  expect(await cards.count()).toBe(50)
  await tab.panel.getByRole('button', { name: 'Show more of 5,000' }).click()
  expect(await cards.count()).toBe(100)
  await tab.expand(/^99 /)
  await tab.shows('name "card 99"')
})

test('keeps no document open, and is removed with its client', async () => {
  const { tab } = await setUp()
  await tab.app.evaluate(({ client, doc }) => doc.close().then(() => client.forget('board')))
  await tab.shows('Documents 0')
  await tab.app.evaluate(({ client }) => client.close())
  expect(await tab.panel.count()).toBe(0)
})

test('replaces the previous panel, and reconnects when it is removed', async () => {
  const { remote, tab } = await setUp()
  await tab.offline.check()
  await tab.type('My ')
  const next = await tab.app.evaluateHandle(({ client, inspect }) => inspect(client))
  await tab.app.evaluate(({ inspector }) => inspector.remove())
  expect(await tab.toggle.allTextContents()).toEqual(['Joinery: working offline, 1 unsent'])
  await next.evaluate((inspector) => inspector.remove())
  expect(await tab.panel.count()).toBe(0)
  await expect.poll(() => remote.toJSON().title).toBe('My Plan')
})

test('does nothing without a DOM', async () => {
  const client = (await startPeople()).client('ann')
  expect(() => inspect(client).remove()).not.toThrow()
})

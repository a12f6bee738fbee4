// Release test: drives a whole application in browsers.
/** People who share pages, as `joinery serve --demo --demo-people` lets them, in Chromium. */
import { AxeBuilder } from '@axe-core/playwright'
import type { BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { startProxy } from '../../../packages/client/test/support/proxy.ts'
import { type ServerProcess, startServer } from '../../../packages/client/test/support/server-process.ts'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'
import { come, type Visitor } from '../../todo/test/people.ts'

let browser: TestBrowser
let server: ServerProcess
const here: Visitor[] = []

beforeAll(async () => {
  server = await startServer('memory:', undefined, ['--demo', '--demo-people'])
  browser = await startBrowser()
})

afterEach(async () => {
  const complaints = here.flatMap((each) => each.complaints)
  for (const { context } of here.splice(0)) await context.close()
  expect(complaints).toEqual([])
})

afterAll(async () => {
  await browser?.remove()
  await server?.stop()
})

async function signIn(name: string, url = `${server.url}/pages/`, options: BrowserContextOptions = {}): Promise<Page> {
  const visitor = await come(browser, url, options)
  here.push(visitor)
  await visitor.page.getByRole('button', { name, exact: true }).click()
  await visitor.page.getByRole('main').waitFor()
  return visitor.page
}

const paper = (page: Page) => page.locator('.ProseMirror')
const shows = (page: Page, text: string) => expect.poll(() => paper(page).innerText()).toContain(text)
const entry = (page: Page, title: string) => page.getByRole('navigation').getByRole('link', { name: title })

/** Writes a new page, at the top or below the open one. Answers its address. */
async function write(page: Page, title: string, text: string, parent?: string): Promise<string> {
  const before = page.url()
  if (parent === undefined) await page.getByRole('button', { name: '+ New page' }).click()
  else await page.getByRole('button', { name: `New page in ${parent}` }).click()
  await expect.poll(() => page.url()).not.toBe(before)
  await page.getByLabel('Title', { exact: true }).fill(title)
  await paper(page).click()
  await page.keyboard.insertText(text)
  await page.getByRole('status').getByText('Saved').waitFor()
  return page.url()
}

async function giveRole(page: Page, person: string, role: string): Promise<void> {
  await page.getByRole('button', { name: 'Share' }).click()
  await page.getByRole('combobox', { name: `Role of ${person}` }).selectOption({ label: role })
  await page.getByText(`${person}: ${role.toLowerCase()}`).waitFor()
  await page.keyboard.press('Escape')
}

async function invite(page: Page, role: string): Promise<URL> {
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await page.getByRole('button', { name: 'Share' }).click()
  await page.getByRole('combobox', { name: 'Role of the invitation' }).selectOption({ label: role })
  await page.getByRole('button', { name: 'Copy invitation link' }).click()
  await page.getByText('Copied').waitFor()
  const link = new URL(await page.evaluate(() => navigator.clipboard.readText()))
  await page.keyboard.press('Escape')
  return link
}

test('somebody who was invited comments, until the role is taken back', async () => {
  const ann = await signIn('Ann')
  const address = await write(ann, 'Voyage', 'The boat leaves at noon.')
  await write(ann, 'Crew', 'Ann steers.', 'Voyage')
  await ann.goto(address)
  await shows(ann, 'at noon')

  const ben = await signIn('Ben', address)
  await ben.getByRole('heading', { name: 'You have no access to this page' }).waitFor()
  expect(await paper(ben).count()).toBe(0)
  // Nor does he see the title.
  await entry(ben, 'Welcome').waitFor()
  expect(await ben.getByText('Voyage').count()).toBe(0)
  expect(await ben.title()).toBe('No access · Joinery Pages')
  await ben.goto(`${await invite(ann, 'Can comment')}`)
  await ben.reload()
  await shows(ben, 'at noon')
  expect(new URL(ben.url()).hash).toBe('')
  expect(await ben.getByRole('toolbar').count()).toBe(0)
  expect(await paper(ben).getAttribute('contenteditable')).toBe('false')

  await paper(ben)
    .getByText('The boat')
    .dblclick({ position: { x: 5, y: 10 } })
  await ben.getByRole('button', { name: 'Comment' }).click()
  await ben.getByRole('textbox', { name: 'Your comment' }).fill('Is that not too late?')
  await ben.keyboard.press('Control+Enter')
  await ann.getByText('Is that not too late?').waitFor()
  expect(await ann.locator('.comments blockquote').innerText()).toBe('The')
  for (const page of [ann, ben]) await page.locator('.ProseMirror .commented', { hasText: /^The$/ }).waitFor()
  await ann.getByLabel('Reply').fill('It is not')
  await ann.getByLabel('Reply').press('Enter')
  await ben.getByText('It is not').waitFor()

  // The pages below came with it.
  await entry(ben, 'Crew').click()
  await shows(ben, 'Ann steers.')
  await entry(ben, 'Voyage').click()
  await shows(ben, 'at noon')
  await giveRole(ann, 'Ben', 'Can read')
  await ben.getByText('You can only read this page').waitFor()
  await ann.getByLabel('Title', { exact: true }).fill('Long voyage')
  await entry(ben, 'Long voyage').waitFor()
  expect(await ben.getByLabel('Title', { exact: true }).isEditable()).toBe(false)
  await ben.getByRole('button', { name: 'More', exact: true }).click()
  expect(await ben.getByRole('menuitem').allInnerTexts()).toEqual(['Save as Markdown', 'Print', 'Always keep offline'])
  await ben.keyboard.press('Escape')
  await giveRole(ann, 'Ben', 'No access')
  await ben.getByRole('heading', { name: 'You no longer have access to this page' }).waitFor()
  expect(await paper(ben).count()).toBe(0)
  for (const title of ['Long voyage', 'Crew']) await entry(ben, title).waitFor({ state: 'detached' })
})

test('what was written offline is shown after access was taken away, and sent when it is given back', async () => {
  const line = await startProxy(server.port)
  try {
    const ann = await signIn('Ann')
    const address = await write(ann, 'Soup', 'Boil the water.')
    await giveRole(ann, 'Ben', 'Can edit')
    const ben = await signIn('Ben', `${line.url}${new URL(address).pathname}`)
    await shows(ben, 'Boil the water.')
    line.cut()
    await ben.getByRole('status').getByText('Offline').waitFor()
    await paper(ben).click()
    await ben.keyboard.press('Control+End')
    await ben.keyboard.insertText(' Add salt.')
    await ben.getByRole('status').getByText('kept on this device').waitFor()
    await giveRole(ann, 'Ben', 'No access')
    line.restore()
    await ben.getByRole('heading', { name: 'You no longer have access to this page' }).waitFor()
    await ben.getByRole('list', { name: 'What you wrote' }).getByText('Add salt.').waitFor()
    expect(await paper(ann).innerText()).not.toContain('salt')
    await giveRole(ann, 'Ben', 'Can edit')
    await shows(ann, 'Boil the water. Add salt.')
  } finally {
    await line.close()
  }
})

test.each([
  ['page', '/pages/'],
  ['list', '/'],
])('the first %s is shared by its link', async (thing, path) => {
  const ann = await signIn('Ann', server.url + path, { permissions: ['clipboard-read', 'clipboard-write'] })
  await ann.getByRole('button', { name: 'Share' }).click()
  await ann.getByRole('dialog').getByText(`“New ${thing}”`).waitFor()
  await ann.getByRole('button', { name: 'Copy link' }).click()
  await ann.getByText('Copied').waitFor()
  await signIn('Ben', await ann.evaluate(() => navigator.clipboard.readText()))
  await ann.locator('.people [title*=Ben]').waitFor()
})

test('a new page is for those who may open the page above', async () => {
  const [ann, ben] = [await signIn('Ann'), await signIn('Ben')]
  const all = await write(ann, 'Menu', 'Fish on Friday.', 'Welcome')
  await ben.goto(all)
  await shows(ben, 'Fish on Friday.')
  await ben.getByRole('toolbar').waitFor()
  await ann.getByRole('button', { name: 'Share' }).click()
  await ann.getByRole('combobox', { name: 'Role of everybody here' }).selectOption({ label: 'Can read' })
  await ben.getByText('You can only read this page').waitFor()
})

test('pages that were made offline are shared later', async () => {
  const line = await startProxy(server.port)
  try {
    const [ann, ben] = [await signIn('Ann', `${line.url}/pages/`), await signIn('Ben')]
    await shows(ann, 'Write here')
    line.cut()
    await ann.getByRole('status').getByText('Offline').waitFor()
    await ann.getByRole('button', { name: 'New page in Welcome' }).click()
    await ann.getByLabel('Title', { exact: true }).fill('Train')
    await paper(ann).click()
    await ann.keyboard.insertText('From the train')
    await ann.getByRole('button', { name: 'New page in Train' }).click()
    await ann.getByLabel('Title', { exact: true }).fill('Seat')
    await paper(ann).click()
    await ann.keyboard.insertText('By the window')
    await ann.getByRole('button', { name: 'Share' }).click()
    await ann.getByText('the server cannot be reached').waitFor()
    line.restore()
    await entry(ben, 'Train').click()
    await shows(ben, 'From the train')
    await entry(ben, 'Seat').click()
    await shows(ben, 'By the window')
  } finally {
    await line.close()
  }
})

test.each([
  ['light', 1100],
  ['dark', 1100],
  ['light', 400],
] as const)(
  'everybody can share %s pages, %i pixels wide',
  async (colorScheme, width) => {
    const options = { colorScheme, viewport: { width, height: 760 } }
    const ann = await signIn('Ann')
    const address = await write(
      ann,
      `Harbour ${colorScheme} ${width}`,
      'The boats arrive at noon, and leave before dusk.',
    )
    await giveRole(ann, 'Ben', 'Can comment')
    await giveRole(ann, 'Cleo', 'Can read')
    const look = async (page: Page, name: string): Promise<void> => {
      const folder = process.env.JOINERY_SCREENSHOTS
      if (folder) await page.screenshot({ path: `${folder}/pages-sharing-${name}-${colorScheme}-${width}.png` })
      const { violations } = await new AxeBuilder({ page }).analyze()
      expect(violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`)).toEqual([])
    }
    const visitor = await come(browser, address, options)
    here.push(visitor)
    await visitor.page.getByRole('heading', { name: 'Who are you?' }).waitFor()
    await look(visitor.page, 'sign-in')
    const ben = await signIn('Ben', address, options)
    await shows(ben, 'The boats')
    await look(ben, 'comment')
    const dani = await signIn('Dani', address, options)
    await dani.getByRole('heading', { name: 'You have no access to this page' }).waitFor()
    await look(dani, 'closed')
    const again = await signIn('Ann', address, options)
    await again.getByRole('button', { name: 'Share' }).click()
    await again.getByRole('combobox', { name: 'Role of Cleo' }).waitFor()
    await look(again, 'roles')
  },
  120_000,
)

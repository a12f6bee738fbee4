/** People who share lists, as `joinery serve --demo --demo-people` lets them, in Chromium. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { startProxy } from '../../../packages/client/test/support/proxy.ts'
import { type ServerProcess, startServer } from '../../../packages/client/test/support/server-process.ts'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'
import { begin, come, listIs, statusIs, type Visitor } from './people.ts'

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

/** Opens the application and signs in. */
async function signIn(name: string, url = server.url, options: Parameters<typeof come>[2] = {}): Promise<Visitor> {
  const visitor = await come(browser, url, options)
  here.push(visitor)
  await visitor.page.getByRole('button', { name, exact: true }).click()
  await visitor.page.getByRole('button', { name: 'New list' }).waitFor()
  return visitor
}

async function giveRole({ page }: Visitor, person: string, role: string): Promise<void> {
  await page.getByRole('button', { name: 'Share' }).click()
  const choice = page.getByRole('combobox', { name: `Role of ${person}` })
  await choice.selectOption(role)
  await page.getByText(`${person}: ${role.toLowerCase()}`).waitFor()
  await page.keyboard.press('Escape')
}

it('gives roles and takes them back while the other person looks', async () => {
  const ann = await signIn('Ann')
  const link = await begin(ann.page, 'Dinner', ['Soup', 'Fish'])
  await statusIs(ann.page, /^Saved$/)
  const ben = await signIn('Ben', link)
  await ben.page.getByText('You have no access to this list').waitFor()

  await giveRole(ann, 'Ben', 'Can read')
  await listIs(ben.page, ['Soup', 'Fish'])
  const entry = ben.page.getByRole('navigation').getByRole('link', { name: 'Dinner' })
  await entry.waitFor()
  await ben.page.getByText('You can only read this list').waitFor()
  expect(await ben.page.getByRole('checkbox', { name: 'Soup: done' }).isDisabled()).toBe(true)
  expect(await ben.page.getByRole('textbox', { name: 'Add an item' }).count()).toBe(0)
  await giveRole(ann, 'Ben', 'Can comment')
  const comment = ben.page.getByRole('textbox', { name: 'Add a comment' })
  await comment.fill('I do not like fish')
  await comment.press('Enter')
  await ann.page.getByText('I do not like fish').waitFor()
  expect(await ben.page.getByRole('checkbox', { name: 'Soup: done' }).isDisabled()).toBe(true)
  await giveRole(ann, 'Ben', 'Can edit')
  await ben.page.getByRole('checkbox', { name: 'Fish: done' }).click()
  await listIs(ann.page, ['Soup'])

  await giveRole(ann, 'Ben', 'No access')
  await ben.page.getByText('You no longer have access to this list').waitFor()
  await entry.waitFor({ state: 'detached' })
  expect(await ben.page.getByRole('checkbox', { name: 'Soup: done' }).isDisabled()).toBe(true)
})

it('lets people in by a link, and shows what was refused after access was taken away', async () => {
  const line = await startProxy(server.port)
  try {
    const ann = await signIn('Ann')
    await begin(ann.page, 'Picnic', ['Bread'])
    await ann.context.grantPermissions(['clipboard-read', 'clipboard-write'])
    await ann.page.getByRole('button', { name: 'Share' }).click()
    await ann.page.getByRole('button', { name: 'Copy invitation link' }).click()
    await ann.page.getByText('Copied').waitFor()
    const link = new URL(await ann.page.evaluate(() => navigator.clipboard.readText()))
    await ann.page.keyboard.press('Escape')

    const ben = await signIn('Ben', `${line.url}${link.pathname}${link.hash}`)
    await listIs(ben.page, ['Bread'])
    expect(new URL(ben.page.url()).hash).toBe('')
    line.cut()
    await statusIs(ben.page, /^Offline/)
    await ben.page.getByRole('textbox', { name: 'Add an item' }).fill('My grandmother’s cake')
    await ben.page.keyboard.press('Enter')
    await giveRole(ann, 'Ben', 'No access')
    line.restore()
    await ben.page.getByText('You no longer have access to this list').waitFor()
    await ben.page.getByRole('list', { name: 'What you wrote' }).getByText('My grandmother’s cake').waitFor()
    await listIs(ann.page, ['Bread'])

    // What was refused is sent once the role is given back.
    await giveRole(ann, 'Ben', 'Can edit')
    await listIs(ann.page, ['My grandmother’s cake', 'Bread'])
  } finally {
    await line.close()
  }
})

// Release test: drives a whole application in browsers.
/** The page of a catalog in a real Chromium, with two nodes behind it. */
import { type Catalog, serveCatalog } from '@joinery/catalog'
import type { RunningHost } from '@joinery/http'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { catalog, everyDelta, scheduler, until, wired } from '../../../packages/catalog/test/catalogs.ts'
import { memoryNetwork } from '../../../packages/transport/test/support/memory-network.ts'
import { accessible, closing, live, type Opening, openPage, picture, serving, shows } from './pages.ts'

interface Stage {
  readonly paris: Catalog
  readonly tokyo: Catalog
  readonly host: RunningHost
  readonly page: Page
}

const MINUTE_MS = 60_000

/** Opens the page of a node with some snapshots and images, and a second node. */
async function stage(options: Opening & { readonly key?: string; readonly at?: string } = {}): Promise<Stage> {
  const network = memoryNetwork({ scheduler })
  // The entries have ascending times up to now.
  let agoMs = 180 * MINUTE_MS
  const wallMs = (): number => Date.now() - agoMs
  const begin = (node: string, region: string): Promise<Catalog> =>
    catalog(node, { region, wallMs, transports: [network.transport({ node, region })] })
  const [paris, tokyo] = [await begin('paris', 'eu'), await begin('tokyo', 'asia')]
  tokyo.node.join(paris.node.status().address)
  const vms = ['web', 'db', 'mail', 'build']
  for (let i = 0; i < 112; i += 1) {
    agoMs -= MINUTE_MS
    const vm = `${vms[i % 4]}-${1 + (i % 3)}`
    const day = `2026-02-${String(1 + (i >> 2)).padStart(2, '0')}`
    const status = i % 9 === 5 ? 'failed' : 'completed'
    const metadata = { vm, status, size: 20 + ((i * 37) % 80), created_at: day, pool: i % 5 ? 'ssd' : 'archive' }
    await (i % 3 ? paris : tokyo).add({ kind: 'snapshots', id: `${vm}-${day}-${i}` }, metadata)
  }
  for (const [id, name, size] of [
    ['debian-12', 'Debian 12', 700],
    ['ubuntu-24.04', 'Ubuntu 24.04', 900],
    ['alpine-3.21', 'Alpine 3.21', 60],
  ] as const) {
    await tokyo.add({ kind: 'images', id }, { name, size, arch: ['amd64', 'arm64'] })
  }
  agoMs = 0
  await until(() => paris.status().entries.images === 3 && tokyo.status().entries.snapshots === 112)
  const host = closing(await serveCatalog({ ...serving('catalog', options.key), catalog: paris }))
  const page = await openPage(host.url + (options.at ?? ''), options)
  if (options.key === undefined) await live(page)
  return { paris, tokyo, host, page }
}

const rows = (page: Page) => page.getByRole('table', { name: 'Entries' }).locator('tbody tr')
const ids = (page: Page) => rows(page).locator('th').allTextContents()
const search = (page: Page) => page.getByRole('searchbox', { name: 'Search entries' })
const focused = (page: Page) => page.evaluate(() => document.activeElement?.textContent)

it('shows entries, and updates them when another node writes', async () => {
  const { paris, tokyo, page } = await stage()
  await shows(() => rows(page).count()).toBe(50)
  await shows(() => page.getByText('Snapshots 112').count()).toBe(1)
  await accessible(page)
  await picture(page, 'catalog-light')
  await search(page).fill('mail-9')
  await page.getByText('No entry matches.').waitFor()
  await tokyo.add({ kind: 'snapshots', id: 'mail-9' }, { status: '<img src=x onerror=alert(1)>', size: 7 })
  const row = page.getByRole('row', { name: /^mail-9 snapshot/ })
  await shows(() => row.textContent()).toMatch(/<img src=x onerror=alert\(1\)>7(now|\d+ s ago) tokyo$/)
  await tokyo.update({ kind: 'snapshots', id: 'mail-9' }, { status: 'completed' })
  await shows(() => row.textContent()).toContain('completed')
  await until(() => paris.get({ kind: 'snapshots', id: 'mail-9' })?.metadata.status === 'completed')
  await paris.remove({ kind: 'snapshots', id: 'mail-9' })
  await page.getByText('No entry matches.').waitFor()
})

it('supports searching, sorting and paging with the keyboard, and keeps the position in the address', async () => {
  const { page } = await stage({ expected: /400/ })
  await shows(() => rows(page).count()).toBe(50)
  await page.keyboard.press('/')
  await page.keyboard.type('status:completed size>')
  await page.getByText('"size" has no value to compare with, at character 22 of the query.').waitFor()
  await accessible(page)
  await page.keyboard.type('20')
  await page.getByText('has no value to compare with').waitFor({ state: 'detached' })
  await page.getByRole('button', { name: 'size', exact: true }).press('Enter')
  await page.getByRole('button', { name: 'size', exact: true }).press('Enter')
  await shows(() => page.getByRole('columnheader', { name: 'size' }).getAttribute('aria-sort')).toBe('descending')
  const sizes = () => rows(page).locator('[data-field=size]').allTextContents()
  await shows(async () => (await sizes())[0]).toBe('99')
  const first = await ids(page)
  await page.keyboard.press('Tab')
  await rows(page).first().getByRole('button').focus()
  await page.keyboard.press('ArrowDown')
  expect(await focused(page)).toBe(first[1])
  await page.keyboard.press('ArrowRight')
  await shows(async () => (await ids(page)).some((id) => first.includes(id))).toBe(false)
  const second = await ids(page)
  // The focus is at the same position, on another row.
  await shows(() => focused(page)).toBe(second[1])
  const address = page.url()
  expect(address).toContain('q=status%3Acompleted+size%3E20&sort=-size&after=')
  await page.goto('about:blank')
  await page.goto(address)
  await shows(() => ids(page)).toEqual(second)
  expect(await search(page).inputValue()).toBe('status:completed size>20')
  await page.getByRole('button', { name: 'Previous page' }).press('Enter')
  await shows(() => ids(page)).toEqual(first)
  // The typed text is kept when switching to another view.
  await search(page).fill('vm:mail*')
  await page.getByRole('link', { name: 'Node' }).click()
  await page.getByRole('link', { name: 'Entries' }).click()
  expect(await search(page).inputValue()).toBe('vm:mail*')
})

it('keeps the focus when rows change', async () => {
  const { tokyo, page } = await stage({ at: '/?q=vm:web*&type=snapshots' })
  await shows(() => rows(page).count()).toBe(28)
  const [, second = '', third = ''] = await ids(page)
  await page.getByRole('button', { name: second }).focus()
  await tokyo.add({ kind: 'snapshots', id: 'a-new-one' }, { vm: 'web-1' })
  await shows(() => rows(page).count()).toBe(29)
  expect(await focused(page)).toBe(second)
  await tokyo.remove({ kind: 'snapshots', id: second })
  await shows(() => rows(page).count()).toBe(28)
  expect(await focused(page)).toBe(third)
})

it('explains and resolves a conflict', async () => {
  const { paris, tokyo, page } = await stage({ colorScheme: 'dark' })
  const image = { kind: 'images', id: 'debian-12' } as const
  paris.node.isIsolated = true
  await tokyo.update(image, { name: 'Debian 12 (bookworm)' })
  // For writes within the same millisecond, the names of the nodes would decide.
  const writtenMs = Date.now()
  await until(() => Date.now() > writtenMs)
  await paris.update(image, { name: 'Debian bookworm' })
  paris.node.isIsolated = false
  await until(() => paris.conflicts().items.length === 1)
  await page.getByRole('link', { name: 'Conflicts 1' }).click()
  const row = page.getByRole('row', { name: /^debian-12 image name/ })
  await shows(() => row.textContent()).toMatch(
    /Debian bookwormparis.*Debian 12 \(bookworm\)tokyo.*the later write wins$/,
  )
  await accessible(page)
  await page.getByRole('button', { name: 'debian-12' }).press('Enter')
  const panel = page.getByRole('dialog', { name: 'debian-12' })
  await shows(() => panel.textContent()).toMatch(/concurrent writes:Debian 12 \(bookworm\)tokyo.*the later write wins/)
  await accessible(page)
  await picture(page, 'catalog-dark')
  await panel.getByRole('button', { name: 'Use Debian 12 (bookworm)' }).click()
  await until(() => tokyo.get(image)?.metadata.name === 'Debian 12 (bookworm)' && tokyo.conflicts().items.length === 0)
  await shows(() => panel.getByText('verridden').count()).toBe(0)
  await page.keyboard.press('Escape')
  await page.getByText('There are no conflicts.').waitFor()
  await page.getByRole('link', { name: 'Node' }).click()
  await shows(() => page.getByRole('row', { name: /^tokyo asia alive connected/ }).count()).toBe(1)
  await accessible(page)
})

it('adds, changes and removes an entry, and shows errors of the node', async () => {
  const { paris, page } = await stage({ expected: /400|404/ })
  await page.keyboard.press('n')
  const form = page.getByRole('dialog', { name: 'New entry' })
  await form.getByText('image', { exact: true }).click()
  await form.getByLabel('Id').fill(`i${'x'.repeat(600)}`)
  await form.getByLabel('Name of another field, 1').fill('size')
  await form.getByLabel('Value of another field, 1').fill('12')
  await form.getByLabel('Name of another field, 2').fill('version')
  await form.getByLabel('Value of another field, 2').fill('1.10')
  await accessible(page)
  await form.getByRole('button', { name: 'Add' }).click()
  await form.getByText(/must be 1 to 512/).waitFor()
  await form.getByLabel('Id').fill('own/image')
  await form.getByRole('button', { name: 'Add' }).click()
  const own = { kind: 'images', id: 'own/image' } as const
  const panel = page.getByRole('dialog', { name: 'own/image' })
  await panel.getByRole('button', { name: 'Edit fields' }).click()
  expect(paris.get(own)?.metadata).toEqual({ size: 12, version: '1.10' })
  // The form does not overwrite concurrent writes of others.
  await paris.update(own, { version: '1.11' })
  await panel.getByLabel('size').fill('"12"')
  await panel.getByLabel('size').press('Enter')
  await shows(async () => paris.get(own)?.metadata).toEqual({ size: '12', version: '1.11' })
  await panel.getByRole('button', { name: 'Remove' }).click()
  await panel.getByRole('button', { name: 'Yes, remove it' }).click()
  await shows(() => panel.count()).toBe(0)
  expect(paris.get(own)).toBeUndefined()
  expect(page.url()).not.toContain('entry=')
})

it('reports a removed entry as such, and keeps showing an entry during other errors', async () => {
  const { paris, page } = await stage({ expected: /404|503/, at: '/?entry=images/debian-12' })
  const image = { kind: 'images', id: 'debian-12' } as const
  const panel = page.getByRole('dialog', { name: 'debian-12' })
  await panel.getByText('History').waitFor()
  const named = { type: 'urn:joinery:error:OVERLOADED', code: 'OVERLOADED' }
  const problem = { ...named, status: 503, title: 'The node is busy', detail: 'too many requests' }
  const busy = { status: 503, contentType: 'application/problem+json', body: JSON.stringify(problem) }
  await page.route(/explain=1/, (route) => route.fulfill(busy))
  await paris.update(image, { size: 701 })
  await panel.getByText('The node is busy: too many requests.').waitFor()
  expect(await panel.getByText('History').count()).toBe(1)
  await page.unroute(/explain=1/)
  await paris.remove(image)
  await panel.getByText('It no longer exists.').waitFor()
  expect(await panel.getByText('History').count()).toBe(0)
})

it('shows the current number of waiting changes', async () => {
  const { paris, page } = await stage()
  await page.getByRole('link', { name: 'Node' }).click()
  const other = await catalog('other')
  const image = { kind: 'images', id: 'own' } as const
  await other.add(image)
  await other.update(image, { size: 1 })
  const [first, second] = wired(everyDelta(other, 'test'))
  const waiting = page.locator('.tile', { hasText: 'Waiting' }).locator('dd')
  expect((await paris.apply([second])).waiting).toHaveLength(1)
  await shows(() => waiting.textContent()).toMatch(/^1/)
  await paris.apply([first])
  await shows(() => waiting.textContent()).toMatch(/^0/)
})

it('asks for a required key, shows when the node is down, and reconnects', async () => {
  const { paris, host, page } = await stage({ key: 'secret', expected: /401|503|ERR_/ })
  const field = page.getByLabel('This node requires an API key')
  // The input has the focus.
  await shows(() => field.evaluate((input) => input === document.activeElement)).toBe(true)
  await page.keyboard.type('wrong')
  await page.keyboard.press('Enter')
  await page.getByText('The node rejected this key.').waitFor()
  await accessible(page)
  await field.fill('secret')
  await page.getByRole('button', { name: 'Use it until this page is closed' }).click()
  await live(page)
  await shows(() => rows(page).count()).toBe(50)
  expect(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage, document.cookie]))).toBe('[{},{},""]')
  expect(page.url()).not.toContain('secret')
  await host.close()
  await page.getByRole('status').filter({ hasText: 'does not answer' }).waitFor()
  await paris.add({ kind: 'images', id: '0' })
  closing(await serveCatalog({ ...serving('catalog', 'secret'), catalog: paris, address: `${host.host}:${host.port}` }))
  await live(page)
  await shows(async () => (await ids(page))[0]).toBe('0')
})

it('reconnects when the node is silent', async () => {
  const { page } = await stage()
  await page.clock.install()
  await page.reload()
  await live(page)
  const again = page.waitForRequest(/\/events$/)
  await page.clock.fastForward(60_000)
  await page.getByRole('status').filter({ hasText: 'does not answer' }).waitFor()
  await page.clock.fastForward(2_000)
  await again
  await live(page)
})

it('fits a narrow window', async () => {
  const { paris, tokyo, page } = await stage()
  await page.setViewportSize({ width: 320, height: 780 })
  const long = { kind: 'snapshots', id: 'a'.repeat(512) } as const
  paris.node.isIsolated = true
  await tokyo.add(long, { status: 's'.repeat(500), ['f'.repeat(80)]: 1 })
  await paris.add(long, { status: 't'.repeat(500) })
  paris.node.isIsolated = false
  await until(() => paris.conflicts().items.length === 1)
  for (const view of ['node', 'conflicts', 'entries']) {
    await page.getByRole('link', { name: view }).click()
    await page.locator('.card').first().waitFor()
    await shows(() => page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(320)
  }
  await shows(() => rows(page).count()).toBe(50)
  await accessible(page)
  await rows(page).first().getByRole('button').click()
  await page.getByRole('dialog').getByText('History').waitFor()
  await accessible(page)
})

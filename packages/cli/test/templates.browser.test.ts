// Release test: installs and builds every template.
/**
 * Creates applications with `joinery init`, installs, checks and builds them, and uses them as two people, also
 * offline. Tests one template per framework, unless `JOINERY_SOAK` is set.
 */
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@joinery/test-servers'
import type { BrowserContext, Page } from 'playwright-core'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'
import { codeBlocks } from '../../../scripts/vitest/guides.ts'
import { type Application, interrupt, newApplication, printed } from './application.ts'
import { offlineWrangler } from './wrangler.ts'

const APPLICATION_MS = 600_000
const isSoak = process.env.JOINERY_SOAK !== undefined

let browser: TestBrowser

// One browser per test, since the pages of a stopped Vite server keep polling its port.
beforeEach(async () => {
  browser = await startBrowser()
})

afterEach(() => browser?.remove())

async function open(url: string, context: BrowserContext): Promise<Page> {
  const page = await context.newPage()
  page.setDefaultTimeout(60_000)
  await page.goto(url)
  return page
}

const itemsIn = (page: Page) =>
  page.getByRole('textbox', { name: 'Item', exact: true }).evaluateAll((fields) => {
    return fields.map((field) => (field as HTMLInputElement).value)
  })
const showsItems = (page: Page, items: readonly string[]) =>
  expect.poll(() => itemsIn(page), { timeout: 60_000 }).toEqual(items)
const statusIs = (page: Page, text: string) =>
  expect.poll(() => page.getByRole('status').textContent(), { timeout: 60_000 }).toBe(text)
const warningIn = (page: Page) => page.getByRole('main').locator('[role=alert]').textContent()

async function add(page: Page, item: string): Promise<void> {
  await page.getByRole('textbox', { name: 'New item' }).fill(item)
  await page.getByRole('button', { name: 'Add' }).click()
}

async function worksWithoutStorage(url: string, items: readonly string[]): Promise<void> {
  const context = await browser.browser.newContext()
  await context.addInitScript(() => {
    const deny = (): never => {
      throw new DOMException('Access is denied', 'SecurityError')
    }
    Object.defineProperty(globalThis, 'localStorage', { get: deny })
    IDBFactory.prototype.open = deny
  })
  const page = await open(url, context)
  await showsItems(page, items)
  await expect.poll(() => warningIn(page)).not.toBe('')
  await context.close()
}

async function rendersOnServer(url: string, item: string): Promise<void> {
  expect(await (await fetch(url)).text()).toContain(`value="${item}"`)
  const context = await browser.browser.newContext()
  const errors: string[] = []
  context.on('console', (message) => message.type() === 'error' && errors.push(message.text()))
  context.on('weberror', (error) => errors.push(error.error().message))
  await context.addInitScript(`new MutationObserver((records) => {
    globalThis.hasFlashed ||= records.some(({ target, removedNodes }) => removedNodes.length > 0 && target.matches('.items'))
  }).observe(document, { childList: true, subtree: true })`)
  const page = await open(url, context)
  await statusIs(page, 'Saved')
  await showsItems(page, [item])
  expect([errors, await page.evaluate('globalThis.hasFlashed')]).toEqual([[], false])
  await context.close()
}

async function checkAndBuild(application: Application): Promise<void> {
  await application.run('npm', 'test')
  await application.run('npm', 'run', 'build')
}

function builtScripts({ folder }: Application, template: string): string {
  const built = join(folder, template === 'next' ? '.next/static' : 'dist')
  const names = readdirSync(built, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.js'))
  return names.map((name) => readFileSync(join(built, name), 'utf8')).join('')
}

async function tryInspector(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Joinery: online' }).click()
  await page.getByRole('button', { name: 'items 1 item' }).waitFor()
  await page.getByRole('switch').check()
  await statusIs(page, 'Offline')
  await page.getByRole('switch').uncheck()
  await statusIs(page, 'Saved')
  await page.keyboard.press('Escape')
}

async function editSchema({ folder }: Application, pages: readonly Page[]): Promise<void> {
  appendFileSync(join(folder, 'src/list.ts'), 'Object.assign(globalThis, { isEdited: true })\n')
  for (const page of pages) await page.waitForFunction('globalThis.isEdited')
  for (const page of pages) await statusIs(page, 'Saved')
}

/** Type-checks and builds a guide's examples, each of which names its file in the first line. */
async function buildGuide(application: Application, name: string): Promise<void> {
  const guide = readFileSync(new URL(`../../../docs/guides/${name}.md`, import.meta.url), 'utf8')
  const files = [...guide.matchAll(/```\w+\n\S+ (src\/\S+).*\n([^`]+)```/g)]
  expect(files.length).toBe(guide.match(/```\w/g)?.length)
  for (const [, path = '', code = ''] of files) writeFileSync(join(application.folder, path), code)
  await application.run('npm', 'run', 'build')
}

async function tryReadme(application: Application): Promise<void> {
  writeFileSync(join(application.folder, 'src/app.tsx'), codeBlocks('README.md', 'tsx').join(''))
  await application.run('npm', 'run', 'build')
  const dev = application.start('npm', 'run', 'dev', '--', '--port', `${await freePort()}`)
  const url = await printed(dev, /Local:\s+(http:\S+)/)
  const ann = await open(url, browser.context)
  const bo = await open(url, await browser.browser.newContext())
  await ann.getByLabel('Notes').fill('Bring bread')
  await expect.poll(() => bo.getByLabel('Notes').inputValue()).toBe('Bring bread')
}

test.each(['react', 'vue', 'svelte', ...(isSoak ? ['next', 'vanilla'] : [])])(
  '%s: two people share a list, and go on while the servers are down',
  async (template) => {
    const application = await newApplication(template)
    await checkAndBuild(application)
    expect(builtScripts(application, template).includes('joinery-inspector')).toBe(false)
    const port = `${await freePort()}`
    const dev = () => application.start('npm', 'run', 'dev', '--', '--port', port)
    const first = dev()
    const url = await printed(first, /Local:\s+(http:\S+)/)
    const ann = await open(url, browser.context)
    const annToo = await open(url, browser.context)
    const bo = await open(url, await browser.browser.newContext())
    await add(ann, 'milk')
    for (const page of [ann, annToo, bo]) await showsItems(page, ['milk'])
    await expect.poll(() => bo.getByRole('list', { name: 'Who is here' }).getByRole('listitem').count()).toBe(2)
    const [field, other] = [ann, bo].map((page) => page.getByRole('textbox', { name: 'Item', exact: true }))
    await field?.press('Home')
    await field?.pressSequentially('oat ')
    await other?.press('End')
    await other?.pressSequentially(', please')
    for (const page of [ann, bo]) await showsItems(page, ['oat milk, please'])
    await statusIs(bo, 'Saved')
    expect(await warningIn(bo)).toBe('')

    if (template === 'next') await rendersOnServer(url, 'oat milk, please')
    else await editSchema(application, [ann, annToo, bo])
    await tryInspector(bo)
    await interrupt(first)
    await statusIs(bo, 'Offline')
    await add(bo, 'bread')
    await statusIs(bo, 'Offline, 1 unsent')
    const second = dev()
    await printed(second, /Local:\s+(http:\S+)/)
    for (const page of [ann, annToo, bo]) await showsItems(page, ['oat milk, please', 'bread'])
    await statusIs(bo, 'Saved')
    await worksWithoutStorage(url, ['oat milk, please', 'bread'])
    for (const page of [ann, annToo, bo]) await page.close()
    await interrupt(second)
    if (template === 'react') await tryReadme(application)
    if (template === 'vue' || template === 'svelte') await buildGuide(application, template)
  },
  APPLICATION_MS,
)

async function signIn(page: Page, code: string): Promise<void> {
  await page.getByLabel('Access code').fill(code)
  await page.getByRole('button', { name: 'Sign in' }).click()
}

async function keepsSecrets(application: Application, url: string): Promise<void> {
  const files = ['.dev.vars', '.secrets.json']
  const secrets = files.flatMap((file) => readFileSync(join(application.folder, file), 'utf8').match(/\w{32,}/g) ?? [])
  expect(new Set(secrets).size).toBe(6)
  const scripts = builtScripts(application, 'cloudflare')
  expect(secrets.filter((secret) => scripts.includes(secret))).toEqual([])
  await application.run('git', 'init')
  for (const file of [...files, '.wrangler']) await application.run('git', 'check-ignore', file)
  const status = async (path: string, method = 'GET') => (await fetch(url + path, { method })).status
  expect(await status('/api/token', 'POST')).toBe(401)
  expect(await status('/sync/my-app/v1/docs/list')).toBe(401)
  expect(await status('/sync/other/v1/docs/list')).toBe(404)
}

test(
  'cloudflare: two people sign in, share a list, and keep their edits when the secrets change',
  async () => {
    const application = await newApplication('cloudflare')
    const npmRun = [...offlineWrangler(), 'npm', 'run']
    await application.run(...npmRun, 'secrets')
    await application.run(...npmRun, 'build', '--', '--secrets-file', '.secrets.json')
    expect(builtScripts(application, 'cloudflare').includes('joinery-inspector')).toBe(false)
    const ports = ['--ip', '127.0.0.1', '--port', `${await freePort()}`, '--inspector-port', `${await freePort()}`]
    const dev = async () => {
      // A reload after the restart could interrupt the sign-in.
      const program = application.start(...npmRun, 'dev', '--', '--no-live-reload', ...ports)
      const code = await printed(program, /Access code: (\w+)\n/)
      return { program, code, url: await printed(program, /Ready on (http:\S+)/) }
    }
    const { program, code, url } = await dev()
    const ann = await open(url, browser.context)
    const bo = await open(url, await browser.browser.newContext())
    const annToo = await open(url, browser.context)
    await annToo.getByLabel('Access code').waitFor()
    await signIn(bo, 'wrong ✗')
    await bo.getByText('The access code is wrong.').waitFor()
    for (const page of [ann, bo]) {
      await signIn(page, code)
      await statusIs(page, 'Saved')
    }
    await add(ann, 'milk')
    await showsItems(bo, ['milk'])
    await annToo.getByLabel('Access code').waitFor({ state: 'hidden' })
    await statusIs(annToo, 'Saved')
    await annToo.close()
    await expect.poll(() => bo.getByRole('list', { name: 'Who is here' }).getByRole('listitem').count()).toBe(2)
    await keepsSecrets(application, url)
    await bo.reload()
    await tryInspector(bo)

    await ann.close()
    await interrupt(program)
    await add(bo, 'bread')
    await statusIs(bo, 'Offline, 1 unsent')
    rmSync(join(application.folder, '.dev.vars'))
    const second = await dev()
    const cy = await open(url, await browser.browser.newContext())
    await signIn(cy, second.code)
    await showsItems(cy, ['milk'])
    await signIn(bo, second.code)
    await showsItems(cy, ['milk', 'bread'])
    await interrupt(second.program)
  },
  APPLICATION_MS,
)

test.runIf(isSoak)(
  'node: two terminals share a list, and one goes on while the server is down',
  async () => {
    const application = await newApplication('node')
    await checkAndBuild(application)
    const port = await freePort()
    const server = ['joinery', 'dev', '--addr', `127.0.0.1:${port}`, '--', 'node', 'src/main.ts', 'ann']
    const ann = application.start('npm', 'exec', '--offline', '--', ...server)
    const url = await printed(ann, /listening on (http:\S+)/)
    await printed(ann, /(ann \(you\) \| Saved)/)
    const bo = application.start('env', `JOINERY_URL=${url}`, 'npm', 'start', 'bo')
    await printed(bo, /(bo \(you\), ann)/)
    bo.child.stdin?.write('milk\n')
    await printed(ann, /(1 \[ \] milk)/)
    await interrupt(ann)
    bo.child.stdin?.write('bread\n')
    await printed(bo, /(Offline, 1 unsent)/)
    const again = application.start('npm', 'exec', '--offline', '--', ...server)
    await printed(again, /(2 \[ \] bread)/)
    await Promise.all([interrupt(again), interrupt(bo)])
  },
  APPLICATION_MS,
)

const managers = [
  ['pnpm@12.30.1', 'pnpm'],
  ['yarn@1.22.22', 'yarn'],
  ['@yarnpkg/cli-dist@4.18.1', 'yarn'],
  ['bun@1.5.0', 'bun'],
] as const

test.runIf(isSoak).each(managers)(
  'an application is installed, tested and built by %s',
  async (version, name) => {
    // Yarn 1 caches tarballs by their names.
    const cache = 'YARN_CACHE_FOLDER=.yarn-cache'
    const manager = ['env', cache, 'npm', 'exec', '--yes', `--package=${version}`, '--', name]
    const userAgent = `${name}/${version.split('@').at(-1)} npm/? node/${process.version}`
    const application = await newApplication('vanilla', [...manager, 'install'], userAgent)
    for (const script of ['test', 'build']) await application.run(...manager, 'run', script)
  },
  APPLICATION_MS,
)

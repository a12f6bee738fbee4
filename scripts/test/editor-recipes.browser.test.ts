// Release test: installs the package and three editors.
/** The recipes of docs/reference/tiptap.md, compiled and run in an application that has the packed package. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { startPageHost } from '../../packages/client/test/support/page-host.ts'
import { archivePackage } from '../package/archive.mjs'
import { root } from '../package/packages.mjs'
import { codeBlocks } from '../vitest/guides.ts'
import { createProject, npmInstall } from '../vitest/npm.ts'

const run = promisify(execFile)
const INSTALL_MS = 600_000
const [tiptapInstall = ''] = codeBlocks('docs/reference/tiptap.md', 'sh')
const EDITORS = [
  ...Array.from(tiptapInstall.matchAll(/@tiptap\/\S+/g), ([name]) => `${name}@3.35.4`),
  '@blocknote/core@0.59.0',
  '@milkdown/kit@7.23.0',
]
const RECIPES = ['tiptap.ts', 'blocknote.ts', 'milkdown.ts']

let app = ''

beforeAll(async () => {
  app = mkdtempSync(join(tmpdir(), 'joinery-recipes-'))
  createProject(app)
  // npm cannot resolve BlockNote's optional peers, which are prereleases of Yjs.
  await npmInstall(app, '--ignore-scripts', '--legacy-peer-deps', archivePackage(root, app), ...EDITORS)
  const guide = readFileSync(join(root, 'docs/reference/tiptap.md'), 'utf8')
  for (const [, name = '', code = ''] of guide.matchAll(/```ts\n\/\/ (\S+)\n([\s\S]*?)```/g)) {
    writeFileSync(join(app, name), code.replace("'http://localhost:8080'", 'location.hash.slice(1)'))
  }
}, INSTALL_MS)

afterAll(() => rmSync(app, { recursive: true, force: true }))

test('the recipes compile strictly', async () => {
  const flags = '--strict --noEmit --skipLibCheck --allowImportingTsExtensions --module preserve --target es2025'
  const compiled = run(join(root, 'node_modules/.bin/tsc'), [...flags.split(' '), ...RECIPES], { cwd: app })
  const { stdout } = await compiled.catch((error: { stdout: string }) => error)
  expect(stdout).toBe('')
})

const blocksOf = (page: Page): Promise<string[]> =>
  page.locator('.ProseMirror').evaluate((editor) => {
    const copy = editor.cloneNode(true) as HTMLElement
    for (const caret of copy.querySelectorAll('.joinery-caret')) caret.remove()
    const blocks = [...copy.querySelectorAll('h1, p')].filter(({ textContent }) => textContent !== '')
    return blocks.map(({ localName, textContent }) => `${localName} ${textContent}`)
  })
const shows = (page: Page, ...blocks: string[]) => expect.poll(() => blocksOf(page)).toEqual(blocks)

test.each(RECIPES)('%s syncs text and carets, and undoes only the user’s own edits', async (recipe) => {
  const host = await startPageHost(pathToFileURL(join(app, recipe)))
  onTestFinished(host.remove)
  const errors: string[] = []
  const open = async (): Promise<Page> => {
    const page = await host.browser.browser.newPage()
    page.on('pageerror', ({ message }) => errors.push(message))
    await page.goto(`${host.pages.url}#${host.server.url}`)
    await page.addStyleTag({ path: join(app, 'node_modules/prosemirror-view/style/prosemirror.css') })
    return page
  }
  const [ada, ben] = [await open(), await open()]
  await ada.locator('.ProseMirror p').first().click()
  await ada.keyboard.type('# Plans\nSail')
  await shows(ben, 'h1 Plans', 'p Sail')
  await ben.locator('p .joinery-caret').waitFor()
  await ben.locator('h1').click()
  await ada.locator('h1 .joinery-caret').waitFor()
  await ben.keyboard.type('!')
  await ada.keyboard.type(' home')
  for (const page of [ada, ben]) await shows(page, 'h1 Plans!', 'p Sail home')
  await ben.keyboard.press('Control+z')
  for (const page of [ada, ben]) await shows(page, 'h1 Plans', 'p Sail home')
  await ben.keyboard.press('Control+Shift+Z')
  for (const page of [ada, ben, await open()]) await shows(page, 'h1 Plans!', 'p Sail home')
  expect(errors).toEqual([])
})

// Release test: installs and builds applications.
/** Follows the guides that continue the tutorial's application: testing, a back end, and TipTap. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@joinery/test-servers'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { startBrowser } from '../../../scripts/browser/chromium.ts'
import { startProvider } from '../../server/test/access/provider.ts'
import { accept, createAgenda, invite, lists, notesOf, signIn } from './agenda-page.ts'
import { type Application, newApplication, printed } from './application.ts'
import { GuideSteps, shell } from './guide-steps.ts'

const APPLICATION_MS = 600_000
const PIXEL = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg=='

/** Returns a function that opens an address on a new device, and the errors of those pages. */
async function startDevices() {
  const browser = await startBrowser()
  onTestFinished(() => browser.remove())
  const errors: string[] = []
  const open = async (url: string): Promise<Page> => {
    const page = await browser.browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'] })
    page.setDefaultTimeout(60_000)
    page.on('pageerror', ({ message }) => errors.push(message))
    await page.goto(url)
    return page
  }
  return { open, errors }
}

/** Writes the files of the tutorial's first half. Returns the remaining steps. */
function beginTutorial(application: Application, replacements?: Record<string, string>): GuideSteps {
  const tutorial = new GuideSteps('tutorial', application, replacements)
  // `newApplication` has run these commands.
  tutorial.nextScript()
  tutorial.writeFiles()
  return tutorial
}

function replaceIn({ folder }: Application, file: string, from: string, to: string): void {
  const text = readFileSync(join(folder, file), 'utf8')
  expect(text).toContain(from)
  writeFileSync(join(folder, file), text.replace(from, to))
}

async function followTesting(application: Application): Promise<void> {
  const guide = new GuideSteps('testing', application)
  await application.run(...shell(guide.nextScript()))
  guide.writeFiles()
  await application.run('npx', 'tsc')
  expect(await application.run(...shell(guide.nextScript()))).toMatch(/ pass 3$/m)
  expect(guide.remaining).toEqual([])
}

/** @param variables shell commands that set the address and key of the server */
async function followBackEnd(guide: GuideSteps, variables: string, ann: Page): Promise<void> {
  const { application } = guide
  for (const program of ['plan', 'remind']) {
    guide.writeFiles()
    expect(await application.run(...shell(variables + guide.nextScript())), program).toBe(guide.nextOutput())
  }
  guide.writeFiles()
  expect(guide.remaining).toEqual([])
  replaceIn(application, 'tsconfig.json', '"src",', '"src", "server",')
  await application.run('npx', 'tsc')

  await ann.getByRole('link', { name: 'Planning' }).click()
  await expect.poll(() => notesOf(ann).inputValue()).toBe('Bring the figures.\n')
  const watcher = application.start(...shell(`${variables}node server/watch.ts ${new URL(ann.url()).hash.slice(1)}`))
  await printed(watcher, /Still to discuss: (2)/)
  await ann.getByLabel('Budget').click()
  await printed(watcher, /Still to discuss: 2.*Still to discuss: (1)/s)
}

async function followTipTap(application: Application): Promise<void> {
  const guide = new GuideSteps('tiptap', application)
  await application.run(...shell(guide.nextScript()))
  guide.writeFiles()
  expect(guide.remaining).toEqual([])
  replaceIn(application, 'src/agenda-list.tsx', "'notes']", "'notes', 'minutes']")
  await application.run('npm', 'run', 'build')
}

const pasteImage = (page: Page) =>
  page.locator('.tiptap').evaluate((editor, base64) => {
    const clipboardData = new DataTransfer()
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0))
    clipboardData.items.add(new File([bytes], 'harbour.png', { type: 'image/png' }))
    editor.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }))
  }, PIXEL)

const showsImages = (page: Page, count: number) =>
  expect
    .poll(() =>
      page
        .getByAltText('harbour.png')
        .evaluateAll((images) => images.map((image) => (image as HTMLImageElement).naturalWidth)),
    )
    .toEqual(Array(count).fill(1))

async function writeMinutes(ann: Page, ben: Page): Promise<void> {
  await ann.locator('.tiptap').click()
  await ann.keyboard.type('Sail')
  await ben.locator('.tiptap p', { hasText: 'Sail' }).locator('.joinery-caret').waitFor()

  await ann.keyboard.press('Shift+Home')
  ann.once('dialog', (dialog) => dialog.accept('When?'))
  await ann.getByRole('button', { name: 'Comment' }).click()
  await ben.locator('aside p', { hasText: /^Sail .*: When\?/ }).waitFor()
  await ben.getByRole('button', { name: 'Resolve' }).click()
  await ann.locator('aside p').waitFor({ state: 'detached' })

  await ben.locator('.tiptap p').first().click()
  await pasteImage(ben)
  await showsImages(ben, 1)
  await ben.keyboard.type('Harbour')
  await ann.locator('.tiptap p', { hasText: 'Harbour' }).waitFor()
  for (const page of [ann, ben]) await showsImages(page, 1)
  await ann.locator('[data-drag-handle]').click()
  await ann.keyboard.press('Control+x')
  await showsImages(ben, 0)
  await ann.keyboard.press('Control+v')
  await showsImages(ben, 1)
}

test(
  'the guides continue the tutorial before sign-in',
  async () => {
    const application = await newApplication('react')
    beginTutorial(application)
    await followTesting(application)
    await followTipTap(application)
    const port = await freePort()
    const url = await printed(application.start('npm', 'run', 'dev', '--', '--port', `${port}`), /Local:\s+(http:\S+)/)
    const { open, errors } = await startDevices()
    const ann = await open(url)
    await createAgenda(ann, 'Weekly')
    await writeMinutes(ann, await open(ann.url()))
    await showsImages(await open(ann.url()), 1)

    const backEnd = new GuideSteps('back-end', application, { 'localhost:5173': `localhost:${port}` })
    backEnd.writeFiles()
    // `npm run dev` needs no key.
    backEnd.nextScript()
    await followBackEnd(backEnd, '', ann)
    await ann.getByLabel('Search').fill('harbour')
    await lists(ann, 'Weekly')
    expect(errors).toEqual([])
  },
  APPLICATION_MS,
)

test(
  'the guides continue the finished tutorial',
  async () => {
    const application = await newApplication('react')
    const [port, server] = [await freePort(), `127.0.0.1:${await freePort()}`]
    const url = `http://localhost:${port}/`
    const address = { '127.0.0.1:8080': server }
    const tutorial = beginTutorial(application, { ...address, 'https://login.example': await startProvider(url) })
    await application.run(...shell(tutorial.nextScript()))
    tutorial.writeFiles()
    await followTipTap(application)
    await followTesting(application)
    const [, serve = ''] = tutorial.nextScript().split(/(?=npx joinery serve)/)
    await printed(application.start(...shell(serve)), /(listening on)/)
    await printed(application.start(...shell(`JOINERY_URL=http://${server} npx vite --port ${port}`)), /(Local:)/)

    const { open, errors } = await startDevices()
    const signedIn = async (link: string, name: string): Promise<Page> => {
      const page = await open(link)
      await signIn(page, name)
      return page
    }
    const ann = await signedIn(url, 'ann')
    await createAgenda(ann, 'Weekly')
    const ben = await signedIn(await invite(ann, 'writer'), 'ben')
    await accept(ben)
    await writeMinutes(ann, ben)
    await ann.reload()
    const cy = await signedIn(await invite(ann, 'reader'), 'cy')
    await accept(cy)
    await showsImages(cy, 1)
    await cy.locator('.tiptap[contenteditable=false]').waitFor()

    const backEnd = new GuideSteps('back-end', application, address)
    backEnd.writeFiles()
    const exported = await application.run(...shell(`${backEnd.nextScript()}export -p`))
    await followBackEnd(backEnd, exported.match(/^export JOINERY_(URL|API_KEY)=.*\n/gm)?.join('') ?? '', ann)
    await ben.reload()
    await lists(ben, 'Weekly')
    expect(errors).toEqual([])
  },
  APPLICATION_MS,
)

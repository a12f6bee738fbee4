// Release test: installs and builds an application, and needs Caddy.
/** Follows docs/guides/tutorial.md as two users: first in development, then behind Caddy with an OpenID provider. */
import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { freePort, installed, selfSigned } from '@joinery/test-servers'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'
import type { Program } from '../../../scripts/browser/programs.ts'
import { startProvider } from '../../server/test/access/provider.ts'
import { accept, createAgenda, invite, lists, notesOf, signIn } from './agenda-page.ts'
import { interrupt, newApplication, printed } from './application.ts'
import { GuideSteps, shell } from './guide-steps.ts'

const timeout = 60_000

const shows = (page: Page, text: string) => page.getByText(text, { exact: true }).waitFor()
const hasNotes = (page: Page, text: string) => expect.poll(() => notesOf(page).inputValue(), { timeout }).toBe(text)

async function open({ browser }: TestBrowser, url: string): Promise<Page> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true })
  page.setDefaultTimeout(timeout)
  await page.goto(url)
  return page
}

async function addTopic(page: Page, name: string): Promise<void> {
  await page.getByLabel('New topic').fill(name)
  await page.getByRole('button', { name: 'Add' }).click()
}

async function editTogether(ann: Page, ben: Page): Promise<void> {
  await addTopic(ann, 'Budget')
  await ben.getByLabel('Budget').click()
  await ann.getByRole('checkbox', { name: 'Budget', checked: true }).waitFor()
  await notesOf(ann).fill('Monday')
  await hasNotes(ben, 'Monday')
  await notesOf(ben).fill('Monday at ten')
  await hasNotes(ann, 'Monday at ten')
  await ann.getByRole('button', { name: 'Undo' }).click()
  await hasNotes(ben, ' at ten')
  await shows(ben, 'Saved')
}

async function develop(tutorial: GuideSteps, browser: TestBrowser): Promise<void> {
  // `newApplication` has run the first three commands.
  expect(tutorial.nextScript()).toBe('joinery init my-app\ncd my-app\nnpm install\nnpm run dev\n')
  tutorial.writeFiles()
  await tutorial.application.run('npx', 'tsc')
  const dev = tutorial.application.start('npm', 'run', 'dev', '--', '--port', `${await freePort()}`)
  const url = await printed(dev, /Local:\s+(http:\S+)/)
  const [ann, ben] = [await open(browser, url), await open(browser, url)]
  await createAgenda(ann, 'Board')
  await createAgenda(ann, 'Weekly')
  await lists(ben, 'Board', 'Weekly')
  await ben.getByRole('link', { name: 'Weekly' }).click()
  await editTogether(ann, ben)
  for (const word of ['budg', 'ten']) {
    await ben.getByLabel('Search').fill(word)
    await lists(ben, 'Weekly')
    await ben.getByLabel('Search').fill('board')
    await lists(ben, 'Board')
  }
  for (const page of [ann, ben]) await page.close()
  await interrupt(dev)
}

/** Adds sign-in and sharing, and builds the page. Returns a function that starts the sync server. */
async function build(tutorial: GuideSteps): Promise<() => Promise<Program>> {
  const { application } = tutorial
  await application.run(...shell(tutorial.nextScript()))
  tutorial.writeFiles()
  const [prepare = '', serve = ''] = tutorial.nextScript().split(/(?=npx joinery serve)/)
  await application.run(...shell(prepare))
  return async () => {
    const server = application.start(...shell(serve))
    await printed(server, /(listening on)/)
    return server
  }
}

async function startCaddy(tutorial: GuideSteps): Promise<void> {
  const { folder, start } = tutorial.application
  const { cert, key } = selfSigned()
  writeFileSync(join(folder, 'cert.pem'), cert)
  writeFileSync(join(folder, 'key.pem'), key)
  tutorial.writeFiles()
  const path = `PATH=${dirname(installed('caddy'))}:${process.env.PATH}`
  const homes = [`XDG_DATA_HOME=${folder}`, `XDG_CONFIG_HOME=${folder}`]
  await printed(start('env', path, ...homes, ...shell(tutorial.nextScript())), /(serving initial configuration)/)
}

test('the tutorial leads from init to a deployed application with search, sign-in and sharing', async () => {
  const application = await newApplication('react')
  const url = `https://127.0.0.1:${await freePort()}`
  const tutorial = new GuideSteps('tutorial', application, {
    '127.0.0.1:8080': `127.0.0.1:${await freePort()}`,
    'https://login.example': await startProvider(`${url}/`),
    'app.example {': `{\nadmin off\nauto_https disable_redirects\n}\n${url} {\nbind 127.0.0.1\ntls cert.pem key.pem`,
  })
  const browser = await startBrowser()
  onTestFinished(() => browser.remove())
  await develop(tutorial, browser)

  const serve = await build(tutorial)
  const server = await serve()
  await startCaddy(tutorial)
  const ann = await open(browser, url)
  await signIn(ann, 'ann')
  await createAgenda(ann, 'Weekly salaries')
  await createAgenda(ann, 'Weekly')
  const ben = await open(browser, await invite(ann, 'writer'))
  await signIn(ben, 'ben')
  await accept(ben)
  await lists(ben, 'Weekly')
  await shows(ann, 'Here: you, ben')
  await editTogether(ann, ben)

  await interrupt(server)
  await addTopic(ben, 'Hiring')
  await shows(ben, 'Offline, 1 unsent')
  await ben.reload()
  await shows(ben, 'Hiring')
  await ben.getByLabel('Search').fill('zebra')
  await lists(ben)
  await ben.getByLabel('Search').fill('hiring')
  await lists(ben, 'Weekly')
  await ben.getByLabel('Search').fill('')
  await ben.getByRole('button', { name: 'New agenda' }).click()
  await expect.poll(() => ben.getByLabel('Title').inputValue(), { timeout }).toBe('Untitled')
  await serve()
  await shows(ann, 'Hiring')
  await shows(ben, 'Saved')
  await lists(ben, 'Untitled', 'Weekly')
  await ann.reload()
  await lists(ann, 'Weekly', 'Weekly salaries')

  await ben.getByLabel('Search').fill('salaries')
  await lists(ben)
  await ann.getByRole('link', { name: 'Weekly salaries' }).click()
  await ben.goto(await invite(ann, 'reader'))
  await accept(ben)
  await lists(ben, 'Weekly salaries')
  await addTopic(ann, 'Holidays')
  await shows(ben, 'Holidays')
  expect(await notesOf(ben).isDisabled()).toBe(true)
  expect(tutorial.remaining).toEqual([])
}, 600_000)

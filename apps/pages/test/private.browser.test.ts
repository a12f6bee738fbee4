// Release test: drives a whole application in browsers.
/** A private page in Chromium. A plain page with other markers proves that the search for them works. */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { joineryCommand } from '@joinery/test-servers'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type CuttableLine, startProxy } from '../../../packages/client/test/support/proxy.ts'
import { type ServerProcess, startServer } from '../../../packages/client/test/support/server-process.ts'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'
import { filesIn, readIndexedDb, recordWebStorage, wordsIn } from './traces.ts'

const SECRET = 'Quokka'
const PLAIN = 'Wombat'
const STORED = ['Title', 'Text', 'Comment', 'FileName']

const directory = mkdtempSync(join(tmpdir(), 'joinery-private-'))
const place = ['--files', `folder:${directory}/files`]
const store = `sqlite:${directory}/store/pages.sqlite`
const seen: Record<'http' | 'frames' | 'webStorage' | 'indexedDb', Buffer[]> = {
  http: [],
  frames: [],
  webStorage: [],
  indexedDb: [],
}
const errors: Error[] = []
let browser: TestBrowser
let server: ServerProcess
let line: CuttableLine

beforeAll(async () => {
  for (const name of ['store', 'files', 'backup']) mkdirSync(join(directory, name))
  server = await startServer(store, undefined, ['--demo', '--demo-people', '--log-level', 'trace', ...place])
  line = await startProxy(server.port, (chunk) => seen.http.push(chunk))
  browser = await startBrowser()
})

afterAll(async () => {
  await browser?.remove()
  await line?.close()
  await server?.stop()
  rmSync(directory, { recursive: true, force: true })
})

const paper = (page: Page) => page.locator('.ProseMirror')
const textOf = (page: Page) => expect.poll(() => paper(page).innerText())
const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const heading = (page: Page, name: string) => page.getByRole('heading', { name }).waitFor()
const saved = (page: Page) => page.getByRole('status').getByText('Saved').waitFor()
const shownCode = (page: Page) => page.getByRole('status').locator('code').innerText()
const pictureWidth = (page: Page) =>
  expect.poll(() => page.locator('img.picture').evaluate((image: HTMLImageElement) => image.naturalWidth))

/** Signs in on a new device. The name in presence is a marker, which depends on the page that the tab loads first. */
async function signIn(id: string, url = `${line.url}/pages/`): Promise<Page> {
  const context = await browser.browser.newContext({ reducedMotion: 'reduce' })
  await recordWebStorage(context, seen.webStorage)
  await context.addInitScript(
    ([person, secret, plain]) => {
      const name = `${location.pathname.includes('private-') ? secret : plain}Presence`
      const { getItem } = Storage.prototype
      Storage.prototype.getItem = function (key) {
        return key === 'person' ? JSON.stringify({ id: person, name, colour: 0 }) : getItem.call(this, key)
      }
    },
    [id, SECRET, PLAIN],
  )
  context.on('page', (tab) => {
    tab.on('pageerror', (error) => errors.push(error))
    tab.on('websocket', (socket) => {
      socket.on('framesent', ({ payload }) => seen.frames.push(Buffer.from(payload)))
      socket.on('framereceived', ({ payload }) => seen.frames.push(Buffer.from(payload)))
    })
  })
  const page = await context.newPage()
  await page.goto(url)
  await page.getByRole('navigation').getByRole('button', { name: 'Turn on private pages' }).click()
  return page
}

async function append(page: Page, text: string): Promise<void> {
  await paper(page).click()
  await page.keyboard.press('Control+End')
  await page.keyboard.insertText(text)
}

async function answer(page: Page, button: string, code: string): Promise<void> {
  await click(page, button)
  await page.getByRole('dialog').getByRole('textbox').fill(code)
  await page.keyboard.press('Enter')
}

async function writePage(page: Page, button: string, marker: string): Promise<void> {
  await click(page, button)
  await heading(page, 'Untitled')
  await page.getByLabel('Title', { exact: true }).fill(`${marker}Title`)
  await append(page, `${marker}Text`)
  await page.keyboard.press('Shift+Home')
  await click(page, 'Comment')
  await page.getByRole('textbox', { name: 'Your comment' }).fill(`${marker}Comment`)
  await page.keyboard.press('Control+Enter')
  await append(page, ' ')
  await paper(page).evaluate(async (editor, word) => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 40, height: 20 })
    const png = await new Promise<Blob>((resolve) => canvas.toBlob((made) => resolve(made as Blob)))
    const clipboardData = new DataTransfer()
    clipboardData.items.add(new File([png, `${word}FileBytes`], `${word}FileName.png`, { type: 'image/png' }))
    editor.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }))
  }, marker)
  await pictureWidth(page).toBe(40)
  await saved(page)
  // A transaction keeps IndexedDB busy, so that the edit is not stored before the reload on any machine.
  const reloaded = page.waitForEvent('load')
  await page.evaluate((text) => {
    const opening = indexedDB.open('joinery-6:joinery-pages-ann')
    opening.onsuccess = () => {
      const names = Array.from(opening.result.objectStoreNames)
      const busy = opening.result.transaction(names, 'readwrite').objectStore(`${names[0]}`)
      const hold = (): void => busy.count().addEventListener('success', hold)
      hold()
      document.execCommand('insertText', false, text)
      location.reload()
    }
  }, ` ${marker}Hasty`)
  await reloaded
  await textOf(page).toContain(`${marker}Hasty`)
}

async function editOffline(ann: Page): Promise<void> {
  await ann.waitForFunction(() => navigator.serviceWorker.controller !== null)
  line.cut()
  await append(ann, ` ${SECRET}Offline`)
  await ann.locator('[aria-busy=false]', { hasText: 'kept on this device' }).waitFor()
  await ann.reload()
  await textOf(ann).toContain(`${SECRET}Offline`)
  await pictureWidth(ann).toBe(40)
  await paper(ann).press('Control+z')
  await textOf(ann).not.toContain(`${SECRET}Offline`)
  const tab = await ann.context().newPage()
  await tab.goto(ann.url())
  await append(tab, ` ${SECRET}Tab`)
  await textOf(ann).toContain(`${SECRET}Tab`)
  seen.indexedDb.push(...(await readIndexedDb(tab)))
  await tab.close()
  line.restore()
  await saved(ann)
}

async function shareAndTakeBack(ann: Page): Promise<void> {
  const ben = await signIn('ben', ann.url())
  await heading(ben, 'You have no access to this page')
  await click(ben, 'Your keys')
  const fingerprint = await ben.getByRole('dialog').locator('code').innerText()
  await ben.keyboard.press('Escape')
  await click(ann, 'Share')
  await ann.getByText(fingerprint).waitFor()
  await ann.getByLabel('Role of Ben').selectOption('writer')
  await heading(ben, 'Ann has shared a private page with you')
  await ben.getByRole('link', { name: 'Shared with you' }).waitFor()
  await click(ben, 'Accept')
  await textOf(ben).toContain(`${SECRET}Tab`)
  await pictureWidth(ben).toBe(40)
  await ben.getByRole('link', { name: `${SECRET}Title` }).waitFor()
  await ben.getByTitle(`${SECRET}Presence`).waitFor()
  await append(ben, ` ${SECRET}Ben`)
  await textOf(ann).toContain(`${SECRET}Ben`)
  await ann.getByLabel('Role of Ben').selectOption('none')
  await ann.getByText('Ben: no access').waitFor()
  await click(ann, 'Close')
  await heading(ben, 'You no longer have access to this page')
  await ben.getByRole('link', { name: `${SECRET}Title` }).waitFor({ state: 'detached' })
  seen.indexedDb.push(...(await readIndexedDb(ben)))
  await ben.context().close()
}

/** Ben has lost his device. Although he is no longer a member, Ann remembers his earlier keys. */
async function shareWithNewIdentity(ann: Page): Promise<void> {
  const ben = await signIn('ben')
  await click(ben, 'Unlock this device')
  await ben.getByText('Start over with new keys').click()
  await click(ben, 'Replace my keys')
  const fingerprint = await ben.getByRole('dialog').locator('code').innerText()
  await ben.context().close()
  await click(ann, 'Share')
  await ann.getByText('Ben has new keys').getByText(fingerprint).waitFor()
  await click(ann, 'It matches: share')
  await ann.getByText('Ben: can read').waitFor()
  await click(ann, 'Close')
}

async function unlockDevice(ann: Page, unlock: (device: Page) => Promise<void>): Promise<void> {
  const device = await signIn('ann', ann.url())
  await heading(device, 'This device is locked')
  await unlock(device)
  await textOf(device).toContain(`${SECRET}Ben`)
  await device.context().close()
}

async function expectNoSecret(page: string): Promise<void> {
  await promisify(execFile)(process.execPath, [
    joineryCommand(),
    'backup',
    '--store',
    store,
    ...place,
    `${directory}/backup/all.jsonl.gz`,
  ])
  const plain = (...kinds: string[]) => kinds.map((kind) => PLAIN + kind)
  const places: [name: string, items: Buffer[], controls: string[]][] = [
    ['store', filesIn(`${directory}/store`), plain(...STORED)],
    ['files', filesIn(`${directory}/files`), plain('FileBytes')],
    ['backup', filesIn(`${directory}/backup`), plain(...STORED, 'FileBytes')],
    // The log has no content of plain pages either.
    ['log', [Buffer.concat(server.output)], [page]],
    ['HTTP', [Buffer.concat(seen.http)], plain('FileBytes')],
    ['frames', seen.frames, plain(...STORED, 'Presence')],
    ['IndexedDB', seen.indexedDb, plain(...STORED, 'FileBytes')],
    ['localStorage and sessionStorage', seen.webStorage, plain('Hasty')],
  ]
  for (const [name, items, controls] of places) {
    expect.soft(wordsIn(items, [SECRET, SECRET.toLowerCase(), ...controls]), name).toEqual(controls)
  }
}

test('a private page is edited, shared and taken back, and its words are never stored or sent', async () => {
  const ann = await signIn('ann')
  await ann.getByText('Save a recovery code').waitFor()
  await writePage(ann, '+ New page', PLAIN)
  await writePage(ann, '+ New private page', SECRET)
  expect(await ann.title()).toBe('Private page · Joinery Pages')
  await editOffline(ann)
  await shareAndTakeBack(ann)
  await shareWithNewIdentity(ann)
  await ann.getByRole('searchbox').fill(`${SECRET}Text`)
  await ann.getByRole('navigation').getByText(`${SECRET}Ben`).waitFor()

  await click(ann, 'Your keys')
  await click(ann, 'Create a recovery code')
  const recoveryCode = await shownCode(ann)
  await unlockDevice(ann, (device) => answer(device, 'Enter the recovery code', recoveryCode))
  await unlockDevice(ann, async (device) => {
    await click(device, 'Approve from another device')
    await answer(ann, 'Approve a device', await shownCode(device))
  })

  seen.indexedDb.push(...(await readIndexedDb(ann)))
  await expectNoSecret(ann.url().replace(/.*\//, ''))
  expect(errors).toEqual([])
}, 300_000)

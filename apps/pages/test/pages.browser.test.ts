// Release test: drives a whole application in browsers.
/** The pages as `joinery serve --demo` serves them, in real browsers. */
import { readFileSync } from 'node:fs'
import { AxeBuilder } from '@axe-core/playwright'
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { openVisits, paste } from './visits.ts'

const { come, stop, startAgain } = openVisits()

const paper = (page: Page) => page.locator('.ProseMirror')
const shows = (page: Page, text: string) => expect.poll(() => paper(page).innerText()).toContain(text)

/** Types at the end of the page. Line feeds are the key Enter. */
async function write(page: Page, text: string): Promise<void> {
  await paper(page).click()
  await page.keyboard.press('Control+End')
  for (const [i, line] of text.split('\n').entries()) {
    if (i > 0) await page.keyboard.press('Enter')
    await page.keyboard.type(line)
  }
}

/** From the menu of the page. */
async function choose(page: Page, entry: string): Promise<void> {
  await page.getByRole('button', { name: 'More', exact: true }).click()
  await page.getByRole('menuitem', { name: entry }).click()
}

test('two people write one page, and see each other', async () => {
  const [ann, ben] = [await come(), await come()]
  await shows(ben, 'Write here with others')
  await write(ann, '\n\n# Plans\nSail on Friday')
  await shows(ben, 'Sail on Friday')
  expect(await ben.locator('.ProseMirror h1').innerText()).toBe('Plans')
  await expect.poll(() => ben.locator('.people li').count()).toBe(1)
  await expect.poll(() => ben.locator('.joinery-caret').count()).toBe(1)
})

test('pages are made, named, moved, deleted and brought back', async () => {
  const [ann, ben] = [await come(), await come()]
  const names = (page: Page) => page.locator('nav a').allInnerTexts()
  await ann.getByText('+ New page').click()
  await ann.getByLabel('Title', { exact: true }).fill('Harbour')
  await expect.poll(() => names(ben)).toEqual(['Welcome', 'Ideas', 'Harbour'])
  await ann.locator('nav a', { hasText: 'Harbour' }).focus()
  await ann.keyboard.press('Alt+ArrowRight')
  await expect.poll(() => ben.locator('nav ul ul a').allInnerTexts()).toEqual(['Ideas', 'Harbour'])
  await choose(ann, 'Delete page')
  await expect.poll(() => names(ben)).toEqual(['Welcome', 'Ideas'])
  await ben.getByText('Deleted pages').click()
  await ben.getByRole('button', { name: 'Restore' }).click()
  await expect.poll(() => names(ann)).toEqual(['Welcome', 'Ideas', 'Harbour'])
})

test('what is written offline survives a reload and arrives later', async () => {
  const [ann, ben] = [await come(), await come()]
  await shows(ann, 'Write here')
  await ann.evaluate(() => navigator.serviceWorker.ready)
  await stop()
  await write(ann, '\n\nFrom the train')
  await expect.poll(() => ann.locator('.status').innerText()).toContain('kept on this device')
  await ann.waitForFunction(() => document.querySelector('.status')?.getAttribute('aria-busy') === 'false')
  await ann.reload()
  await shows(ann, 'From the train')
  await startAgain()
  await shows(ben, 'From the train')
})

/** Whether the browser keeps the document that a page is. */
const keeps = (page: Page, address: string): Promise<boolean> =>
  page.evaluate(async (id) => {
    const answer = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve, reject) =>
        Object.assign(request, { onsuccess: () => resolve(request.result), onerror: reject }),
      )
    // To open it before the application does would make an empty one.
    if (!(await indexedDB.databases()).some(({ name }) => name === 'joinery-6:joinery-pages')) return false
    const database = await answer(indexedDB.open('joinery-6:joinery-pages'))
    const heads = await answer(database.transaction('heads').objectStore('heads').getAllKeys())
    database.close()
    return heads.some((head) => JSON.stringify(head).includes(`page-${id}`))
  }, address.split('/').at(-1))

test('pages that somebody has never opened are there without a connection', async () => {
  const ann = await come()
  await ann.getByText('+ New page').click()
  await ann.getByLabel('Title', { exact: true }).fill('Ship’s log')
  await write(ann, 'Calm sea.')
  await expect.poll(() => ann.locator('.status').innerText()).toBe('Saved')
  const ben = await come()
  await expect.poll(() => keeps(ben, ann.url())).toBe(true)
  await stop()
  try {
    await ben.locator('nav a', { hasText: 'Ship’s log' }).click()
    await shows(ben, 'Calm sea.')
    await choose(ben, 'Always keep offline')
    await choose(ben, 'Stop keeping offline')
  } finally {
    await startAgain()
  }
})

test('a page is shown as it was, and restored', async () => {
  const [ann, ben] = [await come(), await come()]
  await ann.getByText('+ New page').click()
  await ann.getByLabel('Title', { exact: true }).fill('Voyage')
  await write(ann, 'The boat leaves at noon.')
  await ben.locator('nav a', { hasText: 'Voyage' }).click()
  await shows(ben, 'leaves at noon')
  await paper(ben).click()
  await ben.keyboard.press('Control+End')
  for (const _ of 'noon.') await ben.keyboard.press('Backspace')
  await ben.keyboard.type('dusk.')
  await ben.getByLabel('Title', { exact: true }).fill('Night voyage')
  await shows(ann, 'at dusk')
  await ann.getByRole('button', { name: 'History' }).click()
  const entries = ann.locator('.history li')
  const isSeen = () =>
    ann.getByRole('heading', { name: 'History' }).evaluate((heading) => {
      const { left, top } = heading.getBoundingClientRect()
      return document.elementFromPoint(left + 1, top + 1) === heading && top < innerHeight * 0.7
    })
  await expect.poll(isSeen).toBe(true)
  await expect.poll(() => entries.allInnerTexts()).toHaveLength(2)
  expect(await entries.nth(0).innerText()).toContain('dusk.')
  expect(await entries.nth(1).innerText()).toContain('(you)')
  await entries.nth(1).getByRole('button').click()
  const past = ann.getByRole('dialog')
  await expect.poll(() => past.locator('del').allInnerTexts()).toEqual(['noon'])
  expect(await past.locator('ins').allInnerTexts()).toEqual(['dusk'])
  await past.getByText('Voyage', { exact: true }).waitFor()
  const { violations } = await new AxeBuilder({ page: ann }).include('.past').analyze()
  expect(violations.map(({ id }) => id)).toEqual([])
  const folder = process.env.JOINERY_SCREENSHOTS
  if (folder) await ann.screenshot({ path: `${folder}/pages-history.png` })
  await past.getByRole('button', { name: 'Restore' }).click()
  await shows(ben, 'at noon')
  await expect.poll(() => ben.getByLabel('Title', { exact: true }).inputValue()).toBe('Voyage')
  await expect.poll(() => entries.first().innerText()).toContain('Restored the version of')
  await paper(ann).click()
  await ann.keyboard.press('Control+z')
  await shows(ben, 'at dusk')
  await ann.getByRole('button', { name: 'Name this version' }).click()
  await ann.getByRole('textbox', { name: 'Name this version' }).fill('Sent to the printer')
  await ann.keyboard.press('Enter')
  await expect.poll(() => entries.first().innerText()).toContain('Sent to the printer')
  if (folder) await ann.locator('.history').screenshot({ path: `${folder}/pages-history-list.png` })
  await entries.first().getByRole('button').click()
  await past.getByRole('button', { name: 'Delete this version' }).click()
  await past.getByRole('button', { name: 'Delete permanently' }).click()
  await expect.poll(() => entries.first().innerText()).not.toContain('Sent to the printer')
  await ann.context().setOffline(true)
  await entries.nth(1).getByRole('button').click()
  await expect.poll(() => past.innerText()).toContain('cannot be reached')
})

test('a comment on some words is answered and resolved', async () => {
  const [ann, ben] = [await come(), await come()]
  await shows(ann, 'Paste or drop')
  await paper(ann).getByText('Paste or drop').click()
  await ann.keyboard.press('Home')
  for (const _ of 'Paste') await ann.keyboard.press('Shift+ArrowRight')
  await ann.getByRole('button', { name: 'Comment' }).click()
  await expect.poll(() => ann.locator('textarea:focus').count()).toBe(1)
  await ann.keyboard.type('Which ones?')
  await ann.keyboard.press('Control+Enter')
  await expect.poll(() => ben.locator('.comments blockquote').innerText()).toBe('Paste')
  await ben.getByLabel('Reply').fill('All of them')
  await ben.getByLabel('Reply').press('Enter')
  await expect.poll(() => ann.locator('.comments').innerText()).toContain('All of them')
  await ann.getByRole('button', { name: 'Resolve' }).click()
  await expect.poll(() => ben.locator('.comments, .commented').count()).toBe(0)
})

test('keys lead from the title into the text, and to the search', async () => {
  const page = await come()
  await page.getByText('+ New page').click()
  const title = page.getByLabel('Title', { exact: true })
  await expect.poll(() => title.evaluate((field) => field === document.activeElement)).toBe(true)
  await page.keyboard.type('Garden')
  await page.keyboard.press('Enter')
  await expect.poll(() => paper(page).evaluate((text) => text === document.activeElement)).toBe(true)
  await page.keyboard.type('Water the plants.')
  await shows(page, 'Water the plants.')
  expect(await title.inputValue()).toBe('Garden')
  await page.keyboard.press('Control+k')
  await page.keyboard.type('welc')
  await expect.poll(() => page.locator('.found a').allInnerTexts()).toEqual(['Welcome'])
  await page.keyboard.press('Escape')
  await page.locator('nav a', { hasText: 'Garden' }).waitFor()
})

test('a page that has text does not seem to be empty while it opens', async () => {
  const page = await come()
  await page.addInitScript(() => {
    // Before each frame is painted.
    const look = (): void => {
      if (document.querySelector('.is-editor-empty')) Object.assign(window, { seemedEmpty: true })
      requestAnimationFrame(look)
    }
    look()
  })
  await page.reload()
  await shows(page, 'Write here with others')
  expect(await page.evaluate(() => 'seemedEmpty' in window)).toBe(false)
})

test('selected words become a link', async () => {
  const page = await come()
  await page.getByText('+ New page').click()
  await paper(page).click()
  await page.keyboard.type('harbour')
  await page.keyboard.press('Control+a')
  await page.getByRole('button', { name: 'Link' }).click()
  await page.getByRole('textbox', { name: 'Address of the link' }).fill('harbour.example')
  await page.keyboard.press('Enter')
  await expect.poll(() => paper(page).locator('a').getAttribute('href')).toBe('https://harbour.example')
})

test('a search finds words of pages that are not open', async () => {
  const page = await come()
  await shows(page, 'Write here')
  await page.locator('nav a', { hasText: 'Ideas' }).click()
  await page.getByLabel('Search').fill('train without')
  await expect.poll(() => page.locator('.found').innerText()).toContain('on a train without a network')
  await page.locator('.found a').click()
  await shows(page, 'Write here')
})

test('a pasted picture is shown to others, and saved with the page', async () => {
  const [ann, ben] = [await come(), await come()]
  await shows(ann, 'Write here')
  await paper(ann).click()
  await ann.evaluate(async () => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 40, height: 20 })
    const blob = await new Promise<Blob>((resolve) => canvas.toBlob((made) => resolve(made as Blob)))
    const data = new DataTransfer()
    data.items.add(new File([blob], 'boat.png', { type: 'image/png' }))
    const event = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true })
    document.querySelector('.ProseMirror')?.dispatchEvent(event)
  })
  await expect
    .poll(() =>
      ben.locator('img.picture').evaluateAll((all) => all.map((each) => (each as HTMLImageElement).naturalWidth)),
    )
    .toEqual([40])
  const saved = ben.waitForEvent('download')
  await choose(ben, 'Save as Markdown')
  expect(readFileSync(await (await saved).path(), 'utf8')).toMatch(/!\[boat.png]\(data:image\/png;base64,\w/)
})

test.each(['light', 'dark'] as const)('everybody can use the %s pages', async (colorScheme) => {
  const page = await come({ colorScheme })
  const other = await come()
  await shows(page, 'Write here')
  await paper(other).getByText('Paste or drop').click()
  await page.locator('.joinery-caret').waitFor()
  const folder = process.env.JOINERY_SCREENSHOTS
  if (folder) await page.screenshot({ path: `${folder}/pages-${colorScheme}.png` })
  const { violations } = await new AxeBuilder({ page }).analyze()
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`)).toEqual([])
})

test('text of word processors is pasted with its formatting and lists', async () => {
  const page = await come()
  await page.getByText('+ New page').click()
  await paper(page).click()
  const googleDocs = `<b style="font-weight:normal" id="docs-internal-guid-1"><p><span style="font-weight:700">Crew:</span>
    <span style="font-weight:400">Ann, </span><span style="font-style:italic">Ben</span></p></b>`
  await paste(page, { 'text/html': googleDocs })
  await expect.poll(() => paper(page).locator('strong').allInnerTexts()).toEqual(['Crew:'])
  expect(await paper(page).locator('em').allInnerTexts()).toEqual(['Ben'])
  await page.keyboard.press('Enter')
  const item = (level: number, bullet: string, text: string) =>
    `<p class=MsoListParagraph style='margin-left:36pt;mso-list:l0 level${level} lfo1'><![if !supportLists]><span
      style='mso-list:Ignore'>${bullet}<span>&nbsp;&nbsp; </span></span><![endif]>${text}</p>`
  const word = [item(1, '·', 'Bread'), item(2, '1.', 'Rye'), item(2, '2.', 'Wheat'), item(1, '·', 'Cheese')]
  await paste(page, { 'text/html': `${word.join('')}<p class=MsoNormal>Sail</p>` })
  await expect.poll(() => paper(page).locator('ul > li > p').allInnerTexts()).toEqual(['Bread', 'Cheese'])
  expect(await paper(page).locator('ul > li:first-child > ol > li').allInnerTexts()).toEqual(['Rye', 'Wheat'])
  expect(await paper(page).locator('> p').last().innerText()).toBe('Sail')
})

test('pasted Markdown is formatted, and a page is saved as Markdown', async () => {
  const page = await come()
  await page.getByText('+ New page').click()
  await page.getByLabel('Title', { exact: true }).fill('Soup: hot/cold')
  const markdown = '# Soup\n\n- **Leek** & <b>\n- Milk\n\n```\nserve()\n```\n'
  await paper(page).click()
  await paste(page, { 'text/plain': markdown })
  await expect.poll(() => page.locator('.ProseMirror li strong').allInnerTexts()).toEqual(['Leek'])
  const saved = page.waitForEvent('download')
  await choose(page, 'Save as Markdown')
  const file = await saved
  expect(file.suggestedFilename()).toBe('Soup  hot cold.md')
  expect(readFileSync(await file.path(), 'utf8')).toBe(markdown.replace('<b>', '\\<b>'))
})

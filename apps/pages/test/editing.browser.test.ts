// Release test: drives a whole application in browsers.
/** Blocks, menus and the panel of the pages, on a laptop and on a phone. */
import { readFileSync } from 'node:fs'
import { AxeBuilder } from '@axe-core/playwright'
import { createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { fromMarkdown } from '@joinery/prosemirror/markdown'
import { richTextSchema } from '@joinery/prosemirror/react'
import { getSchema } from '@tiptap/core'
import type { Locator, Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { content } from '../src/editor/schema.ts'
import { documentOf, pageSchema } from '../src/model.ts'
import { openVisits, paste } from './visits.ts'

const { come } = openVisits()

const LAPTOP = { viewport: { width: 1280, height: 800 } }
const PHONE = { viewport: { width: 390, height: 800 }, isMobile: true, hasTouch: true }

const paper = (page: Page) => page.locator('.paper .ProseMirror')
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })

const textsOf = (page: Page, selector: string) =>
  paper(page).evaluate((element, selector) => {
    const copy = element.cloneNode(true) as HTMLElement
    for (const caret of copy.querySelectorAll('.joinery-caret')) caret.remove()
    return [...copy.querySelectorAll(selector)].map(({ textContent }) => textContent)
  }, selector)
const has = (page: Page, selector: string, ...texts: string[]) =>
  expect.poll(() => textsOf(page, selector)).toEqual(texts)

/** Waits until an element is on the screen, and nothing covers it. */
const isInSight = (locator: Locator) =>
  expect
    .poll(() =>
      locator.evaluate((element) => {
        const { left, top } = element.getClientRects()[0] ?? { left: -10, top: -10 }
        return element.contains(document.elementFromPoint(left + 8, top + 8))
      }),
    )
    .toBe(true)

async function choose(page: Page, menu: string, entry: string): Promise<void> {
  await button(page, menu).click()
  await page.getByRole('menuitem', { name: entry }).click()
}

async function pick(page: Page, typed: string, name: string): Promise<void> {
  await page.keyboard.type(typed)
  await page.getByRole('option', { name, selected: true }).waitFor()
  await page.keyboard.press('Enter')
}

/** Ann in the text of a new page, which Ben has open. */
async function begin(title: string, bens = {}): Promise<readonly [Page, Page]> {
  const [ann, ben] = [await come({ name: 'Ann' }), await come({ name: 'Ben', ...bens })]
  await ann.getByText('+ New page').click()
  await ann.getByRole('heading', { name: 'Untitled' }).waitFor()
  await ann.getByLabel('Title', { exact: true }).fill(title)
  await ben.goto(ann.url())
  await ann.locator('.people [title=Ben]').waitFor()
  await paper(ann).click()
  return [ann, ben]
}

test('the schema has the nodes, marks and attributes that version 0.2.0 stored', () => {
  const { nodes, marks } = getSchema(content)
  // Pages never had images by address, and `joinery/tiptap` adds the comment.
  const { image, comment, ...stored } = { ...richTextSchema.nodes, ...richTextSchema.marks }
  for (const [name, { spec }] of Object.entries(stored)) {
    const type = nodes[name] ?? marks[name]
    expect(type && Object.keys(type.spec.attrs ?? {}), name).toEqual(
      expect.arrayContaining(Object.keys(spec.attrs ?? {})),
    )
  }
})

test('a page in the format of version 0.2.0 opens whole, and typing changes nothing else', async () => {
  const page = await come()
  const { origin } = new URL(page.url())
  const client = createClient({ url: origin, tenant: 'todo', nodeId: 'earlier', openSocket })
  onTestFinished(() => client.close())
  const doc = client.open(documentOf('earlier'), pageSchema)
  await doc.ready
  const markdown =
    '##### Five\n\n[**`all`**](/x "Tip")\\\n*slanted*\n\n---\n\n```\nrun()\n```\n\n> 7. seven\n>    - deep'
  doc.change(({ body, comments }) => {
    body.set(fromMarkdown(markdown))
    const { id } = comments.create({ text: 'Why?', author: 'Ann', atMs: 1 })
    body.mark(5, 8, `comment/${id}`, { id })
  })
  await doc.saved()
  const before = JSON.stringify(doc.root.body)
  await page.goto(`${origin}/pages/earlier`)
  for (const selector of ['a[href="/x"][title=Tip]', 'strong', 'p code', '.commented']) await has(page, selector, 'all')
  await has(page, 'h5, br + em, hr + pre, blockquote > ol[start="7"] ul p', 'Five', 'slanted', 'run()', 'deep')
  await page.getByText('Why?').waitFor()
  await paper(page).getByText('deep').click()
  await page.keyboard.type('er')
  await expect.poll(() => JSON.stringify(doc.root.body)).toBe(before.replace('deep', 'deeper'))
})

test('typed Markdown and addresses are formatted', async () => {
  const [ann, ben] = await begin('Shortcuts')
  await ann.keyboard.type('**a** *b* `c` ~~d~~ [e](e.example) https://f.example g\n---3. h\n\n[ ] i\nj')
  await has(ben, 'strong, em, code, s', 'a', 'b', 'c', 'd')
  await has(ben, '[href="https://e.example"], [href="https://f.example"]', 'e', 'https://f.example')
  await has(ben, 'hr + ol[start="3"]', 'h')
  await button(ann, 'Indent').click()
  await has(ben, '[data-checked] [data-checked] p', 'j')
  await ben.getByRole('checkbox', { name: 'Done: j' }).check()
  await has(ann, '[data-checked=true] p', 'j')
  await button(ben, 'Undo').click()
  await has(ann, '[data-checked=true] p')
})

test('the slash menu inserts a table, which two people edit', async () => {
  const [ann, ben] = await begin('Costs')
  await ann.keyboard.type('/ta')
  await expect.poll(() => ann.getByRole('option').count()).toBe(2)
  await ann.keyboard.press('ArrowDown')
  await pick(ann, '', 'Table')
  for (const cell of ['Item', 'Spring', 'Autumn']) {
    await ann.keyboard.type(cell)
    await ann.keyboard.press('Tab')
  }
  await paper(ben).getByText('Spring').click()
  await ann.locator('th .joinery-caret').waitFor()
  await choose(ben, 'Table', 'Add column right')
  await has(ann, 'th', 'Item', 'Spring', '', 'Autumn')
  await ann.keyboard.type('Tents')
  await has(ben, 'td:first-child', 'Tents', '')
  await choose(ann, 'Table', 'Delete table')
  await has(ben, 'p', '')
})

test('a slash stays text if nothing matches, after Escape, and in code', async () => {
  const [ann, ben] = await begin('Paths')
  await ann.keyboard.type('/usr\n/table')
  await ann.getByRole('listbox').waitFor()
  await ann.keyboard.press('Escape')
  await ann.keyboard.type('\n``` /table\nend')
  await has(ben, 'p, pre', '/usr', '/table', '/table\nend', '')
})

test('people and pages are mentioned', async () => {
  const [ann, ben] = await begin('Crew')
  await pick(ann, 'Ask @be', 'Ben')
  await pick(ann, 'about @ide', 'Ideas')
  await has(ben, '[data-type=mention], a', '@Ben', 'Ideas')
  await ben.getByRole('link', { name: 'Ideas' }).last().click()
  await ben.waitForURL('**/pages/ideas')
})

test('the menu inserts a picture', async () => {
  const [ann, ben] = await begin('Album')
  const chooser = ann.waitForEvent('filechooser')
  await choose(ann, 'Insert', 'Picture')
  await (await chooser).setFiles(new URL('../../../docs/images/todo-narrow.png', import.meta.url).pathname)
  await paper(ben).getByAltText('todo-narrow.png').waitFor()
})

const PLAN = `The boats arrive at **noon** and leave before dusk. See the [tides](/pages/ideas).

## To do

- [x] Book the quay
- [ ] Order ~~fish~~ soup

## Costs

| Item | Spring | Autumn |
| --- | ---: | ---: |
| Tents | 12 | 8 |
| Stoves | 4 | 30 |

Bring a warm coat.
`

test('pasted tables and tasks are saved as the same Markdown', async () => {
  const [ann, ben] = await begin('Plan')
  await paste(ann, { 'text/plain': PLAN })
  await has(ben, '[data-checked=true] p, td:first-child', 'Book the quay', 'Tents', 'Stoves')
  const saved = ben.waitForEvent('download')
  await choose(ben, 'More', 'Save as Markdown')
  const markdown = readFileSync(await (await saved).path(), 'utf8')
  expect(fromMarkdown(markdown, { tasks: true })).toEqual(fromMarkdown(PLAN, { tasks: true }))
})

test('pasted Markdown is inserted before the selection can move', async () => {
  const page = await come()
  await paper(page).click()
  const shown = await paper(page).evaluate((element) => {
    const clipboardData = new DataTransfer()
    clipboardData.setData('text/plain', '~~late~~')
    element.dispatchEvent(new ClipboardEvent('paste', { clipboardData }))
    return element.querySelector('s')?.textContent
  })
  expect(shown).toBe('late')
})

test('a page is moved on a phone', async () => {
  const [ann, ben] = await begin('Moved', PHONE)
  await choose(ben, 'More', 'Move page')
  await ben.getByLabel('Inside').selectOption({ label: 'Welcome' })
  await ben.getByLabel('Position').selectOption({ label: 'Before Ideas' })
  await button(ben, 'Move').tap()
  await expect.poll(() => ann.locator('nav ul ul a').allInnerTexts()).toEqual(['Moved', 'Ideas'])
})

test.each([
  ['laptop', 'light', LAPTOP],
  ['laptop', 'dark', LAPTOP],
  ['phone', 'light', PHONE],
  ['phone', 'dark', PHONE],
] as const)('notes and history show with the text, and are accessible: %s, %s', async (name, colorScheme, device) => {
  const [ann, ben] = await begin('Harbour festival', { ...device, colorScheme })
  const look = async (scene: string): Promise<void> => {
    const folder = process.env.JOINERY_SCREENSHOTS
    if (folder) await ben.screenshot({ path: `${folder}/${name}-${colorScheme}-${scene}.png` })
    const { violations } = await new AxeBuilder({ page: ben }).analyze()
    expect
      .soft(violations.map(({ id, nodes }) => `${scene} ${id}: ${nodes.map(({ html }) => html).join(' ')}`))
      .toEqual([])
    expect(await ben.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(device.viewport.width)
  }
  await paste(ann, { 'text/plain': PLAN })
  await has(ann, 'strong', 'noon')
  await button(ann, 'Suggest').click()
  await ann.keyboard.type(' And boots.')
  await has(ben, 'ins', ' And boots.')
  await paper(ben).locator('strong').dblclick()
  await button(ben, 'Comment').click()
  await ben.getByLabel('Your comment').fill('Is the tide high enough by then?')
  await isInSight(paper(ben).locator('strong'))
  await look('comment')
  await ben.getByRole('dialog').getByRole('button', { name: 'Comment' }).click()
  await isInSight(ben.locator('.notes [aria-current]', { hasText: 'Is the tide' }))
  await button(ben, 'History').click()
  await isInSight(ben.locator('.history li', { hasText: 'Comments' }))
  await look('history')
  await ben.locator('.history li button').first().click()
  await ben.locator('.past table').waitFor()
  await look('version')
  await ben.keyboard.press('Escape')
  for (const [marked, note] of [
    ['.commented', 'Is the tide'],
    ['ins', 'And boots'],
  ] as const) {
    await paper(ben).locator(marked).dispatchEvent('click')
    await isInSight(ben.locator('.notes [aria-current]', { hasText: note }))
    await isInSight(paper(ben).locator(marked))
  }
  await look('notes')
  if (device === PHONE) await button(ben, 'Close panel').tap()
  await paper(ben).getByText('To do').click()
  await ben.keyboard.type('\n/')
  await isInSight(ben.getByRole('option').first())
  await look('menu')
})

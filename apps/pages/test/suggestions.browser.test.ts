/** Suggestions and authors in the pages, with real keys in real browsers. */
import { AxeBuilder } from '@axe-core/playwright'
import type { Page } from 'playwright-core'
import { expect, test, vi } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { openVisits } from './visits.ts'

const { come } = openVisits()

const paper = (page: Page) => page.locator('.ProseMirror')
const shows = (page: Page, text: string) => expect.poll(() => paper(page).innerText()).toContain(text)

/** Two people on a new page with some text, which the first one has written. */
async function begin(title: string, text: string, options = {}): Promise<readonly [Page, Page]> {
  const [ann, ben] = [await come({ name: 'Ann', ...options }), await come({ name: 'Ben', ...options })]
  await ann.getByText('+ New page').click()
  await ann.getByLabel('Title', { exact: true }).fill(title)
  await paper(ann).click()
  for (const [i, line] of text.split('\n').entries()) {
    if (i > 0) await ann.keyboard.press('Enter')
    await ann.keyboard.insertText(line)
  }
  await ben.locator('nav a', { hasText: title }).click()
  await shows(ben, text.split('\n').at(-1) as string)
  return [ann, ben]
}

/**
 * Moves the caret, as others see it. The editor reads that a little after the key, and puts the caret back if it shows
 * something new before.
 */
async function go(page: Page, key: 'Home' | 'End', other: Page): Promise<void> {
  const block = key === 'Home' ? ':first-child' : ':last-child'
  await vi.waitFor(
    async () => {
      await page.keyboard.press(`Control+${key}`)
      // Timed: ends one attempt, which is then repeated.
      await other.locator(`.ProseMirror > ${block} .joinery-caret`).waitFor({ timeout: 2000 })
    },
    { timeout: patienceMs },
  )
}

/** Like `go`, within a paragraph. @param text what precedes the caret in the end. */
async function goBehind(page: Page, keys: readonly string[], other: Page, text: string): Promise<void> {
  const beforeCaret = () =>
    other.locator('.ProseMirror .joinery-caret').evaluate((caret) => {
      const range = document.createRange()
      range.setStart(caret.closest('p') as Node, 0)
      range.setEndBefore(caret)
      return range.toString()
    })
  await vi.waitFor(
    async () => {
      for (const key of keys) await page.keyboard.press(key)
      // Timed: ends one attempt, which is then repeated.
      await expect.poll(beforeCaret, { timeout: 2000 }).toBe(text)
    },
    { timeout: patienceMs },
  )
}

const plain = (page: Page): Promise<string> =>
  paper(page).evaluate((element) => {
    const copy = element.cloneNode(true) as HTMLElement
    for (const caret of copy.querySelectorAll('.joinery-caret')) caret.remove()
    return [...copy.children].map((child) => child.textContent).join('/')
  })

test('one person suggests, and another accepts and rejects', async () => {
  const [ann, ben] = await begin('Voyage', 'The boat leaves at noon.')
  await ben.getByRole('button', { name: 'Suggest', exact: true }).click()
  await paper(ben).click()
  await goBehind(ben, ['Control+End', 'ArrowLeft'], ann, 'The boat leaves at noon')
  // Each key seems to take a second, as on a busy device. ProseMirror then cannot tell which "o" was deleted.
  await ben.evaluate(() => {
    const now = Date.now
    let lagMs = 0
    Date.now = () => now() + lagMs
    addEventListener('beforeinput', () => (lagMs = 1000))
    addEventListener('keyup', () => (lagMs = 0))
  })
  for (const _ of 'noon') await ben.keyboard.press('Backspace')
  await ben.keyboard.type('dusk')
  await expect.poll(() => ann.locator('.ProseMirror del').allInnerTexts()).toEqual(['noon'])
  await expect.poll(() => ann.locator('.ProseMirror ins').allInnerTexts()).toEqual(['dusk'])
  await goBehind(ben, ['Control+Home'], ann, '')
  await ben.keyboard.type('Ahoy! ')
  const list = ann.getByRole('region', { name: 'Suggestions' })
  await expect.poll(() => list.locator('article').count()).toBe(2)
  expect(await list.locator('article').first().innerText()).toContain('Ben')

  await list.locator('article', { hasText: 'dusk' }).getByRole('button', { name: 'Accept' }).click()
  await list.locator('article', { hasText: 'Ahoy' }).getByRole('button', { name: 'Reject' }).click()
  for (const page of [ann, ben]) await expect.poll(() => plain(page)).toBe('The boat leaves at dusk.')
  expect(await list.count()).toBe(0)
  await paper(ann).click()
  await ann.keyboard.press('Control+z')
  await expect.poll(() => ben.locator('.ProseMirror ins').allInnerTexts()).toEqual(['Ahoy! '])
})

test('paragraphs, headings and lists are suggested', async () => {
  const [ann, ben] = await begin('Plans', 'Sail on Friday\nSwim')
  await ben.getByRole('button', { name: 'Suggest', exact: true }).click()
  await paper(ben).click()
  await go(ben, 'End', ann)
  await ben.keyboard.press('Enter')
  await ben.keyboard.type('Rest')
  await paper(ben).getByText('Swim').click()
  await ann.locator('.ProseMirror > p', { hasText: 'Swim' }).locator('.joinery-caret').waitFor()
  await ben.getByRole('button', { name: 'List', exact: true }).click()
  await ann.locator('.ProseMirror [data-type="bullet list"]', { hasText: 'Swim' }).waitFor()
  await go(ben, 'Home', ann)
  await ben.getByRole('button', { name: 'Heading 1' }).click()
  await ann.locator('.ProseMirror [data-type="heading"]', { hasText: 'Sail on Friday' }).waitFor()
  await ann.getByRole('button', { name: 'Accept all' }).click()
  await expect.poll(() => ben.locator('.ProseMirror h1').allInnerTexts()).toEqual(['Sail on Friday'])
  await expect.poll(() => ben.locator('.ProseMirror li').allInnerTexts()).toEqual(['Swim'])
  await expect.poll(() => plain(ben)).toBe('Sail on Friday/Swim/Rest')
})

test('the authors of selected words are named', async () => {
  const [ann, ben] = await begin('Soup', 'Boil the water.')
  await paper(ben).click()
  await ben.keyboard.press('Control+End')
  await ben.keyboard.type(' Add salt.')
  await shows(ann, 'Add salt.')
  await paper(ann).click()
  await ann.keyboard.press('Control+a')
  await ann.getByRole('button', { name: 'Authors' }).click()
  const authors = ann.getByRole('region', { name: 'Authors' })
  await expect.poll(() => authors.locator('li').count()).toBe(2)
  expect(await authors.locator('li strong').allInnerTexts()).toEqual(['Ann (you)', 'Ben'])
  expect(await authors.locator('li q').allInnerTexts()).toEqual(['Boil the water.', 'Add salt.'])
})

test.each([
  ['light', 'Festival'],
  ['dark', 'Summer festival'],
] as const)('everybody can use suggestions on %s pages', async (colorScheme, title) => {
  const text = 'Harbour festival\nThe boats arrive at noon, and leave before evening.\nBring a warm coat.'
  const [ann, ben] = await begin(title, text, {
    colorScheme,
    viewport: { width: 1420, height: 640 },
  })
  await ben.getByRole('button', { name: 'Suggest', exact: true }).click()
  await paper(ben).getByText('The boats').click()
  await ben.keyboard.press('End')
  await ben.keyboard.press('ArrowLeft')
  for (const _ of 'evening') await ben.keyboard.press('Backspace')
  await ben.keyboard.type('dusk')
  await go(ben, 'End', ann)
  await ben.keyboard.press('Enter')
  await ben.keyboard.type('There is soup.')
  await go(ben, 'Home', ann)
  await ben.getByRole('button', { name: 'Heading 1' }).click()
  await expect
    .poll(() => ann.locator('.suggestion-text').allInnerTexts())
    .toEqual(['→ heading: Harbour festival', 'evening dusk', 'There is soup.'])
  const folder = process.env.JOINERY_SCREENSHOTS
  if (folder) await ann.screenshot({ path: `${folder}/pages-suggestions-${colorScheme}.png` })
  const { violations } = await new AxeBuilder({ page: ann }).analyze()
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`)).toEqual([])
})

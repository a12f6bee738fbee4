// Release test: takes over ten seconds.
/** Sub-items in Chromium: two people, with the keyboard and by dragging. */
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type ServerProcess, startServer } from '../../../packages/client/test/support/server-process.ts'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'
import { begin, come } from './people.ts'

let browser: TestBrowser
let server: ServerProcess

beforeAll(async () => {
  server = await startServer('memory:', undefined, ['--demo'])
  browser = await startBrowser()
})

afterAll(async () => {
  await browser?.remove()
  await server?.stop()
})

/** Waits for the rows to do, indented by two spaces for each level. */
async function outlineIs(page: Page, expected: readonly string[]): Promise<void> {
  const rows = () =>
    page.locator('.items[aria-label="To do"] .item').evaluateAll((items) =>
      items.map((item) => {
        const level = Number(item.getAttribute('aria-level')) - 1
        return '  '.repeat(level) + item.querySelector('.title-text')?.textContent
      }),
    )
  await expect.poll(rows).toEqual(expected)
}

const handle = (page: Page, name: string) => page.getByRole('button', { name: `Move ${name}`, exact: true })

it('makes sub-items with Tab and by dragging, which another person sees', async () => {
  const ann = await come(browser, server.url, { name: 'Ann Lee' })
  const link = await begin(ann.page, 'Trip', ['Food', 'Eggs', 'Bread', 'Rope'])
  const bo = await come(browser, link, { name: 'Bo Chen' })
  await outlineIs(bo.page, ['Food', 'Eggs', 'Bread', 'Rope'])

  // Tab moves the focus until the item is picked up.
  await handle(ann.page, 'Eggs').focus()
  await ann.page.keyboard.press('Enter')
  await ann.page.keyboard.press('Tab')
  await outlineIs(bo.page, ['Food', '  Eggs', 'Bread', 'Rope'])
  const focused = () => ann.page.evaluate(() => document.activeElement?.getAttribute('aria-label'))
  expect(await focused()).toBe('Move Eggs')
  expect(await ann.page.locator('.spoken[role=status]').textContent()).toBe('Eggs: sub-item of Food, position 1 of 1')
  await ann.page.keyboard.press('Shift+Tab')
  await outlineIs(bo.page, ['Food', 'Eggs', 'Bread', 'Rope'])
  await ann.page.keyboard.press('Escape')
  await ann.page.keyboard.press('Tab')
  expect(await focused()).toBe('Eggs: done')
  await ann.page.getByRole('button', { name: 'Eggs', exact: true }).focus()
  await ann.page.keyboard.press('Alt+ArrowRight')
  await outlineIs(bo.page, ['Food', '  Eggs', 'Bread', 'Rope'])

  const from = (await handle(bo.page, 'Rope').boundingBox())!
  const to = (await bo.page.locator('.item', { hasText: 'Bread' }).boundingBox())!
  await bo.page.mouse.move(from.x + 10, from.y + 20)
  await bo.page.mouse.down()
  await bo.page.mouse.move(from.x + 45, to.y + 20, { steps: 6 })
  await bo.page.locator('.item.is-target', { hasText: 'Food' }).waitFor()
  await bo.page.mouse.up()
  await outlineIs(ann.page, ['Food', '  Eggs', '  Rope', 'Bread'])

  await ann.page.getByRole('checkbox', { name: 'Food: done' }).click()
  await outlineIs(bo.page, ['Bread'])
  expect(await ann.page.locator('.toast').textContent()).toContain('Completed “Food” and 2 sub-items')
  expect(await bo.page.locator('.progress').textContent()).toBe('3 of 4 done')
  await ann.page.locator('.toast').getByRole('button', { name: 'Undo' }).click()
  await ann.page.getByRole('button', { name: 'Remove Food' }).click()
  await outlineIs(bo.page, ['Bread'])
  expect(await ann.page.locator('.toast').textContent()).toContain('Removed “Food” and 2 sub-items')
  await ann.page.locator('.toast').getByRole('button', { name: 'Undo' }).click()
  await outlineIs(bo.page, ['Food', '  Eggs', '  Rope', 'Bread'])

  await bo.page.getByRole('button', { name: 'Bread', exact: true }).click()
  const field = bo.page.getByRole('textbox', { name: 'Add a sub-item' })
  for (const name of ['Rye', 'White']) {
    await field.fill(name)
    await field.press('Enter')
  }
  await outlineIs(ann.page, ['Food', '  Eggs', '  Rope', 'Bread', '  Rye', '  White'])
  expect([...ann.complaints, ...bo.complaints]).toEqual([])
})

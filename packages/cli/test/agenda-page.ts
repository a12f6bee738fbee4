/** What a person does on the page of the tutorial's application. */
import type { Locator, Page } from 'playwright-core'
import { expect } from 'vitest'

export const notesOf = (page: Page): Locator => page.getByRole('textbox', { name: 'Notes' })

export async function signIn(page: Page, name: string): Promise<void> {
  await page.fill('input[name=login]', name)
  await page.fill('input[name=password]', 'any')
  await page.click('button[type=submit]')
  await page.waitForSelector('input[name=prompt][value=consent]', { state: 'attached' })
  await page.click('button[type=submit]')
  await page.getByLabel('Search').waitFor()
}

export const lists = (page: Page, ...titles: string[]): Promise<void> =>
  expect.poll(() => page.getByRole('link').allTextContents()).toEqual(titles)

export async function createAgenda(page: Page, title: string): Promise<void> {
  await page.getByRole('button', { name: 'New agenda' }).click()
  await expect.poll(() => page.getByLabel('Title').inputValue()).toBe('Untitled')
  await page.getByLabel('Title').fill(title)
  await page.getByRole('link', { name: title, exact: true }).waitFor()
}

/** Returns the link of a new invitation to the open agenda. */
export async function invite(page: Page, role: 'reader' | 'writer'): Promise<string> {
  await page.getByLabel('May edit').setChecked(role === 'writer')
  await page.getByRole('button', { name: 'Invite' }).click()
  await expect.poll(() => page.getByLabel('Link').inputValue()).toMatch(/^http/)
  return page.getByLabel('Link').inputValue()
}

export const accept = (page: Page): Promise<void> => page.getByRole('button', { name: 'Accept the invitation' }).click()

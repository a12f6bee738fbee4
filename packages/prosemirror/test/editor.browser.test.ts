// Release test: opens many pages.
/** Two people in two real pages: keys, composition, carets, undo. */
import type { Page } from 'playwright-core'
import type { EditorView } from 'prosemirror-view'
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { type PageHost, startPageHost } from '../../client/test/support/page-host.ts'

declare const openEditor: (url: string, id: string, name: string, color: string) => Promise<void>
declare const doc: { saved(): Promise<void> }
declare const suggest: () => void
declare const pasted: (html: string) => string
declare const view: EditorView

let host: PageHost
let ada: Page
let ben: Page
let ids = 0

beforeAll(async () => {
  host = await startPageHost(new URL('page.ts', import.meta.url))
})

afterAll(() => host?.remove())

beforeEach(async () => {
  ids += 1
  const open = async (name: string, color: string): Promise<Page> => {
    const page = await host.browser.context.newPage()
    await page.goto(host.pages.url)
    await page.evaluate((args) => openEditor(...args), [host.server.url, `page-${ids}`, name, color] as const)
    return page
  }
  ada = await open('Ada', '#a33')
  ben = await open('Ben', '#33a')
})

const text = (page: Page): Promise<string> =>
  page.evaluate(() => {
    const copy = document.querySelector('main > .ProseMirror')?.cloneNode(true) as HTMLElement
    for (const caret of copy.querySelectorAll('.joinery-caret')) caret.remove()
    return [...copy.children].map((child) => `${child.tagName}(${child.textContent})`).join(' ')
  })
const shows = (page: Page, wanted: string) => expect.poll(() => text(page)).toBe(wanted)

/**
 * ProseMirror takes a caret that reaches the start just after the focus for one that the browser put there, and puts it
 * back.
 */
async function click(page: Page, at: 'start' | 'end'): Promise<void> {
  await page.bringToFront()
  await page.locator('.ProseMirror').focus()
  const isThere = () =>
    page.evaluate((at) => view.state.selection.head === (at === 'end' ? view.state.doc.content.size - 1 : 1), at)
  await vi.waitFor(
    async () => {
      await page.keyboard.press(at === 'end' ? 'Control+End' : 'Control+Home')
      // Timed: ends one attempt, which is then repeated.
      await expect.poll(isThere, { timeout: 500 }).toBe(true)
    },
    { timeout: patienceMs },
  )
}

test('two people type in one paragraph, and each caret stays at its character', async () => {
  await click(ada, 'end')
  await ada.keyboard.type('Hello world')
  await shows(ben, 'P(Hello world)')
  await click(ben, 'start')
  await ben.keyboard.type('Oh! ')
  await shows(ada, 'P(Oh! Hello world)')
  await ada.bringToFront()
  await ada.keyboard.type('.')
  await ada.keyboard.press('Enter')
  await ada.keyboard.type('Bye')
  await shows(ben, 'P(Oh! Hello world.) P(Bye)')
})

test('the caret goes where the user moves it while others type', async () => {
  await click(ada, 'end')
  await ada.keyboard.type('x'.repeat(50))
  await shows(ben, `P(${'x'.repeat(50)})`)
  await ben.evaluate(() => {
    setInterval(() => view.dispatch(view.state.tr.insertText('.', 1)), 10)
  })
  await expect.poll(() => text(ada)).toContain('.')
  await ada.bringToFront()
  for (let i = 0; i < 40; i += 1) await ada.keyboard.press('ArrowLeft')
  const behindCaret = () => ada.evaluate(() => view.state.doc.content.size - 1 - view.state.selection.head)
  await expect.poll(behindCaret).toBe(40)
})

test('undo takes back only what the same person did', async () => {
  await click(ada, 'end')
  // One input: a pause between two keys would begin another undo step.
  await ada.keyboard.insertText('one')
  await shows(ben, 'P(one)')
  await click(ben, 'end')
  await ben.keyboard.type(' two')
  await shows(ada, 'P(one two)')
  await ada.bringToFront()
  await ada.keyboard.press('Control+z')
  await shows(ben, 'P( two)')
  await ada.keyboard.press('Control+y')
  await shows(ben, 'P(one two)')
})

test('Undo of the browser’s menu takes back only own text', async () => {
  await click(ada, 'end')
  await ada.keyboard.insertText('one')
  await shows(ben, 'P(one)')
  await click(ben, 'start')
  await ben.keyboard.type('XY')
  await shows(ada, 'P(XYone)')
  await ada.bringToFront()
  const session = await host.browser.context.newCDPSession(ada)
  await session.send('Input.dispatchKeyEvent', { type: 'keyDown', commands: ['undo'] })
  await shows(ben, 'P(XY)')
})

test('others see the caret with its name', async () => {
  await click(ada, 'end')
  await ada.keyboard.type('caret')
  await shows(ben, 'P(caret)')
  await expect.poll(() => ben.locator('.joinery-caret-name').allTextContents()).toEqual(['Ada'])
})

test('what is composed while suggesting is an insertion, and replaces selected text', async () => {
  await click(ada, 'end')
  await ada.keyboard.type('one two')
  await shows(ben, 'P(one two)')
  await ada.evaluate(() => suggest())
  for (const _ of 'two') await ada.keyboard.press('Shift+ArrowLeft')
  const ime = await ada.context().newCDPSession(ada)
  await ime.send('Input.imeSetComposition', { text: 'に', selectionStart: 1, selectionEnd: 1 })
  await ime.send('Input.imeSetComposition', { text: 'にほ', selectionStart: 2, selectionEnd: 2 })
  await ime.send('Input.insertText', { text: '日本' })
  await ada.keyboard.type('!')
  for (const page of [ada, ben]) {
    await shows(page, 'P(one two日本!)')
    await expect.poll(() => page.locator('del').allTextContents()).toEqual(['two'])
    await expect.poll(() => page.locator('ins').allTextContents()).toEqual(['日本!'])
  }
})

test('keys work in an empty code block that has the caret of another person', async () => {
  await ada.evaluate(() => view.dispatch(view.state.tr.setNodeMarkup(0, view.state.schema.nodes.code_block)))
  await ben.locator('pre').click()
  await click(ben, 'end')
  await ben.evaluate(() => view.dispatch(view.state.tr))
  await ada.locator('pre .joinery-caret').waitFor({ state: 'attached' })
  await ada.locator('pre').click()
  await ada.keyboard.type('abc')
  await shows(ben, 'PRE(abc)')
})

test('keys work in an empty code block that a suggested block follows', async () => {
  await ada.evaluate(() => view.dispatch(view.state.tr.setNodeMarkup(0, view.state.schema.nodes.code_block)))
  await ada.evaluate(() => suggest())
  await ada.evaluate(() => view.dispatch(view.state.tr.insert(2, view.state.schema.node('paragraph'))))
  await ada.locator('pre .suggested-border').waitFor()
  await ada.bringToFront()
  await ada.evaluate('placeCaret(1)')
  await ada.keyboard.type('ab\ncd')
  await expect.poll(() => ben.evaluate(() => view.state.doc.textContent)).toBe('ab\ncd')
})

test('a list of Word is pasted as a list, also with a style sheet', async () => {
  const item = `<p style='mso-list:l0 level1 lfo1'><span style='mso-list:Ignore'>1. </span>mso-list:</p>`
  const html = `<style>p, span { margin: 0 }</style><p>top</p>${item}`
  expect(await ada.evaluate((clipboard) => pasted(clipboard), html)).toBe(
    'doc(paragraph("top"), ordered_list(list_item(paragraph("mso-list:"))))',
  )
})

// Release test: opens many pages.
/** Two people in two real pages: keys, carets, undo, and texts with carriage returns. */
import type { EditorView } from '@codemirror/view'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { type PageHost, startPageHost } from '../../client/test/support/page-host.ts'

declare const openEditor: (url: string, id: string, name: string) => Promise<void>
declare const view: EditorView
declare const doc: {
  change(edit: (root: { notes: { insert(at: number, text: string): void } }) => void): void
  undo: { stopGrouping(): void }
}

let host: PageHost
let ann: Page
let ben: Page
let ids = 0

beforeAll(async () => {
  host = await startPageHost(new URL('page.ts', import.meta.url))
})

afterAll(() => host?.remove())

beforeEach(async () => {
  ids += 1
  const open = async (name: string): Promise<Page> => {
    const page = await host.browser.context.newPage()
    await page.goto(host.pages.url)
    await page.evaluate((args) => openEditor(...args), [host.server.url, `code-${ids}`, name] as const)
    return page
  }
  ann = await open('Ann')
  ben = await open('Ben')
})

const shows = (page: Page, text: string) => expect.poll(() => page.evaluate(() => view.state.doc.toString())).toBe(text)

async function type(page: Page, at: 'Home' | 'End', text: string): Promise<void> {
  await page.bringToFront()
  await page.locator('.cm-content').focus()
  await page.keyboard.press(`Control+${at}`)
  await page.keyboard.type(text)
}

test('two people type, each caret stays at its character, and undo takes back only own text', async () => {
  await type(ann, 'End', '')
  // One input: a pause between two keys would begin another undo step.
  await ann.keyboard.insertText('const a = 1')
  await shows(ben, 'const a = 1')
  await expect.poll(() => ben.locator('.cm-joinery-caret').textContent()).toBe('Ann')
  await type(ben, 'Home', '// b\n')
  await shows(ann, '// b\nconst a = 1')
  await ann.bringToFront()
  // On a fast machine, the next key would still join the first step.
  await ann.evaluate(() => doc.undo.stopGrouping())
  await ann.keyboard.type('2')
  await shows(ben, '// b\nconst a = 12')
  await ann.keyboard.press('Control+z')
  await shows(ben, '// b\nconst a = 1')
  await ann.keyboard.press('Control+z')
  await shows(ben, '// b\n')
  await ann.keyboard.press('Control+y')
  await ann.keyboard.press('Control+y')
  await shows(ben, '// b\nconst a = 12')
})

test('a text with carriage returns has the same positions on both sides', async () => {
  await ann.evaluate(() => doc.change(({ notes }) => notes.insert(0, 'one\r\ntwo')))
  await ben.waitForFunction(() => view.state.doc.length === 8)
  await type(ben, 'End', '!')
  await shows(ann, 'one\r\ntwo!')
})

test.each([0, 3, 5, 7])(
  'a word is composed at %i in a text with carriage returns, while another person types',
  async (at) => {
    const text = 'one\r\n\r\ntwo\r\n'
    await ann.evaluate((initial) => doc.change(({ notes }) => notes.insert(0, initial)), text)
    await shows(ben, text)
    await type(ann, 'Home', '')
    await ann.evaluate((anchor) => view.dispatch({ selection: { anchor } }), at)
    const session = await host.browser.context.newCDPSession(ann)
    const withWord = (word: string): string => text.slice(0, at) + word + text.slice(at)
    for (const word of ['n', 'ni']) {
      await session.send('Input.imeSetComposition', {
        text: word,
        selectionStart: word.length,
        selectionEnd: word.length,
      })
      await shows(ben, withWord(word))
    }
    await ben.evaluate((index) => doc.change(({ notes }) => notes.insert(index, 'B')), withWord('ni').indexOf('e'))
    await session.send('Input.insertText', { text: '你' })
    for (const page of [ann, ben]) await shows(page, withWord('你').replace('e', 'Be'))
  },
)

test('Undo of the browser’s menu takes back only own text', async () => {
  await type(ann, 'End', '')
  await ann.keyboard.insertText('one')
  await shows(ben, 'one')
  await type(ben, 'Home', 'XY')
  await shows(ann, 'XYone')
  await ann.bringToFront()
  const session = await host.browser.context.newCDPSession(ann)
  await session.send('Input.dispatchKeyEvent', { type: 'keyDown', commands: ['undo'] })
  await shows(ben, 'XY')
})

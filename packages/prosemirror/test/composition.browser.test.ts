// Release test: needs Firefox.
/** A composition, ended in every way, while another person edits the same paragraph. */
import { defineSchema, type RichText, richText } from '@joinery/core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { type ComposingPage, composingInChromium, composingInFirefox } from '../../../scripts/browser/input-method.ts'
import { createClient } from '../../client/src/index.ts'
import { openSocket } from '../../client/src/node.ts'
import { type PageHost, startPageHost } from '../../client/test/support/page-host.ts'

const schema = defineSchema({ body: richText() })
const SHOWN = `view.state.doc.textBetween(0, view.state.doc.content.size, '\\n')`
const DRAWN = `[...view.dom.children].map((block) => block.textContent).join('\\n')`

/** Edits of "one 하two", and the result with `_` for the composed text. */
const EDITS: [name: string, edit: (body: RichText) => void, result: string][] = [
  ['types on both sides', (body) => [body.insert(8, 'Y'), body.insert(0, 'X')], 'Xone _twoY'],
  ['types directly before it', (body) => body.insert(4, 'X'), 'one X_two'],
  ['deletes the text before it', (body) => body.delete(0, 4), '_two'],
  ['splits the paragraph', (body) => body.insert(2, '\n'), 'on\ne _two'],
]

/** Ways to end the composition "한", and the text that they leave. */
const ENDINGS: [name: string, end: (page: ComposingPage) => Promise<unknown>, text: string][] = [
  ['committed', (page) => page.commit('한'), '한'],
  ['converted', (page) => page.commit('韓國'), '韓國'],
  ['cancelled', (page) => page.commit(''), ''],
  ['ended by a loss of focus', (page) => page.run('view.dom.blur()'), '한'],
  [
    'followed by another',
    async (page) => {
      await page.commit('하')
      await page.compose('나')
      await page.commit('나')
    },
    '하나',
  ],
]

let host: PageHost
let documents = 0

beforeAll(async () => {
  host = await startPageHost(new URL('page.ts', import.meta.url))
})
afterAll(() => host?.remove())

/** Opens "one two" in the page, with the caret before "two". Returns the other person's document. */
async function openWithOther(page: ComposingPage) {
  documents += 1
  const [{ url }, id] = [host.server, `composed-${documents}`]
  const client = createClient({ url, tenant: 'acme', nodeId: 'Ben', openSocket })
  onTestFinished(() => client.close())
  const other = client.open(id, schema)
  await other.loaded
  other.change(({ body }) => body.insert(0, 'one two\nnext'))
  await other.saved()
  await page.goto(host.pages.url)
  await page.run(`openEditor('${url}', '${id}', 'Ada', '#a33')`)
  await expect.poll(() => page.run(SHOWN)).toBe('one two\nnext')
  await page.run('placeCaret(5)')
  return other
}

describe.each(['Chromium', 'Firefox'])('in %s', (browser) => {
  let page: ComposingPage
  beforeAll(async () => {
    page = await (browser === 'Firefox' ? composingInFirefox() : composingInChromium(host.browser.context))
  })
  afterAll(() => page?.close())

  describe.each(EDITS)('while another person %s', (_, edit, result) => {
    test.each(ENDINGS)('a composition is %s', async (_, end, composed) => {
      const other = await openWithOther(page)
      const stored = () => other.root.body.toString()
      await page.compose('하')
      await expect.poll(stored).toBe('one 하two\nnext')
      other.change(({ body }) => edit(body))
      await expect.poll(() => page.run('doc.root.body.toString()')).toBe(stored())
      await page.compose('한')
      await expect.poll(() => page.run(`view.composing && ${SHOWN}`)).toContain('한')
      await end(page)
      const wanted = `${result.replace('_', composed)}\nnext`
      const everywhere = async () => [stored(), await page.run(SHOWN), await page.run(DRAWN)]
      await expect.poll(everywhere).toEqual([wanted, wanted, wanted])
    })
  })

  /** Leaves "한" composed, and held back by an edit in its paragraph. */
  async function composeBesideOther() {
    const other = await openWithOther(page)
    await page.compose('하')
    await expect.poll(() => other.root.body.toString()).toBe('one 하two\nnext')
    other.change(({ body }) => body.insert(0, 'X'))
    await expect.poll(() => page.run('doc.root.body.toString()')).toBe('Xone 하two\nnext')
    await page.compose('한')
    await expect.poll(() => page.run(SHOWN)).toBe('one 한two\nnext')
    return other
  }

  test('a composition is stored when the user leaves the page', async () => {
    const other = await composeBesideOther()
    await page.goto(host.pages.url)
    await expect.poll(() => other.root.body.toString()).toBe('Xone 한two\nnext')
  })

  test('an editor that becomes read-only during a composition goes on showing edits', async () => {
    const other = await composeBesideOther()
    await page.run('view.setProps({ editable: () => false })')
    await expect.poll(() => other.root.body.toString()).toBe('Xone 한two\nnext')
    for (const [editable, letter] of [
      [false, 'Y'],
      [true, 'Z'],
    ] as const) {
      await page.run(`view.setProps({ editable: () => ${editable} })`)
      other.change(({ body }) => body.insert(0, letter))
      await expect.poll(() => page.run(DRAWN)).toBe(other.root.body.toString())
    }
  })
})

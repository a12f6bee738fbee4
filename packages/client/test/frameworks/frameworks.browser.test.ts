// Release test: opens many pages.
/** One suite for the Vue and Svelte bindings. Each page is rendered in Node, hydrated and synced with a real server. */
import { randomUUID } from 'node:crypto'
import type { Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { type PageHost, startPageHost } from '../support/page-host.ts'
import { frameworks, renderOnServer } from './compile.ts'

declare const fixture: typeof import('./fixture.ts').fixture
declare const view: {
  id: string
  index: number
  key: number
  isHidden: boolean
  me: { name: string }
  where: { label: string } | string
}
declare function hydrate(): void

let page: Page

const eventually = <T>(read: () => Promise<T>) => expect.poll(read)
const shows = (id: string, text: string) => eventually(() => page.textContent(`#${id}`)).toBe(text)
const fieldIs = (text: string) => eventually(() => page.inputValue('input')).toBe(text)
const show = (changes: Partial<typeof view>) => page.evaluate((next) => void Object.assign(view, next), changes)
const peerSees = (id: string, states: readonly object[]) =>
  eventually(() =>
    page.evaluate(async (of) => [...(await fixture.peer(of)).presence.others.values()].map(({ state }) => state), id),
  ).toEqual(states)
const prepend = (text: string) =>
  page.evaluate(
    async (typed) => void (await fixture.peer('a')).change((root) => root.cards.get(0)?.name.insert(0, typed)),
    text,
  )

async function compose() {
  const input = await page.context().newCDPSession(page)
  await page.press('input', 'End')
  await input.send('Input.imeSetComposition', { text: 'に', selectionStart: 1, selectionEnd: 1 })
  return input
}

describe.each([
  ['Vue', 'vue-page.ts', 'vue-page.ts'],
  ['Svelte', 'svelte-page.ts', 'svelte-server.ts'],
])('%s', (_, script, serverScript) => {
  let host: PageHost
  let html: string
  let problems: string[]

  beforeAll(async () => {
    html = await renderOnServer(new URL(serverScript, import.meta.url))
    host = await startPageHost(new URL(script, import.meta.url), { plugins: [frameworks('client')] })
  })

  afterAll(() => host?.remove())

  beforeEach(async () => {
    problems = []
    page = await host.browser.context.newPage()
    page.on('pageerror', (error) => problems.push(error.message))
    page.on('console', (message) => {
      if (/error|warning/.test(message.type()) && !message.text().includes('404')) problems.push(message.text())
    })
    await page.goto(`${host.pages.url}#${host.server.url},${randomUUID()}`)
    await page.evaluate(async (rendered) => {
      for (const id of ['a', 'b']) {
        const doc = await fixture.peer(id)
        doc.change(({ label, cards }) => {
          label.set(id)
          for (const index of [0, 1]) cards.create().name.insert(0, `${id}${index}`)
        })
        await doc.saved()
      }
      document.body.innerHTML = `<main>${rendered}</main>`
      hydrate()
    }, html)
    await shows('name', 'a0')
  })

  afterEach(async () => {
    await page.close()
    expect(problems).toEqual([])
  })

  test('a server renders a placeholder, which becomes live after hydration', async () => {
    expect(html).toContain('false offline false')
    await shows('status', 'true live true')
  })

  test('a selector runs for its own data and state, but not for other fields', async () => {
    await prepend('x')
    await shows('name', 'xa0')
    await show({ index: 1 })
    await shows('name', 'a1')
    await shows('found', 'a')
    const before = await page.evaluate(() => fixture.selections)
    await page.evaluate(() => void fixture.handle('a').doc.change((root) => root.label.set('other')))
    await shows('found', '')
    expect(await page.evaluate(() => fixture.selections)).toBe(before)
  })

  test('typing keeps its caret during a remote edit, and undo reverts only the typing', async () => {
    await page.press('input', 'Home')
    await page.press('input', 'ArrowRight')
    await prepend('xx')
    await fieldIs('xxa0')
    expect(await page.isDisabled('button')).toBe(true)
    await page.keyboard.type('!')
    await shows('name', 'xxa!0')
    await page.click('button')
    await fieldIs('xxa0')
    expect(await page.isDisabled('button')).toBe(true)
  })

  test('a field that is moved keeps the focus and the caret, unless the user has left it', async () => {
    const move = () => page.$eval('form', (form) => void form.parentNode?.insertBefore(form, form.nextSibling))
    await page.press('input', 'Home')
    await page.press('input', 'ArrowRight')
    await move()
    await move()
    await page.keyboard.type('!')
    await shows('name', 'a!0')
    await page.locator('input').blur()
    await move()
    expect(await page.evaluate(() => document.activeElement?.tagName)).toBe('BODY')
  })

  test('undo keys in an unbound field leave the document alone', async () => {
    await page.press('input', 'End')
    await page.keyboard.type('!')
    await page.evaluate(() => document.body.appendChild(document.createElement('textarea')).focus())
    for (const key of ['q', 'Control+z', 'Control+z']) await page.keyboard.press(key)
    expect(await page.inputValue('input')).toBe('a0!')
    await page.press('input', 'Control+z')
    await fieldIs('a0')
  })

  test('a form reset keeps the text and the caret', async () => {
    await page.press('input', 'Home')
    await page.press('input', 'ArrowRight')
    await page.evaluate(() => document.forms[0]?.reset())
    await fieldIs('a0')
    await page.keyboard.type('!')
    await shows('name', 'a!0')
  })

  test('a form reset commits a composition', async () => {
    await compose()
    await page.evaluate(() => document.forms[0]?.reset())
    await fieldIs('a0に')
    await page.keyboard.type('!')
    await shows('name', 'a0に!')
  })

  test('a value that a script assigns is written only with an input event', async () => {
    await page.press('input', 'End')
    await page.$eval('input', (input) => input.addEventListener('keypress', () => Object.assign(input, { value: '' })))
    await page.keyboard.type('!')
    await shows('name', 'a0!')
    await page.$eval('input', (input) => Object.assign(input, { value: 'set' }).dispatchEvent(new Event('input')))
    await shows('name', 'set')
  })

  test('rows selected as plain data follow their fields', async () => {
    await prepend('x')
    await shows('cards', 'xa0a1')
  })

  test('an invalid query is a refusal until it is corrected', async () => {
    await show({ where: '"' })
    await shows('refusal', 'true')
    await show({ where: 'label:b' })
    await shows('found', 'b')
    await shows('refusal', 'false')
  })

  test('a composition survives a remote edit', async () => {
    const input = await compose()
    await prepend('x')
    await shows('name', 'xa0')
    await input.send('Input.insertText', { text: '日' })
    await shows('name', 'xa0日')
  })

  test.each([{ id: 'b' }, { index: 1 }, { key: 0 }, { isHidden: true }])('%j commits a composition', async (change) => {
    await compose()
    await show(change)
    await eventually(() => page.evaluate(async () => (await fixture.peer('a')).root.cards.toJSON())).toEqual([
      { name: 'a0に' },
      { name: 'a1' },
    ])
  })

  test('a composition does not restore a record that was deleted meanwhile', async () => {
    await compose()
    await page.evaluate(async () => void (await fixture.peer('a')).change((root) => root.cards.delete(0)))
    await fieldIs('a1')
    expect(await page.evaluate(() => fixture.handle('a').doc.root.cards.toJSON())).toEqual([{ name: 'a1' }])
  })

  test('a hidden component withdraws its presence', async () => {
    for (const isHidden of [false, true, false]) {
      await show({ isHidden })
      await peerSees('a', isHidden ? [] : [{ name: 'Ann' }])
    }
  })

  test('a field ignores typing while its text does not exist', async () => {
    await show({ index: 2 })
    await page.press('input', 'x')
    expect(await page.inputValue('input')).toBe('')
    await page.evaluate(
      async () => void (await fixture.peer('a')).change((root) => root.cards.create().name.insert(0, 'a2')),
    )
    await fieldIs('a2')
  })

  test('everything follows a new id, and unused documents are closed', async () => {
    await peerSees('a', [{ name: 'Ann' }])
    const first = await page.evaluateHandle(() => fixture.handle('a'))
    await show({ id: 'b' })
    await fieldIs('b0')
    await page.fill('input', 'edited')
    await shows('name', 'edited')
    await page.click('button')
    await shows('name', 'b0')
    await peerSees('a', [])
    await peerSees('b', [{ name: 'Ann' }])
    const second = await page.evaluateHandle(() => fixture.handle('b'))
    await eventually(() => first.evaluate(({ isClosed }) => isClosed)).toBe(true)
    await show({ key: 0 })
    await eventually(() => second.evaluate(({ isClosed }) => isClosed)).toBe(true)
  })

  test('presence follows nested state, and survives replacing the component', async () => {
    await page.evaluate(async () => {
      view.me.name = 'Anna'
      const { presence } = await fixture.peer('a')
      presence.set({ name: 'Bo' })
    })
    await shows('others', 'Bo')
    await peerSees('a', [{ name: 'Anna' }])
    await show({ key: 2 })
    expect(await page.evaluate(() => fixture.handle('a').doc.presence.state)).toEqual({ name: 'Anna' })
  })

  test('a list follows a query that is changed in place', async () => {
    for (const label of ['a', 'b', 'a']) {
      await page.evaluate((next) => void Object.assign(view.where, { label: next }), label)
      await shows('found', label)
    }
  })
})

// Integration test: loads jsdom and React.
// @vitest-environment jsdom
/** The exported React editor, which no example application uses. */
import { createElement as h, type ReactElement, StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { SuggestButton, SuggestionList } from '../src/react/suggestions.tsx'
import { RichTextEditor, RichTextToolbar, useRichText } from '../src/react.ts'
import { suggestionsPlugin } from '../src/suggestions.ts'
import { makeDoc } from './editor.ts'

type Root = ReturnType<typeof makeDoc>['root']
const select = ({ body }: Root) => body

// jsdom has no layout, which the editor needs to scroll to the caret.
Object.assign(Range.prototype, { getClientRects: () => [], getBoundingClientRect: () => new DOMRect() })

function open() {
  const doc = makeDoc('a')
  doc.change(({ body }) => body.insert(0, 'Soup'))
  const presence = { set() {}, others: new Map(), subscribe: () => () => {} }
  return Object.assign(doc, { undo: doc.undoManager() as never, presence })
}

function render(element: ReactElement): void {
  const root = createRoot(document.body.appendChild(document.createElement('div')))
  root.render(h(StrictMode, null, element))
  onTestFinished(() => root.unmount())
}

const shows = (selector: string, text: string) =>
  expect.poll(() => document.querySelector(selector)?.textContent).toBe(text)

async function click(text: string): Promise<void> {
  const find = () =>
    [...document.querySelectorAll('button')].find((each) => each.textContent === text && !each.disabled)
  const button = await vi.waitUntil(find, patienceMs)
  button.click()
}

test('RichTextEditor shows changes, stores formatting and undoes it', async () => {
  const doc = open()
  render(h(RichTextEditor<Root>, { doc, select }))
  await shows('.ProseMirror p', 'Soup')
  await click('H1')
  expect(doc.root.body.toJSON().content).toMatchObject([{ type: 'heading' }])
  await shows('[aria-pressed=true]', 'H1')
  document.querySelector('.ProseMirror')?.dispatchEvent(new KeyboardEvent('keydown', { key: 'z', ctrlKey: true }))
  doc.change(({ body }) => body.insert(4, '!'))
  await shows('.ProseMirror p', 'Soup!')
})

test('a layout from useRichText suggests, shows and accepts', async () => {
  const [doc, onShow] = [open(), vi.fn()]
  const plugins = [suggestionsPlugin(doc, { by: 'Ada' })]
  // biome-ignore lint/correctness/noComponentHookFactories: the test defines it once
  function Reviewed(): ReactElement {
    const editor = useRichText(doc, select, { plugins })
    const toolbar = h(RichTextToolbar, { editor }, h(SuggestButton, { editor }))
    return h(
      'main',
      null,
      toolbar,
      h('div', { ref: editor.ref }),
      h(SuggestionList<Root>, { editor, doc, select, onShow }),
    )
  }
  render(h(Reviewed))
  await shows('.ProseMirror p', 'Soup')
  for (const text of ['Suggest', 'H2', 'Show']) await click(text)
  expect(onShow).toHaveBeenCalledWith(expect.any(String))
  await shows('.ProseMirror p', 'Soup')
  await click('Accept')
  await shows('.ProseMirror h2', 'Soup')
})

// Release test: loads jsdom and TipTap.
// @vitest-environment jsdom
/** Text behind a selection across blocks keeps its identity, even if the editor has to pull it out of its block. */
import { suggestions } from '@joinery/core/suggestions'
import type { Editor } from '@tiptap/core'
import { describe, expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { type BoundEditor, behind, exchange, node, p, pair } from './editors.ts'

const item = (...content: Parameters<typeof p>) => node('bulletList', node('listItem', ...content))
const shapes = {
  paragraph: p,
  quote: (text: string) => node('blockquote', p(text), p('more')),
  item: (text: string) => item(p(text)),
  'item with a sublist': (text: string) => item(p(text), item(p('child'))),
}
const edits: Record<string, (editor: Editor) => unknown> = {
  deleting: (editor) => editor.commands.deleteSelection(),
  typing: ({ view }) => view.dispatch(view.state.tr.insertText('x')),
  pasting: ({ view }) => view.pasteHTML('<p>x</p><ul><li>y</li></ul>', new Event('paste') as ClipboardEvent),
  Enter: (editor) => editor.commands.enter(),
}

const select = (editor: Editor, after: string, upTo: string) =>
  editor.commands.setTextSelection({ from: behind(editor, after), to: behind(editor, upTo) })

function suggestPrice(editor: Editor): void {
  toggleSuggesting(editor.state, editor.view.dispatch)
  select(editor, 'pay ', '100')
  editor.view.dispatch(editor.state.tr.insertText('257'))
  toggleSuggesting(editor.state, editor.view.dispatch)
}

const suggested = ({ shared }: BoundEditor) =>
  suggestions(shared.root.body).all.map(({ parts }) => parts.map(({ text }) => text))

const cases = Object.entries(shapes).flatMap(([from, first]) =>
  Object.entries(shapes).map(([to, last]) => ({
    from,
    to,
    content: [first('Title'), last('old pay 100 euros'), p('end')],
  })),
)

describe.each(cases)('from $from to $to', ({ content }) => {
  test.each(Object.entries(edits))('%s keeps suggestions and concurrent typing in place', async (_, edit) => {
    const [ada, ben] = await pair(content)
    suggestPrice(ben)
    await exchange(ada, ben)
    ben.view.dispatch(ben.state.tr.insertText(' me', behind(ben, 'pay')))
    select(ada, 'Tit', 'old')
    edit(ada)
    await exchange(ada, ben)
    const { body } = ada.shared.root
    expect(`${body}`).toContain(' pay me 100 euros\n')
    expect(suggested(ada)).toEqual([['100', '257']])
    expect(ben.getJSON()).toEqual(ada.getJSON())
  })
})

test('joining a block that was moved keeps its suggestions', async () => {
  const [ada, ben] = await pair([p('old pay 100 euros'), p('one'), p('Title'), p('end')])
  suggestPrice(ben)
  await exchange(ada, ben)
  const moved = ada.state.doc.child(0)
  ada.view.dispatch(ada.state.tr.insert(behind(ada, 'Title') + 1, moved).delete(0, moved.nodeSize))
  await exchange(ada, ben)
  select(ada, 'Tit', 'old')
  ada.commands.deleteSelection()
  await exchange(ada, ben)
  expect(`${ben.shared.root.body}`).toBe('one\nTit pay 100 euros\nend')
  expect(suggested(ben)).toEqual([['100', '257']])
})

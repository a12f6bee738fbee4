// @vitest-environment jsdom

import type { Editor } from '@tiptap/core'
import { TableKit } from '@tiptap/extension-table'
import { describe, expect, test } from 'vitest'
import { behind, exchange, p, pair, table, type } from './editors.ts'

const content = (cell: string) => [table(['key', cell]), p('end')]
const cellOf = ({ state }: Editor): string => state.doc.child(0).child(0).child(1).textContent

describe.each<[string, (editor: Editor, old: string, next: string) => void]>([
  [
    'a pasted cell',
    (editor, old, next) => {
      editor.commands.setTextSelection(behind(editor, old))
      editor.view.pasteHTML(`<table><tr><td>${next}</table>`, new Event('paste') as ClipboardEvent)
    },
  ],
  [
    'selected text',
    (editor, old, next) => {
      const to = behind(editor, old)
      editor.view.dispatch(editor.state.tr.insertText(next, to - old.length, to))
    },
  ],
  ['setContent', (editor, _, next) => editor.commands.setContent({ type: 'doc', content: content(next) } as never)],
])('%s', (_, replace) => {
  test.each([
    ['100', '300', '150', '300 150'],
    ['1.00', '3.00', '1.50', '3.00 1.50'],
    ['open', 'done', 'opened', 'done opened'],
    ['100 EUR', '300 EUR', '150 EUR', '300 150 EUR'],
    ['teh', 'the', 'the', 'the'],
    ['teh cake', 'the cake', 'the cake', 'the cake'],
  ])('%s replaced with %s and %s has each new word once', async (old, one, other, merged) => {
    const [a, b] = await pair(content(old), { extensions: [TableKit] })
    replace(a, old, one)
    replace(b, old, other)
    await exchange(a, b)
    expect([a, b].map(cellOf)).toEqual([merged, merged])
  })
})

test.each([
  ['ann@old.example', 'bob@old.example', 'ann@new.example'],
  ['north-west', 'south-west', 'north-east'],
])('%s, selected and replaced with %s and %s, is not mixed at its punctuation', async (old, one, other) => {
  const [a, b] = await pair([p(old)])
  a.view.dispatch(a.state.tr.insertText(one, 1, 1 + old.length))
  b.view.dispatch(b.state.tr.insertText(other, 1, 1 + old.length))
  await exchange(a, b)
  expect([a.getText(), b.getText()]).toEqual([`${one} ${other}`, `${one} ${other}`])
})

test('a paragraph that is pasted into a word does not write its letters again', async () => {
  const [a, b] = await pair([p('abcd')])
  a.commands.setTextSelection(behind(a, 'abc'))
  a.view.pasteHTML('<p data-pm-slice="1 1 []">X</p>', new Event('paste') as ClipboardEvent)
  type(b, 'Y', 'a')
  await exchange(a, b)
  expect(a.getText()).toBe('aYbcXd')
})

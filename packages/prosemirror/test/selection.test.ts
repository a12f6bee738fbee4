import { expect, test } from 'vitest'
import { editorPosition, selectedText } from '../src/index.ts'
import { Editor, makeDoc, setContent } from './editor.ts'

const paragraph = (text: string) => ({ type: 'paragraph', content: [{ type: 'text', text }] })

test('selections have the positions of `toString()` after blocks were moved', async () => {
  const doc = makeDoc('ann')
  setContent(doc, ['alpha', 'beta'].map(paragraph))
  setContent(doc, ['beta', 'alpha'].map(paragraph))
  const editor = await new Editor(doc).ready()
  expect(selectedText(editor.select(3, 9).view)).toEqual({ from: 2, to: 7 })
  expect([2, 7].map((position) => editorPosition(editor.view, position))).toEqual([3, 9])
})

// @vitest-environment jsdom
/** The option `undo` replaces the document's undo in commands, keys and the browser's menu. */
import { limitUndo } from '@joinery/core/undo'
import { Editor } from '@tiptap/core'
import StarterKit from '@tiptap/starter-kit'
import { expect, onTestFinished, test } from 'vitest'
import { settled, type } from '../../prosemirror/test/tiptap/editors.ts'
import { Collaboration } from '../src/index.ts'
import { openDocument } from './editors.ts'

test.each<[string, () => Event]>([
  ['Ctrl+Z', () => new KeyboardEvent('keydown', { key: 'z', ctrlKey: true })],
  ['the menu', () => new InputEvent('beforeinput', { inputType: 'historyUndo' })],
])('%s leaves other fields alone', async (_, event) => {
  const { doc, document } = openDocument('ada')
  const undo = limitUndo({ root: doc.root, undo: doc.undoManager() }, 'body')
  const editor = new Editor({
    extensions: [Collaboration.configure({ document, undo }), StarterKit],
    editorProps: { handleScrollToSelection: () => true },
  })
  onTestFinished(() => editor.destroy())
  await settled()
  type(editor, 'Sail')
  document.change(({ comments }) => void comments.create({ text: 'When?' }))
  editor.view.dom.dispatchEvent(event())
  await settled()
  expect([editor.getText(), doc.root.comments.size, editor.can().undo()]).toEqual(['', 1, false])
})

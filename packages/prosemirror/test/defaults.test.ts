// @vitest-environment jsdom
import { Doc, defineSchema, lww, richText } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { EditorState } from 'prosemirror-state'
import { EditorView } from 'prosemirror-view'
import { expect, onTestFinished, test } from 'vitest'
import { editable } from '../../client/test/support/editable.ts'
import { richTextPlugin, undoCommand } from '../src/index.ts'
import { nodes } from './editor.ts'

async function open() {
  const schema = defineSchema({ body: richText(), status: lww<string>() })
  const doc = new Doc({ schema, actor: newActor('ann'), incarnation: 'a' })
  doc.change(({ body }) => body.insert(0, 'Hello'))
  const live = editable(doc)
  const state = EditorState.create({ schema: nodes, plugins: [richTextPlugin(live, ({ body }) => body)] })
  const view = new EditorView(document.createElement('div'), { state })
  onTestFinished(() => view.destroy())
  await expect.poll(() => view.state.doc.textContent).toBe('Hello')
  return { doc, view, access: live.access }
}

test('the editor is editable only while the user may write', async () => {
  const { view, access } = await open()
  for (const isWriter of [false, true]) {
    Object.assign(access, { isWriter }).changed()
    expect(view.editable).toBe(isWriter)
  }
})

test("the undo command reverts only the editor's own field", async () => {
  const { doc, view } = await open()
  view.dispatch(view.state.tr.insertText('!', 6))
  doc.change(({ status }) => status.set('done'))
  undoCommand()(view.state, view.dispatch)
  expect([view.state.doc.textContent, doc.root.status.value]).toEqual(['Hello', 'done'])
})

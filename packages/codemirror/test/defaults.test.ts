// @vitest-environment jsdom
import { EditorView, runScopeHandlers } from '@codemirror/view'
import { Doc, defineSchema, lww, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, onTestFinished, test } from 'vitest'
import { editable } from '../../client/test/support/editable.ts'
import { sharedText, undoKeys } from '../src/index.ts'

const schema = defineSchema({ notes: text(), status: lww<string>() })
const first = new Doc({ schema, actor: newActor('cy'), incarnation: 'a' })
first.change(({ notes }) => notes.set('Pay 100 euros'))

async function open(name: string) {
  const doc = Doc.load(first.snapshot(), { schema, actor: newActor(name) })
  const live = editable(doc)
  const extensions = [sharedText(live, ({ notes }) => notes), undoKeys(), EditorView.scrollHandler.of(() => true)]
  const view = new EditorView({ extensions })
  onTestFinished(() => view.destroy())
  await expect.poll(() => `${view.state.doc}`).toBe('Pay 100 euros')
  return { doc, view, access: live.access }
}

test('two numbers that are typed over one stay apart', async () => {
  const [ann, ben] = [await open('ann'), await open('ben')]
  ann.view.dispatch({ changes: { from: 4, to: 7, insert: '3' } })
  ann.view.dispatch({ changes: { from: 5, insert: '00' } })
  ben.view.dispatch({ changes: { from: 4, to: 7, insert: '150' } })
  ann.doc.apply(ben.doc.snapshot())
  await expect.poll(() => `${ann.view.state.doc}`).toMatch(/^Pay (300 150|150 300) euros$/)
})

test('a number that two people type over one shows once, and can be deleted', async () => {
  const [ann, ben] = [await open('ann'), await open('ben')]
  for (const { view } of [ann, ben]) view.dispatch({ changes: { from: 4, to: 7, insert: '300' } })
  ben.view.dispatch({ changes: { from: 13, insert: '!' } })
  ann.doc.apply(ben.doc.snapshot())
  await expect.poll(() => `${ann.view.state.doc}`).toBe('Pay 300 euros!')
  ann.view.dispatch({ changes: { from: 4, to: 8 } })
  expect([`${ann.view.state.doc}`, `${ann.doc.root.notes}`]).toEqual(['Pay euros!', 'Pay euros!'])
})

test('the undo key reverts only its own field', async () => {
  const { doc, view } = await open('ann')
  view.dispatch({ changes: { from: 0, to: 4 } })
  doc.change(({ status }) => status.set('done'))
  runScopeHandlers(view, new KeyboardEvent('keydown', { key: 'z', ctrlKey: true }), 'editor')
  expect(doc.toJSON()).toEqual({ notes: 'Pay 100 euros', status: 'done' })
})

test('a reader sees the text, and cannot change it', async () => {
  const { view, access } = await open('ann')
  for (const isWriter of [false, true]) {
    Object.assign(access, { isWriter }).changed()
    await expect.poll(() => view.state.readOnly).toBe(!isWriter)
    view.dispatch({ changes: { from: 0, to: 4 } })
    expect(`${view.state.doc}`).toBe(isWriter ? '100 euros' : 'Pay 100 euros')
  }
})

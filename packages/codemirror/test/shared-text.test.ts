// @vitest-environment jsdom
import { EditorState, type Extension, StateEffect } from '@codemirror/state'
import { EditorView, runScopeHandlers } from '@codemirror/view'
import { actorId, Doc, defineSchema, HybridClock, replicaId, text } from '@joinery/core'
import { expect, onTestFinished, test, vi } from 'vitest'
import { sharedText, undoKeys } from '../src/index.ts'

function open(stored: string, initial: string, extension: Extension = []) {
  const actor = { id: actorId(replicaId('a'), new Uint8Array(12)), clock: new HybridClock(() => 1) }
  const doc = new Doc({ schema: defineSchema({ notes: text() }), actor, incarnation: 'test' })
  doc.change(({ notes }) => notes.insert(0, stored))
  const view = new EditorView({ doc: initial, extensions: [sharedText(doc, ({ notes }) => notes), extension] })
  onTestFinished(() => view.destroy())
  return { doc, view, both: () => [`${doc.root.notes}`, `${view.state.doc}`] }
}

test('a filter binds the user, and lets the changes of others pass', async () => {
  const { doc, view, both } = open(
    'title\nbody',
    '',
    EditorState.changeFilter.of(() => [0, 5]),
  )
  await expect.poll(both).toEqual(['title\nbody', 'title\nbody'])
  doc.change(({ notes }) => notes.delete(0, 2))
  view.dispatch({ changes: { from: 0, to: 1 } })
  expect(both()).toEqual(['tle\nbody', 'tle\nbody'])
})

test('the keys of undo and redo put the caret behind the change', () => {
  const { doc, view } = open(
    'hello world',
    'hello world',
    EditorView.scrollHandler.of(() => true),
  )
  view.dispatch({ effects: StateEffect.appendConfig.of(undoKeys(doc.undoManager())) })
  const press = (key: string): [string, number] => {
    view.dispatch({ selection: { anchor: 0 } })
    runScopeHandlers(view, new KeyboardEvent('keydown', { key, ctrlKey: true }), 'editor')
    return [`${view.state.doc}`, view.state.selection.main.head]
  }
  view.dispatch({ changes: { from: 3, to: 5 } })
  expect([press('z'), press('z'), press('y')]).toEqual([
    ['hello world', 5],
    ['hello world', 0],
    ['hel world', 3],
  ])
})

test('an edit before the editor shows the text deletes none of it', async () => {
  const { view, both } = open('stored', 'wait')
  view.dispatch({ changes: { from: 0, to: 4, insert: 'Hi ' } })
  await expect.poll(both).toEqual(['Hi stored', 'Hi stored'])
})

test('the caret stays out of a CRLF, and can pass it in both directions', async () => {
  const { doc, view } = open('a\r\nb', '')
  await expect.poll(() => view.state.doc.length).toBe(4)
  const moveTo = (anchor: number): number => {
    view.dispatch({ selection: { anchor } })
    return view.state.selection.main.head
  }
  const step = (isForward: boolean) => moveTo(view.moveByChar(view.state.selection.main, isForward).head)
  expect([moveTo(2), moveTo(2), step(true), step(false)]).toEqual([1, 1, 3, 1])
  view.dispatch(view.state.replaceSelection('X'))
  expect(`${doc.root.notes}`).toBe('aX\r\nb')
})

test('an edit that cannot be stored is reported, and later ones are stored', async () => {
  const onError = vi.fn()
  const { view, both } = open('a', 'a', EditorView.exceptionSink.of(onError))
  view.dispatch({ changes: { from: 1, insert: '\ud83d' } })
  await expect.poll(both).toEqual(['a', 'a'])
  view.dispatch({ changes: { from: 1, insert: 'b' } })
  expect(both()).toEqual(['ab', 'ab'])
  expect(onError).toHaveBeenCalledOnce()
})

test('a drop moves what others have typed in the dragged text', () => {
  const { view, both } = open('oXne two', 'oXne two')
  view.dispatch({
    changes: [
      { from: 0, to: 4 },
      { from: 8, insert: 'one' },
    ],
    userEvent: 'move.drop',
  })
  expect(both()).toEqual([' twooXne', ' twooXne'])
})

test.each(['with', 'without'])('changes in the line of a composition show when it ends %s an event', async (way) => {
  const { doc, view, both } = open('abに\nc', '')
  await expect.poll(() => view.state.doc.length).toBe(5)
  view.dispatch({ selection: { anchor: 3 } })
  view.contentDOM.dispatchEvent(new Event('compositionstart'))
  doc.change(({ notes }) => notes.insert(5, 'd'))
  doc.change(({ notes }) => notes.insert(1, 'X'))
  view.dispatch({ changes: { from: 2, to: 3, insert: '日本' } })
  expect(both()).toEqual(['aXb日本\ncd', 'ab日本\ncd'])
  if (way === 'with') view.contentDOM.dispatchEvent(new Event('compositionend'))
  else vi.spyOn(view, 'compositionStarted', 'get').mockReturnValue(false)
  await expect.poll(both).toEqual(['aXb日本\ncd', 'aXb日本\ncd'])
})

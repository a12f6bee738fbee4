// @vitest-environment jsdom
/** Editors of the texts in records. */
import { EditorView } from '@codemirror/view'
import { Doc, defineSchema, type JsonValue, list, struct, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, onTestFinished, test, vi } from 'vitest'
import { cursors, sharedText } from '../src/index.ts'

function board() {
  const schema = defineSchema({ cards: list(struct({ body: text() })) })
  const doc = new Doc({ schema, actor: newActor('ann'), incarnation: 'test' })
  doc.change(({ cards }) => ['one', 'two'].map((body) => cards.create({ body })))
  const others = new Map<string, { state: JsonValue }>()
  const presence = { set: vi.fn(), setPart: vi.fn(), others, subscribe: () => () => {} }
  const edit = (index: number): EditorView => {
    const view = new EditorView({
      extensions: [
        sharedText(doc, ({ cards }) => cards.get(index)?.body),
        cursors(presence, { name: 'Ann', color: 'red' }),
      ],
    })
    onTestFinished(() => view.destroy())
    return view
  }
  return { doc, presence, edit }
}

test('an editor is empty and read-only while its record is deleted', async () => {
  const { doc, edit } = board()
  const [view, undo] = [edit(1), doc.undoManager()]
  const shown = () => [`${view.state.doc}`, view.state.readOnly]
  await expect.poll(shown).toEqual(['two', false])
  doc.change(({ cards }) => cards.delete(1))
  await expect.poll(shown).toEqual(['', true])
  view.dispatch({ changes: { from: 0, insert: 'lost' } })
  expect(shown()).toEqual(['', true])
  undo.undo()
  await expect.poll(shown).toEqual(['two', false])
  view.dispatch({ changes: { from: 3, insert: '!' } })
  expect(doc.toJSON().cards).toEqual([{ body: 'one' }, { body: 'two!' }])
})

test('a caret shows only in its own text, and its editor withdraws only its own part', async () => {
  const { presence, edit } = board()
  const sender = Object.defineProperty(edit(1), 'hasFocus', { value: true })
  sender.dispatch({ selection: { anchor: 0 } })
  const [owner, state] = presence.setPart.mock.lastCall ?? []
  presence.others.set('peer', { state })
  const views = [edit(0), edit(1)]
  await expect.poll(() => views.map(({ dom }) => dom.querySelectorAll('.cm-joinery-caret').length)).toEqual([0, 1])
  sender.destroy()
  expect(presence.setPart).toHaveBeenLastCalledWith(owner, undefined)
  expect(presence.set).not.toHaveBeenCalled()
})

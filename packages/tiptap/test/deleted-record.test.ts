// @vitest-environment jsdom
import { Doc, defineSchema, list, richText, struct } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, test, vi } from 'vitest'
import { settled } from '../../prosemirror/test/tiptap/editors.ts'
import { commentThreads, shownComments } from '../src/index.ts'
import { open } from './editors.ts'

const schema = defineSchema({ cards: list(struct({ body: richText(), comments: commentThreads() })) })

test('an editor is empty and read-only while its record does not exist', async () => {
  const doc = new Doc({ schema, actor: newActor('ann'), incarnation: 'test' })
  const undo = doc.undoManager({ groupMs: 0 })
  const presence = { set: vi.fn(), setPart: vi.fn(), others: new Map(), subscribe: () => () => {} }
  const editor = open('ann', {
    document: Object.assign(doc, { undo: undo as never, presence }),
    field: () => doc.root.cards.get(0)?.body,
    comments: () => doc.root.cards.get(0)?.comments,
  })
  const shown = () => [editor.getText(), editor.isEditable, shownComments(editor.state).length]
  await expect.poll(shown).toEqual(['', false, 0])

  doc.change(({ cards }) => cards.create({}))
  editor.commands.insertContent('Sail')
  editor.chain().selectAll().addComment('When?').run()
  await expect.poll(shown).toEqual(['Sail', true, 1])

  undo.stopGrouping()
  doc.change(({ cards }) => cards.delete(0))
  editor.commands.insertContent('lost')
  await settled()
  expect(shown()).toEqual(['', false, 0])
  expect([editor.can().undo(), editor.can().addComment(''), editor.can().acceptAllSuggestions()]).not.toContain(true)

  undo.undo()
  await expect.poll(shown).toEqual(['Sail', true, 1])
  editor.commands.insertContentAt(5, '!')
  expect(`${doc.root.cards.get(0)?.body}`).toBe('Sail!')

  editor.destroy()
  expect(presence.setPart).toHaveBeenLastCalledWith(expect.anything(), undefined)
  expect(presence.set).not.toHaveBeenCalled()
})

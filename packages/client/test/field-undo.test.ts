/** Undo that is limited to fields leaves the others alone, and shares the document's history. */

import { defineSchema, list, lww, richText, struct, text } from '@joinery/core'
import { withDefaults } from '@joinery/core/defaults'
import { limitUndo } from '@joinery/core/undo'
import { expect, it, onTestFinished } from 'vitest'
import { createClient } from '../src/index.ts'
import { discard } from './support/discard.ts'

const card = struct({ title: text(), body: richText() })
const fields = { notes: text(), status: lww<string>(), cards: list(card) }

async function open() {
  const openSocket = (): never => {
    throw new Error('offline')
  }
  const client = createClient({ url: 'http://localhost', tenant: 'home', nodeId: 'phone', openSocket })
  onTestFinished(() => discard(client))
  const doc = client.open('issue', withDefaults(defineSchema(fields), { status: 'open' }))
  await doc.ready
  return { doc, shown: () => [`${doc.root.notes}`, doc.root.status.value] }
}

it('skips later steps in other fields, which the document can still undo', async () => {
  const { doc, shown } = await open()
  const notes = limitUndo(doc, 'notes')
  doc.change((root) => root.notes.insert(0, 'Fails'))
  doc.change((root) => root.status.set('closed'))
  expect([notes.canUndo, notes.undo(), shown()]).toEqual([true, true, ['', 'closed']])
  expect([notes.canUndo, notes.undo(), shown()]).toEqual([false, false, ['', 'closed']])
  doc.undo.undo()
  expect([notes.canRedo, notes.redo(), shown()]).toEqual([true, true, ['Fails', 'open']])
  expect([notes.canRedo, notes.redo()]).toEqual([false, false])
  doc.undo.redo()
  expect(shown()).toEqual(['Fails', 'closed'])
})

it('divides a step that edited several fields', async () => {
  const { doc, shown } = await open()
  const status = limitUndo(doc, (root) => root.status)
  doc.change((root) => {
    root.notes.insert(0, 'Fixed')
    root.status.set('closed')
  })
  status.undo()
  expect(shown()).toEqual(['Fixed', 'open'])
  doc.undo.undo()
  expect([shown(), doc.undo.canUndo]).toEqual([['', 'open'], false])
})

it('follows a nested field through the deletion and restoration of its record', async () => {
  const { doc } = await open()
  const body = limitUndo(doc, (root) => root.cards.at(-1)?.body)
  const first = limitUndo(doc, (root) => root.cards.get(0))
  expect(body.canUndo).toBe(false)
  doc.change(({ cards }) => cards.push({ title: 'a' }, { title: 'b' }), { undo: false })
  doc.change(({ cards }) => cards.get(1)?.body.insert(0, 'Second'))
  doc.change(({ cards }) => cards.get(0)?.body.insert(0, 'First'))
  doc.change(({ cards }) => cards.get(1)?.title.insert(1, '!'))
  doc.change(({ cards }) => cards.delete(1))
  doc.undo.undo()
  const texts = () => doc.root.cards.map((each) => `${each.title}:${each.body}`)
  expect([body.undo(), body.canUndo, texts()]).toEqual([true, false, ['a:First', 'b!:']])
  expect([first.undo(), first.canUndo, texts()]).toEqual([true, false, ['a:', 'b!:']])
})

it('keeps the order of the history if undo fails', async () => {
  const { doc, shown } = await open(2)
  const fail = (): never => {
    throw new Error('read-only')
  }
  const notes = limitUndo({ root: doc.root, undo: { ...doc.undo, undo: fail } }, 'notes')
  doc.change((root) => root.notes.insert(0, 'Fails'))
  doc.change((root) => root.status.set('closed'))
  expect(notes.undo).toThrow('read-only')
  doc.undo.undo()
  expect(shown()).toEqual(['Fails', 'open'])
})

it('refuses what is not a field', async () => {
  const { doc } = await open(2)
  // @ts-expect-error not a field
  expect(() => limitUndo(doc, 'nots')).toThrow('the schema has no field "nots"')
  const copy = limitUndo(doc, (root) => root.cards.toJSON())
  doc.change((root) => root.notes.insert(0, 'Fails'))
  expect(copy.undo).toThrow(expect.objectContaining({ code: 'CORE_VALUE_INVALID' }))
})

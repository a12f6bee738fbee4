import { suggestions } from '@joinery/core/suggestions'
import { sinkListItem } from '@tiptap/pm/schema-list'
import { addRowAfter, addRowBefore, splitCell } from '@tiptap/pm/tables'
import type { Node } from 'prosemirror-model'
import { expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import type { Editor } from '../editor.ts'
import { behind, node, p, table } from '../tiptap/editors.ts'
import { at, change, type Edit, merge, merged, open, outline, schema, typing } from './edits.ts'

/** Accepts the only suggestion, which must give what its preview shows. */
async function accepted(a: Editor, b: Editor): Promise<Node> {
  await merged(a, b)
  const pending = suggestions(b.doc.root.body)
  const preview = schema.nodeFromJSON(pending.toJSON())
  expect(pending.all).toHaveLength(1)
  b.doc.change(({ body }) => suggestions(body).accept())
  const doc = await merged(a, b)
  expect([preview.toJSON(), pending.all]).toEqual([doc.toJSON(), []])
  return doc
}

test('an accepted tick keeps a later indent', async () => {
  const [a, b] = await open([node('taskList', node('taskItem', p('x')), node('taskItem', p('y')))])
  a.run(toggleSuggesting)
  change((tr) => tr.setNodeAttribute(behind(a, 'y') - 3, 'checked', true))(a)
  await merged(a, b)
  at('y', sinkListItem(b.state.doc.child(0).child(0).type))(b)
  const doc = await accepted(a, b)
  expect(`${doc}`).toBe('doc(taskList(taskItem(paragraph("x"), taskList(taskItem(paragraph("y"))))))')
  expect(doc.nodeAt(behind(a, 'y') - 3)?.attrs.checked).toBe(true)
})

const start = [table(['a', 'b', 'c'], ['d', 'e', 'f'])]

test.each<[string, Edit, string]>([
  ['typing beside it', typing('c', '!'), 'a,d:2x1|b|c! / e|f'],
  ['typing in it', typing('d', '!'), 'a,d!:2x1|b|c / e|f'],
  ['a row above it', at('b', addRowBefore), '|| / a,d:2x1|b|c / e|f'],
  ['a row through it', at('b', addRowAfter), 'a,d:3x1|b|c / | / e|f'],
])('a suggested merge leaves the table whole, and keeps %s', async (_, edit, expected) => {
  const [a, b] = await open(start)
  a.run(toggleSuggesting)
  merge('a', 'd')(a)
  expect(outline(await merged(a, b))).toBe('a|b|c / d|e|f')
  edit(b)
  const [before, steps] = [outline(b.state.doc), b.doc.undoManager()]
  expect(outline(await accepted(a, b))).toBe(expected)
  steps.undo()
  expect(outline(await merged(a, b))).toBe(before)
})

test('a suggested merge keeps the text in reading order, without empty paragraphs', async () => {
  const [a, b] = await open(start)
  a.run(toggleSuggesting)
  merge('a', 'e')(a)
  await merged(a, b)
  b.select(behind(b, 'a') - 1, behind(b, 'a')).type('')
  expect(outline(await accepted(a, b))).toBe('b,d,e:2x2|c / f')
})

test('a suggested split leaves the table whole', async () => {
  const [a, b] = await open(start)
  merge('a', 'd')(a)
  await merged(a, b)
  a.run(toggleSuggesting)
  at('a', splitCell)(a)
  expect(outline(await merged(a, b))).toBe('a,d:2x1|b|c / e|f')
  expect(outline(await accepted(a, b))).toBe('a,d|b|c / |e|f')
})

test('the deletion of a moved image can be suggested', async () => {
  const picture = { type: 'image', attrs: { src: 'x' } }
  const [a, b] = await open([p('a'), picture, p('b'), p('c'), p('d')])
  change((tr) => tr.delete(3, 4).insert(9, schema.nodeFromJSON(picture)))(a)
  a.run(toggleSuggesting)
  change((tr) => tr.delete(9, 10))(a)
  expect(outline(await merged(a, b))).toBe('a,b,c,x,d')
  expect(outline(await accepted(a, b))).toBe('a,b,c,d')
})

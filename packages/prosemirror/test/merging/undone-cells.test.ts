// Integration test: takes several seconds.
import { addColumnAfter, addColumnBefore, addRowAfter, addRowBefore } from '@tiptap/pm/tables'
import { describe, expect, test } from 'vitest'
import { setContent } from '../editor.ts'
import { p, table } from '../tiptap/editors.ts'
import { at, change, type Edit, fill, merged, open, outline, schema, stored, typing } from './edits.ts'

const start = [table(['a', 'b'], ['c', 'd']), p('e')]
const cell = schema.node('tableCell', null, schema.node('paragraph'))
const emptyTable = schema.node('table', null, schema.node('tableRow', null, [cell, cell]))

describe.each<[string, Edit, string]>([
  ['column', at('a', addColumnAfter), 'a|1|b / c|2|d,e'],
  ['first column', at('a', addColumnBefore), '1|a|b / 2|c|d,e'],
  ['row', at('a', addRowAfter), 'a|b / 1|2 / c|d,e'],
  ['first row', at('a', addRowBefore), '1|2 / a|b / c|d,e'],
  ['table', change((tr) => tr.insert(tr.doc.content.size, emptyTable)), 'a|b / c|d,e,1|2'],
])('undo of a new %s', (_, add, expected) => {
  test.each(['earlier', 'concurrently', 'after a redo'])('keeps cells that were typed in %s', async (when) => {
    const [a, b] = await open(start)
    const steps = a.doc.undoManager()
    add(a)
    if (when === 'after a redo') {
      steps.undo()
      expect(outline(await merged(a, b))).toBe('a|b / c|d,e')
      steps.redo()
    }
    await merged(a, b)
    fill('12')(b)
    if (when !== 'concurrently') await merged(a, b)
    steps.undo()
    expect([await merged(a, b), stored(a)].map(outline)).toEqual([expected, expected])
    if (when === 'earlier') steps.redo()
    await merged(a, b)
    typing('1', '!')(b)
    expect(outline(await merged(a, b))).toBe(expected.replace('1', '1!'))
  })
})

test('undo restores text that a table has replaced outside its cells', async () => {
  const [a, b] = await open([p('one'), p('two')])
  const steps = a.doc.undoManager()
  setContent(a.doc, [p('o'), table(['a', 'b'])])
  steps.undo()
  expect(outline(await merged(a, b))).toBe('one,two')
})

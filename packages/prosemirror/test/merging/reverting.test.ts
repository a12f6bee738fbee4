// Integration test: takes several seconds.
/** Undo and `set()` beside the edits of another person. */
import { addRowAfter, moveTableColumn, moveTableRow } from '@tiptap/pm/tables'
import { describe, expect, test } from 'vitest'
import { setContent } from '../editor.ts'
import { p, table } from '../tiptap/editors.ts'
import { at, change, type Edit, merge, merged, ORDERS, open, outline, schema, stored, typing } from './edits.ts'

const start = [table(['a', 'b', 'c'], ['d', 'e', 'f'], ['g', 'h', 'i']), p('z')]
const style = (attrs: object, to = 4): Edit => change((tr) => tr.addMark(1, to, schema.mark('style', attrs)))

describe.each(ORDERS)('replicas %s', (names) => {
  describe.each([
    ['column', moveTableColumn],
    ['row', moveTableRow],
  ])('set() moves a %s back', (_, move) => {
    test.each([...'adei'])('with text typed behind "%s"', async (word) => {
      const [a, b] = await open(start, names)
      at('a', move({ from: 0, to: 2 }))(a)
      typing('h', '?')(a)
      await merged(a, b)
      setContent(a.doc, start)
      typing(word, '!')(b)
      expect(outline(await merged(a, b))).toBe('a|b|c / d|e|f / g|h|i,z'.replace(word, `${word}!`))
    })
  })

  test('undo and redo of a merge that has grown over a new row', async () => {
    const [a, b] = await open(start, names)
    const steps = a.doc.undoManager()
    merge('a', 'd')(a)
    at('b', addRowAfter)(b)
    for (const [step, expected] of [
      ['undo', 'a|b|c / || / d|e|f / g|h|i,z!'],
      ['redo', 'a,d:3x1|b|c / | / e|f / g|h|i,z!!'],
    ] as const) {
      await merged(a, b)
      typing('z', '!')(b)
      await merged(a, b)
      steps[step]()
      expect([await merged(a, b), stored(a)].map(outline)).toEqual([expected, expected])
    }
  })

  test.each(['c', 'e'])('undo of two merges that overlap, one of them up to "%s"', async (corner) => {
    const editors = await open(start, `${names}c`)
    const undos = editors.slice(0, 2).map(({ doc }) => doc.undoManager())
    merge('a', 'b')(editors[0])
    merge('b', corner)(editors[1])
    await merged(...editors)
    editors.slice(2).forEach(typing('z', '!'))
    for (const steps of undos) {
      await merged(...editors)
      steps.undo()
    }
    expect(outline(await merged(...editors))).toBe('a|b|c / d|e|f / g|h|i,z!')
  })

  test.each([
    ['behind a paragraph', 3, 'x,1| / |2,,z'],
    ['in place of an empty paragraph', 5, 'x,,1| / |2,z'],
  ])('undo of a new table %s keeps the rows and columns with text of others', async (_, to, expected) => {
    const [a, b] = await open([p('x'), p(), p('z')], names)
    const steps = a.doc.undoManager()
    change((tr) => tr.replaceWith(3, to, schema.nodeFromJSON(table(['', ''], ['', '']))))(a)
    await merged(a, b)
    b.select(21).type('2')
    b.select(7).type('1')
    await merged(a, b)
    steps.undo()
    expect(outline(await merged(a, b))).toBe(expected)
  })

  test.each([3, 4])('undo of one attribute of a mark keeps a later one that ends at %i', async (to) => {
    const [a, b] = await open([p('one.')], names)
    const attrs = async () => (await merged(a, b)).nodeAt(1)?.marks[0]?.attrs
    const steps = a.doc.undoManager()
    style({ font: 'serif' })(a)
    await merged(a, b)
    for (const size of [7, 8, 9]) style({ font: 'serif', size }, to)(b)
    await merged(a, b)
    expect(a.doc.root.body.parts.formats.size).toBeLessThan(3)
    steps.undo()
    expect(await attrs()).toEqual({ font: null, size: 9 })
    steps.redo()
    expect(await attrs()).toEqual({ font: 'serif', size: 9 })
  })

  test('the only attribute of a mark is removed while another is set', async () => {
    const [a, b] = await open([p('one')], names)
    style({ font: 'serif' })(a)
    await merged(a, b)
    change((tr) => tr.removeMark(1, 4))(a)
    style({ font: 'serif', size: 9 })(b)
    expect((await merged(a, b)).nodeAt(1)?.marks[0]?.attrs).toEqual({ font: null, size: 9 })
  })
})

test('set() gives an irregular table as it is, whatever labels its cells had', async () => {
  const [a] = await open(start)
  at('a', addRowAfter)(a)
  setContent(a.doc, [table(['a', 'b', 'c'], ['f'], ['g', 'h', 'i'])])
  expect(outline(stored(a))).toBe('a|b|c / f / g|h|i')
})

/** Rows and columns that two people add at the same time. */
import type { RichNode } from '@joinery/core'
import { addColumnAfter, addColumnBefore, addRowAfter, addRowBefore } from '@tiptap/pm/tables'
import { type Node, Schema } from 'prosemirror-model'
import { schema as basic } from 'prosemirror-schema-basic'
import { type Command, TextSelection } from 'prosemirror-state'
import { expect, test } from 'vitest'
import { Editor, makeDoc, setContent } from './editor.ts'

const span = { colspan: { default: 1 }, rowspan: { default: 1 } }
const schema = new Schema({
  nodes: basic.spec.nodes.append({
    table: { content: 'table_row+', group: 'block', tableRole: 'table' },
    table_row: { content: 'table_cell+', tableRole: 'row' },
    table_cell: { content: 'block+', attrs: span, tableRole: 'cell' },
  }),
  marks: basic.spec.marks,
})

const cell = (text: string, attrs?: Readonly<Record<string, number>>): RichNode => ({
  type: 'table_cell',
  ...(attrs && { attrs }),
  content: [{ type: 'paragraph', content: text === '' ? [] : [{ type: 'text', text }] }],
})
const row = (...texts: string[]): RichNode => ({ type: 'table_row', content: texts.map((text) => cell(text)) })
const nodeOf = (json: RichNode): Node => schema.nodeFromJSON(json)

const shown = ({ state }: Editor): string[] =>
  (state.doc.firstChild as Node).children.map((each) => each.children.map((one) => one.textContent).join('|'))

/**
 * Two editors with a table of two rows, whose last cells are reached from the end of the document.
 * @param names of their replicas.
 */
async function open(names: readonly [string, string] = ['a', 'b']): Promise<[Editor, Editor]> {
  const [a, b] = names.map(makeDoc) as [ReturnType<typeof makeDoc>, ReturnType<typeof makeDoc>]
  setContent(a, [{ type: 'table', content: [row('a', 'b'), row('c', 'd')] }])
  b.apply(a.snapshot())
  return [await new Editor(a, schema).ready(), await new Editor(b, schema).ready()]
}

async function exchange(...[a, b]: readonly [Editor, Editor]): Promise<void> {
  const [fromA, fromB] = [a.doc.snapshot(), b.doc.snapshot()]
  a.doc.apply(fromB)
  b.doc.apply(fromA)
  await a.ready()
  await b.ready()
}

const addRow = ({ view, state }: Editor, ...texts: string[]): void =>
  view.dispatch(state.tr.insert((state.doc.firstChild as Node).nodeSize - 1, nodeOf(row(...texts))))

function addColumn({ view, state }: Editor, ...texts: string[]): void {
  const { tr } = state
  let end = 1
  for (const [i, { nodeSize }] of (state.doc.firstChild as Node).children.entries()) {
    end += nodeSize
    tr.insert(tr.mapping.map(end - 1), nodeOf(cell(texts[i] ?? '')))
  }
  view.dispatch(tr)
}

/** Types in the last cell. */
function type({ view, state }: Editor, text: string): void {
  const at = TextSelection.atEnd(state.doc)
  view.dispatch(state.tr.setSelection(at).insertText(text))
}

test('a row and a column that are added at the same time have an empty cell in common', async () => {
  const both = await open()
  addRow(both[1], 'x', 'y')
  addColumn(both[0], 'e', 'f')
  await exchange(...both)
  for (const editor of both) expect(shown(editor)).toEqual(['a|b|e', 'c|d|f', 'x|y|'])
  const fresh = await new Editor(both[0].doc, schema).ready()
  expect(shown(fresh)).toEqual(shown(both[0]))
})

test('what somebody writes in that cell is there for everybody', async () => {
  const both = await open()
  addRow(both[1], 'x', 'y')
  addColumn(both[0], 'e', 'f')
  await exchange(...both)
  type(both[0], 'z')
  await exchange(...both)
  for (const editor of both) expect(shown(editor)).toEqual(['a|b|e', 'c|d|f', 'x|y|z'])
  type(both[1], '!')
  await exchange(...both)
  for (const editor of both) expect(shown(editor)).toEqual(['a|b|e', 'c|d|f', 'x|y|z!'])
})

test('edits elsewhere in the table reach everybody while the cell is empty', async () => {
  const both = await open()
  addRow(both[1], 'x', 'y')
  addColumn(both[0], 'e', 'f')
  await exchange(...both)
  addRow(both[1], 'k', 'l', 'm')
  both[0].view.dispatch(both[0].state.tr.insertText('A', 4, 5))
  await exchange(...both)
  for (const editor of both) expect(shown(editor)).toEqual(['A|b|e', 'c|d|f', 'x|y|', 'k|l|m'])
  type(both[0], '!')
  addColumn(both[0], '1', '2', '3', '4')
  await exchange(...both)
  for (const editor of both) expect(shown(editor)).toEqual(['A|b|e|1', 'c|d|f|2', 'x|y||3', 'k|l|m!|4'])
})

test('cells that reach over several rows and columns count as often', async () => {
  const doc = makeDoc('a')
  const tall = { type: 'table_row', content: [cell('a', { rowspan: 2 }), cell('b', { colspan: 2 })] }
  setContent(doc, [{ type: 'table', content: [tall, row('c', 'd'), row('e')] }])
  expect(shown(await new Editor(doc, schema).ready())).toEqual(['a|b', 'c|d', 'e||'])
})

test.each([1e9, -1e9])('a cell over %i columns adds no cells to the other rows', async (colspan) => {
  const doc = makeDoc('a')
  setContent(doc, [{ type: 'table', content: [{ type: 'table_row', content: [cell('a', { colspan })] }, row('b')] }])
  expect(shown(await new Editor(doc, schema).ready())).toEqual(['a', 'b'])
})

/** Runs a command with the caret in the cell that has a text. */
function runIn(editor: Editor, text: string, command: Command): void {
  editor.state.doc.descendants((node, at) => {
    if (node.text === text) editor.select(at + 1)
  })
  editor.run(command)
}

/** Types in all empty cells. */
function fill(editor: Editor, text: string): void {
  const empty: number[] = []
  editor.state.doc.descendants((node, at) => {
    if (node.isTextblock && node.content.size === 0) empty.push(at + 1)
  })
  for (const [i, at] of empty.entries()) editor.select(at + i * text.length).type(text)
}

test.each([[['a', 'b']], [['b', 'a']]] as const)('buttons for rows and columns, replicas %j', async (names) => {
  const both = await open(names)
  runIn(both[0], 'a', addRowBefore)
  runIn(both[0], 'a', addRowAfter)
  runIn(both[0], 'c', addRowAfter)
  runIn(both[0], 'c', addRowAfter)
  fill(both[0], 'x')
  runIn(both[1], 'a', addColumnBefore)
  runIn(both[1], 'b', addColumnAfter)
  runIn(both[1], 'b', addColumnAfter)
  fill(both[1], 'y')
  await exchange(...both)
  const rows = ['|x|x||', 'y|a|b|y|y', '|x|x||', 'y|c|d|y|y', '|x|x||', '|x|x||']
  for (const editor of both) expect(shown(editor)).toEqual(rows)
  expect(shown(await new Editor(both[0].doc, schema).ready())).toEqual(rows)
})

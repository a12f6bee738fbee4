/** Editors with TipTap's schema and without a page, and edits of them by the text that they apply to. */
import type { RichNode } from '@joinery/core'
import { getSchema, Mark } from '@tiptap/core'
import { Image } from '@tiptap/extension-image'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import { TableKit } from '@tiptap/extension-table'
import { CellSelection, cellAround, mergeCells } from '@tiptap/pm/tables'
import StarterKit from '@tiptap/starter-kit'
import type { Node, ResolvedPos } from 'prosemirror-model'
import type { Command, Transaction } from 'prosemirror-state'
import { expect } from 'vitest'
import { suggestionsPlugin } from '../../src/suggestions.ts'
import { Editor, makeDoc, meet, setContent } from '../editor.ts'
import { behind, Callout, Footnote } from '../tiptap/editors.ts'

const attributes = { addAttributes: () => ({ font: { default: null }, size: { default: null } }) }
const Style = Mark.create({ name: 'style', ...attributes })

export const schema = getSchema([
  StarterKit,
  TableKit,
  TaskList,
  TaskItem.configure({ nested: true }),
  Image,
  Style,
  Footnote.extend(attributes),
  Callout.extend(attributes),
])

export type Edit = (editor: Editor) => unknown

/** Replica names in both orders, which decide between concurrent insertions. */
export const ORDERS = ['ab', 'ba']

export async function open(content: RichNode[], names = 'ab'): Promise<[Editor, Editor]> {
  const [origin, docs] = [makeDoc('origin'), [...names].map(makeDoc)]
  if (content.length > 0) setContent(origin, content)
  meet(origin, ...docs)
  const editors = docs.map((doc) => new Editor(doc, schema, [suggestionsPlugin(doc, { by: doc.actor.id })]).ready())
  return (await Promise.all(editors)) as [Editor, Editor]
}

/** Returns what the editors show, which must be the same as in a fresh one. */
export async function merged(...editors: Editor[]): Promise<Node> {
  const docs = [...editors.map(({ doc }) => doc), makeDoc('fresh')]
  for (let round = 0; round < 2; round += 1) meet(...docs)
  const { state } = await new Editor(docs.at(-1) as Editor['doc'], schema).ready()
  for (const editor of editors) expect(editor.state.doc.toJSON()).toEqual(state.doc.toJSON())
  return state.doc
}

export const stored = ({ doc }: Editor): Node => schema.nodeFromJSON(doc.root.body.toJSON())

/** A table as `a|b / c|d`. A merged cell has its rows and columns behind its text. */
export function outline(node: Node): string {
  if (node.isTextblock || node.isLeaf) return node.attrs.src ?? node.textContent
  const { rowspan = 1, colspan = 1 } = node.attrs
  const separator = { table: ' / ', tableRow: '|' }[node.type.name] ?? ','
  return node.children.map(outline).join(separator) + (rowspan * colspan > 1 ? `:${rowspan}x${colspan}` : '')
}

export const change =
  (make: (tr: Transaction) => Transaction): Edit =>
  ({ view, state }) =>
    view.dispatch(make(state.tr))

export const typing =
  (word: string, text: string): Edit =>
  (editor) =>
    editor.select(behind(editor, word)).type(text)

/** Types one letter into each empty block. */
export const fill =
  (letters: string): Edit =>
  (editor) => {
    const empty: number[] = []
    editor.state.doc.descendants((node, at) => void (node.isTextblock && node.childCount === 0 && empty.push(at + 1)))
    for (const [i, letter] of [...letters].entries()) editor.select((empty[i] as number) + i).type(letter)
  }

export const at =
  (word: string, command: Command, letters = ''): Edit =>
  (editor) => {
    expect(editor.select(behind(editor, word)).run(command)).toBe(true)
    fill(letters)(editor)
  }

export const inCells =
  (first: string, last: string, command: Command): Edit =>
  (editor) => {
    const cell = (word: string) => cellAround(editor.state.doc.resolve(behind(editor, word))) as ResolvedPos
    change((tr) => tr.setSelection(new CellSelection(cell(first), cell(last))))(editor)
    editor.run(command)
  }

export const merge = (first: string, last: string): Edit => inCells(first, last, mergeCells)

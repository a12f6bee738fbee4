/** Sequences of TipTap commands, made once directly and once as suggestions. */
import type { RichNode } from '@joinery/core'
import { suggestions } from '@joinery/core/suggestions'
import { type Editor, Extension, Mark, Node } from '@tiptap/core'
import Image from '@tiptap/extension-image'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import Mention from '@tiptap/extension-mention'
import { TableKit } from '@tiptap/extension-table'
import { expect } from 'vitest'
import { refusedSuggestion, toggleSuggesting } from '../../src/suggestions.ts'
import { makeDoc, setContent } from '../editor.ts'
import { type BoundEditor, createEditor, node, p, settled } from './editors.ts'

const Align = Extension.create({
  addGlobalAttributes: () => [{ types: ['paragraph', 'heading'], attributes: { align: { default: null } } }],
})
const Style = Mark.create({
  name: 'style',
  addAttributes: () => ({ color: { default: null }, size: { default: null } }),
  renderHTML: () => ['span', 0],
})
/** With the content rules of TipTap's Details. */
const details = [
  { name: 'details', group: 'block', content: 'summary detailsContent' },
  { name: 'summary', content: 'text*' },
  { name: 'detailsContent', content: 'block+' },
].map((spec) => Node.create({ ...spec, defining: true, isolating: true, renderHTML: () => ['div', 0] }))

const extensions = [TableKit, TaskList, TaskItem, Image, Mention, Align, Style, ...details]

const press = (key: string, shiftKey = false) => {
  return ({ view }: Editor) =>
    view.someProp('handleKeyDown', (on) => on(view, new KeyboardEvent('keydown', { key, shiftKey })))
}

function setDetails(editor: Editor): void {
  const { $from, $to } = editor.state.selection
  const range = $from.blockRange($to)
  if (!range?.parent.canReplaceWith(range.startIndex, range.endIndex, editor.schema.nodes.details as never)) return
  const content = editor.state.doc.slice(range.start, range.end).content.toJSON()
  const made = node('details', node('summary'), node('detailsContent', ...content))
  editor
    .chain()
    .insertContentAt({ from: range.start, to: range.end }, made as never)
    .setTextSelection(range.start + 2)
    .run()
}

function unwrapDetails({ state, view }: Editor): void {
  const { $from } = state.selection
  if ($from.parent.type.name !== 'summary') return
  const title = state.schema.node('paragraph', null, $from.parent.content)
  const blocks = $from.node(-1).child(1).content.addToStart(title)
  view.dispatch(state.tr.replaceWith($from.before(-1), $from.after(-1), blocks))
}

export const edits = {
  type: (e) => e.view.dispatch(e.state.tr.insertText('X')),
  enter: press('Enter'),
  backspace: press('Backspace'),
  delete: press('Delete'),
  erase: (e) => e.commands.deleteSelection(),
  tab: press('Tab'),
  shiftTab: press('Tab', true),
  paste: (e) => e.commands.insertContent([p('P1'), p('P2')] as never),
  bold: (e) => e.commands.toggleBold(),
  red: (e) => e.commands.setMark('style', { color: 'red' }),
  blue: (e) => e.commands.setMark('style', { color: 'blue' }),
  large: (e) => e.commands.setMark('style', { size: 20 }),
  h1: (e) => e.commands.toggleHeading({ level: 1 }),
  h2: (e) => e.commands.toggleHeading({ level: 2 }),
  centre: (e) => ['paragraph', 'heading'].map((type) => e.commands.updateAttributes(type, { align: 'center' })),
  bullets: (e) => e.commands.toggleBulletList(),
  numbers: (e) => e.commands.toggleOrderedList(),
  tasks: (e) => e.commands.toggleTaskList(),
  tick: (e) => e.commands.updateAttributes('taskItem', { checked: !e.getAttributes('taskItem').checked }),
  quote: (e) => e.commands.toggleBlockquote(),
  rule: (e) => e.commands.setHorizontalRule(),
  image: (e) => e.commands.setImage({ src: '/y.png' }),
  rename: (e) => e.commands.updateAttributes('mention', { label: 'New' }),
  details: setDetails,
  unwrapDetails,
  table: (e) => e.commands.insertTable({ rows: 1, cols: 2 }),
  addRow: (e) => e.commands.addRowAfter(),
  addColumn: (e) => e.commands.addColumnBefore(),
  deleteRow: (e) => e.commands.deleteRow(),
  deleteColumn: (e) => e.commands.deleteColumn(),
  header: (e) => e.commands.toggleHeaderRow(),
  width: (e) => e.commands.setCellAttribute('colwidth', [90]),
} satisfies Record<string, (editor: Editor) => unknown>

export type EditName = keyof typeof edits

export interface Sequence {
  readonly content: RichNode[]
  readonly select: (editor: Editor) => { from: number; to: number }
  readonly steps: readonly EditName[]
}

async function withEditor<T>({ content, select }: Sequence, use: (editor: BoundEditor) => Promise<T>): Promise<T> {
  const shared = makeDoc('a')
  setContent(shared, content)
  const editor = createEditor(shared, { extensions, kit: { trailingNode: false } })
  try {
    await settled()
    editor.commands.setTextSelection(select(editor))
    return await use(editor)
  } finally {
    editor.destroy()
  }
}

/** One line, with the attributes that differ from their defaults. */
function outline({ type, attrs, text, marks = [], content }: RichNode): string {
  const head = text ?? type + (attrs ? JSON.stringify(Object.entries(attrs).sort()) : '')
  return [...marks.map(outline), head].join(':') + (content ? `(${content.map(outline).join(' ')})` : '')
}

export const editDirectly = (sequence: Sequence): Promise<string> =>
  withEditor(sequence, async (editor) => {
    for (const step of sequence.steps) {
      edits[step](editor)
      await settled()
    }
    return outline(editor.shared.root.body.toJSON())
  })

/** Checks that the text stays the same until all is accepted. Ends at the first step that is refused. */
export const suggestAndAccept = (sequence: Sequence): Promise<{ accepted: string; refusedAt?: number }> =>
  withEditor(sequence, async (editor) => {
    const { shared } = editor
    const stored = (): string => outline(shared.root.body.toJSON())
    const original = stored()
    toggleSuggesting(editor.state, editor.view.dispatch)
    let refusedAt: number | undefined
    for (const [i, step] of sequence.steps.entries()) {
      edits[step](editor)
      await settled()
      expect(stored(), 'while open').toBe(original)
      if (refusedSuggestion(editor.state)) refusedAt = i
      if (refusedAt !== undefined) break
    }
    const other = makeDoc('b')
    other.apply(shared.snapshot())
    other.change(({ body }) => suggestions(body).reject())
    expect(outline(other.root.body.toJSON()), 'rejected').toBe(original)
    const preview = outline(suggestions(shared.root.body).toJSON())
    shared.change(({ body }) => suggestions(body).accept())
    expect(stored(), 'preview').toBe(preview)
    expect(() => editor.schema.nodeFromJSON(shared.root.body.toJSON()).check(), stored()).not.toThrow()
    expect(editor.errors).toEqual([])
    return { accepted: stored(), ...(refusedAt !== undefined && { refusedAt }) }
  })

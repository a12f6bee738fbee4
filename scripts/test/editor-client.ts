/** An editor without a page, to be bundled with the packages of any release. */
import { actorId, Doc, defineSchema, HybridClock, type RichNode, replicaId, richText } from '@joinery/core'
import { richTextPlugin } from '@joinery/prosemirror'
import * as tables from '@tiptap/pm/tables'
import { splitBlock } from 'prosemirror-commands'
import { Schema } from 'prosemirror-model'
import { schema as basic } from 'prosemirror-schema-basic'
import { type Command, EditorState, TextSelection, type Transaction } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'

const schema = new Schema({
  nodes: basic.spec.nodes
    .append(tables.tableNodes({ tableGroup: 'block', cellContent: 'block+', cellAttributes: {} }))
    .append({
      doc: { content: 'block+', marks: '_', attrs: { lang: { default: null } } },
      callout: { content: 'block*', group: 'block' },
      footnote: { content: 'text*', group: 'inline', inline: true },
    }),
  marks: basic.spec.marks,
})

const commands = {
  type: (state, dispatch) => {
    dispatch?.(state.tr.insertText('!'))
    return true
  },
  enter: splitBlock,
  addRow: tables.addRowAfter,
  addColumn: tables.addColumnAfter,
  deleteRow: tables.deleteRow,
  deleteColumn: tables.deleteColumn,
  moveRow: tables.moveTableRow({ from: 0, to: 1 }),
  moveColumn: tables.moveTableColumn({ from: 0, to: 1 }),
} satisfies Record<string, Command>

export type CommandName = keyof typeof commands

export function openEditor(name: string) {
  const actor = { id: actorId(replicaId(name), new Uint8Array(12)), clock: new HybridClock(() => 1) }
  const doc = new Doc({ schema: defineSchema({ body: richText() }), actor, incarnation: 'one' })
  const plugin = richTextPlugin(doc, ({ body }) => body)
  const dispatch = (tr: Transaction): void => {
    const before = view.state
    view.state = before.apply(tr)
    bound?.update?.(view, before)
  }
  const view = { state: EditorState.create({ schema, plugins: [plugin] }), dispatch } as EditorView
  const bound = plugin.spec.view?.(view)
  return {
    doc,
    view,
    paste: (nodes: readonly RichNode[]) =>
      dispatch(
        view.state.tr.replaceWith(
          0,
          2,
          nodes.map((node) => schema.nodeFromJSON(node)),
        ),
      ),
    /** Runs a command with the caret behind a word. */
    run(command: CommandName, word: string): void {
      view.state.doc.descendants(({ text }, at) => {
        if (text?.startsWith(word))
          dispatch(view.state.tr.setSelection(TextSelection.create(view.state.doc, at + word.length)))
      })
      if (!commands[command](view.state, dispatch)) throw new Error(`cannot ${command} at "${word}"`)
    },
  }
}

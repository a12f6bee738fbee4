/**
 * What people do in an editor: each answers a function that does it. Places are named by the text that stands there.
 */
import { setBlockType, splitBlock, wrapIn } from 'prosemirror-commands'
import { Fragment, Slice } from 'prosemirror-model'
import { liftListItem, sinkListItem, splitListItem, wrapInList } from 'prosemirror-schema-list'

/** The positions before and behind a text. */
export function find({ state }, text) {
  let from
  state.doc.descendants((node, position) => {
    const index = node.isTextblock ? node.textContent.indexOf(text) : -1
    if (index >= 0) from ??= position + 1 + index
  })
  if (from === undefined) throw new Error(`"${text}" is not in the editor`)
  return { from, to: from + text.length }
}

/** The place of a block: `depth` 1 is the outermost around the text. */
export function blockAt(editor, text, depth) {
  const at = editor.state.doc.resolve(find(editor, text).from)
  return { from: at.before(depth), to: at.after(depth), node: at.node(depth) }
}

/** A command with the caret behind a text. `command` gets the nodes of the schema. */
export const behind = (command) => (text) => (editor) => {
  editor.select(find(editor, text).to)
  editor.run(command(editor.state.schema.nodes))
}

export const change = (make) => (editor) => editor.dispatch(make(editor.state.tr, editor))

export const enter = behind(() => splitBlock)
export const enterInItem = behind(({ list_item }) => splitListItem(list_item))
export const indent = behind(({ list_item }) => sinkListItem(list_item))
export const lift = behind(({ list_item }) => liftListItem(list_item))
export const list = behind(({ bullet_list }) => wrapInList(bullet_list))
export const quote = behind(({ blockquote }) => wrapIn(blockquote))
export const heading = (level, text) => behind(({ heading }) => setBlockType(heading, { level }))(text)

export const type = (text, typed) => (editor) => {
  editor.select(find(editor, text).to)
  editor.dispatch(editor.state.tr.insertText(typed))
}

export const typeInEmptyBlock = (typed) =>
  change((tr) => {
    let at
    tr.doc.descendants((node, position) => {
      if (node.isTextblock && node.content.size === 0) at ??= position + 1
    })
    return tr.insertText(typed, at)
  })

/** Joins a paragraph to the one before. */
export const join = (text) => change((tr, editor) => tr.join(blockAt(editor, text, 1).from))

export const mark = (text, name, attrs) =>
  change((tr, editor) => {
    const { from, to } = find(editor, text)
    return tr.addMark(from, to, editor.state.schema.marks[name].create(attrs))
  })

/** Deletes from the beginning of a text to the end of another. */
export const cut = (first, last) => change((tr, editor) => tr.delete(find(editor, first).from, find(editor, last).to))

export const cutBlock = (text, depth = 1) =>
  change((tr, editor) => {
    const { from, to } = blockAt(editor, text, depth)
    return tr.delete(from, to)
  })

/** Drags a block to the beginning or the end. */
export const drag = (text, goal) =>
  change((tr, editor) => {
    const { from, to, node } = blockAt(editor, text, 1)
    tr.delete(from, to)
    return tr.insert(goal === 'top' ? 0 : tr.doc.content.size, node)
  })

export const paste = (text, ...blocks) =>
  change((tr, editor) => {
    const { to } = find(editor, text)
    return tr.replace(to, to, new Slice(Fragment.fromJSON(editor.state.schema, blocks), 1, 1))
  })

export const quoteAll = change((tr, { state }) =>
  tr.replaceWith(0, tr.doc.content.size, state.schema.nodes.blockquote.create(null, tr.doc.content)),
)

export const numberList = change((tr, { state }) => tr.setNodeMarkup(0, state.schema.nodes.ordered_list))

const cell = ({ schema }, text) =>
  schema.nodes.table_cell.create(null, schema.nodes.paragraph.create(null, schema.text(text)))

/** A row at the end of the table. */
export const addRow = (...texts) =>
  change((tr, { state }) => {
    const row = state.schema.nodes.table_row.create(
      null,
      texts.map((text) => cell(state, text)),
    )
    return tr.insert(tr.doc.firstChild.nodeSize - 1, row)
  })

/** A cell at the end of each row. */
export const addColumn = (...texts) =>
  change((tr, { state }) => {
    const ends = []
    state.doc.firstChild.forEach((row, offset) => {
      ends.push(offset + row.nodeSize)
    })
    for (const [i, end] of ends.entries()) tr.insert(tr.mapping.map(end), cell(state, texts[i]))
    return tr
  })

/** Edits of tables, lists and attributes, in the form of those in `edits.mjs`. */
import * as tables from 'prosemirror-tables'
import { behind, blockAt, change, find, typeInEmptyBlock } from './edits.mjs'

export const inTurn =
  (...edits) =>
  (editor) => {
    for (const edit of edits) edit(editor)
  }

const inCell = (command) => behind(() => command)

/** Runs a command in a cell, and then fills the empty cells. */
const adding =
  (command) =>
  (text, ...typed) =>
    inTurn(inCell(command)(text), ...typed.map(typeInEmptyBlock))

export const rowBelow = adding(tables.addRowAfter)
export const rowAbove = adding(tables.addRowBefore)
export const columnAfter = adding(tables.addColumnAfter)
export const columnBefore = adding(tables.addColumnBefore)
export const deleteRow = inCell(tables.deleteRow)
export const deleteColumn = inCell(tables.deleteColumn)
export const moveRow = (from, to) => inCell(tables.moveTableRow({ from, to }))('a')
export const moveColumn = (from, to) => inCell(tables.moveTableColumn({ from, to }))('a')
export const setCell = (text, name, value) => inCell(tables.setCellAttr(name, value))(text)

export const mergeCells =
  (...corners) =>
  (editor) => {
    const [anchor, head] = corners.map((text) => blockAt(editor, text, 3).from)
    editor.dispatch(editor.state.tr.setSelection(tables.CellSelection.create(editor.state.doc, anchor, head)))
    editor.run(tables.mergeCells)
  }

export const makeTasks = change((tr, { state }) => {
  const { task_list, task_item } = state.schema.nodes
  const { children, nodeSize } = tr.doc.firstChild
  return tr.replaceWith(
    0,
    nodeSize,
    task_list.create(
      null,
      children.map(({ content }) => task_item.create(null, content)),
    ),
  )
})

/** Selects a word and types over it, key by key. */
export const retype = (word, typed) => (editor) => {
  const { from, to } = find(editor, word)
  editor.select(from, to)
  for (const letter of typed) editor.dispatch(editor.state.tr.insertText(letter))
}

export const typeAt = (position, typed) => change((tr) => tr.insertText(typed, position))
export const setAttribute = (position, name, value) => change((tr) => tr.setNodeAttribute(position, name, value))
export const figureAt = (position, src) =>
  change((tr, { state }) => tr.replaceRangeWith(position, position, state.schema.nodes.figure.create({ src })))

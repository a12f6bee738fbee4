/** Key bindings, paste handling and input rules for any schema. Features that the schema lacks are skipped. */
import { baseKeymap, chainCommands, exitCode, toggleMark } from 'prosemirror-commands'
import { type InputRule, inputRules, textblockTypeInputRule, wrappingInputRule } from 'prosemirror-inputrules'
import { keymap } from 'prosemirror-keymap'
import type { NodeType, Schema } from 'prosemirror-model'
import { liftListItem, sinkListItem, splitListItem } from 'prosemirror-schema-list'
import type { Command, Plugin } from 'prosemirror-state'
import { redoCommand, type UndoSteps, undoCommand } from '../undo.ts'
import { pastePlugin } from './paste.ts'

export function editingPlugins(schema: Schema, undo: UndoSteps): Plugin[] {
  const { nodes, marks } = schema
  const keys: Record<string, Command> = {
    'Mod-z': undoCommand(undo),
    'Mod-y': redoCommand(undo),
    'Shift-Mod-z': redoCommand(undo),
  }
  for (const [key, name] of [
    ['b', 'strong'],
    ['i', 'em'],
    ['e', 'code'],
  ] as const) {
    const mark = marks[name]
    if (mark) keys[`Mod-${key}`] = toggleMark(mark)
  }
  const { list_item: item, hard_break: lineBreak } = nodes
  if (item)
    Object.assign(keys, { Enter: splitListItem(item), Tab: sinkListItem(item), 'Shift-Tab': liftListItem(item) })
  if (lineBreak) keys['Shift-Enter'] = chainCommands(exitCode, insert(lineBreak))
  return [inputRules({ rules: rulesFor(nodes) }), keymap(keys), keymap(baseKeymap), pastePlugin(schema)]
}

const insert =
  (type: NodeType): Command =>
  (state, dispatch) => {
    dispatch?.(state.tr.replaceSelectionWith(type.create()).scrollIntoView())
    return true
  }

/** Markdown-style input rules for headings, bullet lists, numbered lists, quotes and code blocks. */
function rulesFor(nodes: Schema['nodes']): InputRule[] {
  const { heading, code_block: code, bullet_list: bullets, ordered_list: numbers, blockquote: quote } = nodes
  const level = ([, marks = '#']: RegExpMatchArray): { level: number } => ({ level: marks.length })
  return [
    ...(heading ? [textblockTypeInputRule(/^(#{1,6})\s$/, heading, level)] : []),
    ...(code ? [textblockTypeInputRule(/^```$/, code)] : []),
    ...(bullets ? [wrappingInputRule(/^\s*([-+*])\s$/, bullets)] : []),
    ...(numbers ? [wrappingInputRule(/^1\.\s$/, numbers)] : []),
    ...(quote ? [wrappingInputRule(/^\s*>\s$/, quote)] : []),
  ]
}

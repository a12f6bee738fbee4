/** Converts between each editor's node types and those of `prosemirror-schema-basic`, which this folder uses. */
import type { RichDocument, RichNode } from '@joinery/core'
import { fromBlockNote, toBlockNote } from './blocknote.ts'
import { fromMilkdown, toMilkdown } from './milkdown.ts'
import { fromTiptap, toTiptap } from './names.ts'
import { withTextBoxesAsTasks } from './tasks.ts'

export type Names = 'basic' | 'tiptap' | 'milkdown' | 'blocknote'

/** Whether the editor allows checkboxes in ordinary lists, rather than only in task lists. */
export const mixesTasks = (names: Names): boolean => names === 'milkdown' || names === 'blocknote'

export const toBasic = (nodes: readonly RichNode[]): RichNode[] =>
  fromBlockNote(fromMilkdown(fromTiptap(withTextBoxesAsTasks(nodes))))

export function documentFor(names: Names, nodes: RichNode[]): RichDocument {
  const content = nodes.length > 0 ? nodes : [{ type: 'paragraph' }]
  if (names === 'blocknote') return { type: 'doc', content: toTiptap(toBlockNote(content)) }
  if (names === 'milkdown') return { type: 'doc', content: toMilkdown(content) }
  return { type: 'doc', content: names === 'tiptap' ? toTiptap(content) : content }
}

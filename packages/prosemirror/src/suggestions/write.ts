/** Stores a user's edit as a suggestion. */
import type { RichText } from '@joinery/core'
import { type Replaced, type ReplaceOptions, suggest } from '@joinery/core/suggestions'
import type { Schema } from 'prosemirror-model'
import type { Binding } from '../binding.ts'

import type { Edit } from '../write/edit.ts'
import { cutsOf } from './cuts.ts'
import { guard } from './guard.ts'

interface Suggested {
  readonly binding: Binding
  /** The caret's position in the text; undefined if the editor's selection is already correct. */
  readonly caret: number | undefined
  /** The reason why the edit cannot be suggested. If set, the caller must roll back the write. */
  readonly refused: string | undefined
}

interface Carets {
  /** The caret's offset in the stored text before the edit. */
  readonly before: number | undefined
  /** The caret's position in the edited document. */
  readonly after: number
}

export function suggestEdit(text: RichText, by: string, edit: Edit, present: Binding, carets: Carets): Suggested {
  const editor = { caret: carets.before, schema: rulesOf(edit.doc.type.schema) }
  const findFault = guard(text, edit, present)
  let replaced: Replaced = { caret: undefined }
  const binding = present.write(edit, text, (first, end, blocks, options, edited) => {
    const cuts = cutsOf(edit, present.layout, text.slice(first, end), edited)
    const place = carets.after <= edit.doc.content.size ? edited.layout.placeAt(carets.after) : undefined
    const caretAfter = place && { ...place, block: place.block - first }
    const suggesting = suggest(text, { by, atMs: Date.now() })
    replaced = suggesting.replace(first, end, blocks, { ...options, ...editor, cuts, caretAfter })
  })

  return {
    binding,
    caret: caretAfter(replaced, text, binding, carets.after),
    refused: replaced.refused ?? findFault(),
  }
}

/** Returns the caret's text offset, allowing for suggested deletions, which the editor has already removed. */
function caretAfter(replaced: Replaced, text: RichText, { layout }: Binding, position: number): number | undefined {
  const { caret, hidden, hiddenBlocks = [] } = replaced
  if (replaced.isDivided) return caret
  if (hiddenBlocks.length === 0 && hidden?.from === hidden?.to) return undefined
  const place = position <= layout.doc.content.size ? layout.placeAt(position) : undefined
  if (!place || (hidden && place.block <= text.blockAt(hidden.from))) return caret
  const at = hiddenBlocks.reduce((index, each) => (each <= index ? index + 1 : index), place.block)
  const [block] = text.slice(at, at + 1)
  return block ? Math.min(block.from + place.offset, block.to) : caret
}

/** Adapts a schema to the rules that `replace` needs. Types unknown to the schema are unrestricted. */
const rulesOf = ({ nodes }: Schema): NonNullable<ReplaceOptions['schema']> => ({
  hasAttribute: (type, name) => !nodes[type] || name in (nodes[type].spec.attrs ?? {}),
  isAtom: (type) => nodes[type]?.isLeaf ?? false,
  canBegin: (container, type) => !nodes[type] || nodes[container]?.contentMatch.matchType(nodes[type]) !== null,
  canContain(container, type) {
    const [first, child] = [nodes[container]?.contentMatch, nodes[type]]
    if (!first || !child) return true
    return [first, first.defaultType && first.matchType(first.defaultType)].some((match) => match?.matchType(child))
  },
})

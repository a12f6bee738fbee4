/**
 * The first block of a text has no marker, so users who type concurrently in an empty text share that block: their
 * lines merge, and one user's block type spreads to the other's blocks. To avoid this, each editor can replace the
 * first block with blocks of its own.
 */
import type { Block, PlacedBlock, RichText } from '@joinery/core'
import { partsOf, unrecorded } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import type { BlockWriter } from '../binding.ts'

/**
 * Returns a writer that first replaces the initial block of an empty text, if the editor allows several blocks. That
 * replacement is excluded from undo, because other users may format the new block.
 * @param doc the editor's document before the edit.
 */
export function separatingWriter(text: RichText, doc: Node): BlockWriter {
  return (first, end, blocks, options) => {
    const blank = text.length === 0 && hasRoom(doc) ? text.slice(0, 1).find(isUntouched) : undefined
    if (blank === undefined || blocks[0] === undefined) return text.replace(first, end, blocks, options)
    const shown = first === 0 && end === 1 ? shownAround(doc, blocks[0]) : []
    const asNew = { ...options, match: { origins: [[]] } }
    unrecorded(partsOf(text).containers, () => text.replace(0, 1, [{ ...blank, inside: shown }], asNew))
    const [{ from, inside }] = text.slice(0, 1) as [PlacedBlock]
    const stored = new Map(shown.map(({ ref }, depth) => [ref, inside[depth]?.ref]))
    const named = blocks.map((block) => ({
      ...block,
      inside: block.inside.map((wrapper) => ({ ...wrapper, ref: stored.get(wrapper.ref) ?? wrapper.ref })),
    }))
    text.replace(first, end, named, { ...options, at: from })
  }
}

/** Returns a block's containers if the empty editor already had them (as in BlockNote), or else an empty list. */
function shownAround(doc: Node, { inside }: Block): Block['inside'] {
  const types: string[] = []
  for (let node = doc.firstChild; node && !node.isTextblock; node = node.firstChild) types.push(node.type.name)
  return inside.length === types.length && inside.every(({ type }, depth) => type === types[depth]) ? inside : []
}

const isUntouched = ({ type, attrs = {}, inside }: Block): boolean =>
  type === 'paragraph' && inside.length === 0 && Object.keys(attrs).length === 0

/** Returns whether the document can hold another block. False for single-line editors. */
function hasRoom(node: Node | null): boolean {
  if (node === null || node.inlineContent || node.isLeaf) return false
  return node.contentMatchAt(node.childCount).edgeCount > 0 || hasRoom(node.lastChild)
}

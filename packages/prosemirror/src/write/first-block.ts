/**
 * The first block of a text has no marker, so all who write in an empty text share it: one person's first line joins
 * another's last, and its type reaches over the other's blocks. An editor can hide it and add blocks of its own.
 */
import type { Block, RichText } from '@joinery/core'
import { removalOf, unitsOf } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import type { BlockWriter } from '../binding.ts'

/** Writes directly. In an empty text it replaces the first block, if the editor could show several. */
export function separatingWriter(text: RichText, doc: Node): BlockWriter {
  return (first, end, blocks, options) => {
    const blank = text.length === 0 && hasRoom(doc) ? text.slice(0, 1).find(isUntouched) : undefined
    if (blank === undefined || blocks.length === 0) return text.replace(first, end, blocks, options)
    const wanted = [...(first > 0 ? [blank] : []), ...blocks, ...(end === 0 ? [blank] : [])]
    const gaps = [{ first: 1, end: 1, wanted: wanted.map(unitsOf), isApart: true }, removalOf(blank, 0)]
    const planned = { ...options, plan: { gaps, moves: [] } }
    text.replace(0, 1, wanted, planned)
  }
}

const isUntouched = ({ type, attrs = {}, inside }: Block): boolean =>
  type === 'paragraph' && inside.length === 0 && Object.keys(attrs).length === 0

/** False for an editor of one line. */
function hasRoom(node: Node | null): boolean {
  if (node === null || node.inlineContent || node.isLeaf) return false
  return node.contentMatchAt(node.childCount).edgeCount > 0 || hasRoom(node.lastChild)
}

/** Converts between editor offsets and stored offsets, where an inline node has length 1 regardless of its content. */
import type { Node } from 'prosemirror-model'

export const EMBED = '\uFFFC'

export const unitsOf = (leaf: Node): string => leaf.children.map(({ text }) => text ?? EMBED).join('')

/** Converts a ProseMirror offset within a leaf to a stored offset, in which each inline node has length 1. */
export function unitsBefore(leaf: Node, offset: number): number {
  let units = offset
  leaf.forEach(({ isText, nodeSize }, start) => {
    if (!isText && start < offset) units -= Math.min(nodeSize, offset - start) - 1
  })
  return units
}

/** Converts a stored offset to a ProseMirror offset within a leaf. */
export function offsetAfter(leaf: Node, units: number): number {
  let offset = units
  leaf.forEach(({ isText, nodeSize }, start) => {
    if (!isText && start < offset) offset += nodeSize - 1
  })
  return Math.min(offset, leaf.content.size)
}

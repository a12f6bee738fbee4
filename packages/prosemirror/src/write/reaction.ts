/**
 * Handles steps that plugins append to a remote change, such as a trailing paragraph or a table repair. They are shown
 * but not stored, or every editor would store a duplicate. Only values for unset attributes, such as ids, are stored.
 */

import type { Block, NodeHead } from '@joinery/core'
import { type BlockView, isSameHead } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import type { Transform } from 'prosemirror-transform'
import { FILLER, Layout } from '../layout/layout.ts'
import type { Leaf } from '../layout/leaves.ts'
import { unitsOf } from '../layout/units.ts'
import { shows } from '../names/equivalents.ts'
import { chainOf } from './containers.ts'
import { asOneEdit, Comparison, type Edit, type Replacement } from './edit.ts'
import { mergeHead } from './merge.ts'

/** Returns whether an edit preserves the position and text of every leaf. Plugins may append only such edits. */
export function keepsText(before: Node, edit: Edit): boolean {
  const { old, next, origins } = new Comparison(new Layout(before), edit)
  const kept = next.changed.filter((leaf) => {
    const { head, tail, isMoved } = origins.ofLeaf(leaf)
    return head !== undefined && head === tail && !isMoved && unitsOf(head.node) === unitsOf(leaf.node)
  })
  return kept.length === old.changed.length
}

/** Returns whether an edit changes only node types, attributes or marks. */
export const isFormatting = (before: Node, edit: Edit): boolean =>
  before.nodeSize === edit.doc.nodeSize && before.sameMarkup(edit.doc) && keepsText(before, edit)

/** Omits transforms in which a plugin appends an empty trailing block and assigns it an id. */
export function withoutTrailingNode(transforms: readonly Transform[]): readonly Transform[] {
  const appends = ({ before, doc }: Transform): boolean =>
    doc.nodeSize === before.nodeSize + 2 && before.children.every((child, i) => child === doc.maybeChild(i))
  const at = transforms.findIndex((each, i) => i > 0 && appends(each))
  const isLast = at > 0 && transforms.slice(at + 1).every((each) => isFormatting(each.before, asOneEdit([each])))
  return isLast ? transforms.slice(0, at) : transforms
}

/** Updates the embeds of a block that `leaf` shows, starting at offset `start`. */
function withEmbeds(block: Block, start: number, leaf: Node, update: (head: NodeHead, node: Node) => NodeHead): Block {
  const nodes = leaf.isTextblock ? leaf.children.filter(({ isText }) => !isText) : [leaf]
  let end = 0
  const runs = block.runs.map((run) => {
    const { text, embed } = run
    end += text.length
    const node = embed && end > start ? nodes.shift() : undefined
    if (!embed || !node || !shows(node, embed)) return run
    const head = update(embed, node.mark([]))
    return isSameHead(embed, head) ? run : { ...run, embed: { ...embed, ...head } }
  })
  return { ...block, runs }
}

/** Applies a plugin's edit. Blocks that it adds are not stored. `hasValues` is true if attributes were filled in. */
export function reactionTo(layout: Layout, edit: Edit, text: BlockView): Replacement & { readonly hasValues: boolean } {
  const comparison = new Comparison(layout, edit)
  const { next, origins } = comparison
  const stored = comparison.storedBlocks(text)
  let hasValues = false
  const filledIn = (head: NodeHead, node: Node | undefined): NodeHead => {
    const merged = node === undefined ? head : mergeHead(head, node, node)
    hasValues ||= !isSameHead(head, merged)
    return merged
  }
  const withValues = (block: Block, leaf: Leaf): Block => {
    const inside = chainOf(leaf, block).map((link) => ({ ...link.stored, ...filledIn(link.stored, link.shown?.node) }))
    return { ...block, ...filledIn(block, leaf.node), inside }
  }
  const blocks: Block[] = []
  const starts = next.changed.map((leaf) => {
    const { head } = origins.ofLeaf(leaf)
    const start = head === undefined ? FILLER : layout.startOf(head.index)
    if (start === 0) blocks.push(withValues(stored.get(head as Leaf) as Block, leaf))
    if (start !== FILLER) blocks.push(withEmbeds(blocks.pop() as Block, start, leaf.node, filledIn))
    return start
  })
  return { ...comparison.replacement(blocks, starts), hasValues }
}

/** Updates an editor's document for changed blocks, and projects as few blocks as possible for that. */
import type { Block, RichText, Wrapper } from '@joinery/core'
import type { Difference } from '@joinery/core/internal'
import { type ContentMatch, Fragment, type Node } from 'prosemirror-model'
import type { Transform } from 'prosemirror-transform'
import { FILLER, type Layout, type LeafStart } from '../layout/layout.ts'
import { childWithLeaf, isLeaf, leafOf, leavesBefore, offsetOf, type Span } from '../layout/leaves.ts'
import { patch } from './patch.ts'
import { project, singleLeaf } from './project.ts'

/** New siblings for those between two positions. */
export interface Update {
  readonly from: number
  readonly to: number
  readonly content: Fragment
  readonly leaves: Span
  readonly starts: readonly LeafStart[]
}

/** Adds the steps of an update, and returns the layout of the result. */
export function applyUpdate(tr: Transform, layout: Layout, update: Update): Layout {
  const { from, to, content, leaves, starts } = withTrailingFiller(layout, update)
  for (const step of patch(tr.doc, from, to, content)) tr.step(step)
  return layout.replace(tr.doc, leaves, starts)
}

/** Keeps the paragraph that a plugin has put behind a last list or table, because the caret may be in it. */
function withTrailingFiller(layout: Layout, update: Update): Update {
  const { doc, leafCount } = layout
  const { to, content, starts } = update
  const filler = to === doc.content.size && layout.startOf(leafCount - 1) === FILLER ? doc.lastChild : null
  if (!filler?.isTextblock || filler.type === content.lastChild?.type || !repeatingMatch(doc)) return update
  return { ...update, content: content.addToEnd(filler), starts: [...starts, FILLER] }
}

/** What the top node takes behind its first child, provided that it takes any number of these in any order. */
function repeatingMatch(doc: Node): ContentMatch | undefined {
  if (isLeaf(doc)) return undefined
  const match = doc.contentMatchAt(1)
  const edgesOf = (each: ContentMatch) => Array.from({ length: each.edgeCount }, (_, edge) => each.edge(edge))
  const isAlike = ({ next }: { next: ContentMatch }): boolean =>
    next.validEnd && next.edgeCount === match.edgeCount && edgesOf(next).every(({ type }) => match.matchType(type))
  return match.edgeCount > 0 && edgesOf(match).every(isAlike) ? match : undefined
}

export function updateAll({ doc, leafCount }: Layout, text: RichText): Update {
  const { doc: next, starts } = project(doc, text.blocks())
  return { from: 0, to: doc.content.size, content: next.content, leaves: { first: 0, end: leafCount }, starts }
}

/** The update for a block that has stayed in its container; undefined if it may affect other nodes. */
export function updateLeaf(layout: Layout, index: number, block: Block): Update | undefined {
  const first = layout.leafOf(index)
  const [old, next] = [leafOf(layout.doc, first), singleLeaf(layout.doc.type.schema, block)]
  if (!old || next?.type !== old.node.type || next.marks.length > 0 || layout.startOf(first + 1) > 0) return undefined
  const leaves = { first, end: first + 1 }
  return { from: old.pos, to: old.pos + old.node.nodeSize, content: Fragment.from(next), leaves, starts: [0] }
}

/**
 * The update of the top-level nodes around changed blocks; undefined if the schema makes them depend on the others.
 * @param formerCount the number of blocks before the change.
 */
export function updateAround(
  layout: Layout,
  text: RichText,
  changed: Difference,
  formerCount: number,
): Update | undefined {
  const { doc } = layout
  const match = repeatingMatch(doc)
  if (match === undefined || layout.blocksBefore(layout.leafCount) !== formerCount) return undefined
  const added = text.versions.length - formerCount
  const blockAt = (child: number): number => layout.blocksBefore(leavesBefore(doc, child))
  const isBorder = (child: number, shift: number): boolean =>
    layout.startOf(leavesBefore(doc, child)) === 0 && beginsTopNode(text, blockAt(child) + shift, doc, match)
  let first = Math.min(doc.childCount - 1, childWithLeaf(doc, layout.leafOf(changed.start)))
  while (first > 0 && !isBorder(first, 0)) first -= 1
  let end = first + 1
  while (end < doc.childCount && (blockAt(end) < formerCount - changed.end || !isBorder(end, added))) end += 1
  const blocks = text.slice(blockAt(first), blockAt(end) + added)
  const { doc: next, starts, isComplete } = project(doc, blocks, first === 0 ? undefined : match)
  if (!isComplete) return undefined
  const leaves = { first: leavesBefore(doc, first), end: leavesBefore(doc, end) }
  const [from, to] = [offsetOf(doc, first), offsetOf(doc, end)]
  return { from, to, content: next.content, leaves, starts: blocks.length > 0 ? starts : [] }
}

/** Whether a block behind the first one begins a top-level node of its own, whatever precedes it. */
function beginsTopNode(text: RichText, index: number, doc: Node, match: ContentMatch): boolean {
  const [previous, block] = index > 0 ? text.slice(index - 1, index + 1) : []
  if (block === undefined) return false
  const outer: Wrapper | undefined = block.inside[0]
  const type = doc.type.schema.nodes[(outer ?? block).type]
  if (type === undefined || match.matchType(type) === null) return false
  return outer === undefined || outer.ref !== previous?.inside[0]?.ref
}

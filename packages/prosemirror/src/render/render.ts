/** Updates an editor document for changed blocks, re-rendering as few blocks as possible. */
import type { Block } from '@joinery/core'
import type { BlockView } from '@joinery/core/internal'
import { type ContentMatch, Fragment, type Node } from 'prosemirror-model'
import type { Transform } from 'prosemirror-transform'
import { FILLER, type Layout, type LeafStart } from '../layout/layout.ts'
import { isLeaf, leafOf, type Span } from '../layout/leaves.ts'
import { patch } from './patch.ts'
import { project, singleLeaf } from './project.ts'

/** Replaces the sibling nodes `old` at position `from` with `content`. */
export interface Update {
  readonly from: number
  readonly old: Fragment
  readonly content: Fragment
  readonly leaves: Span
  readonly starts: readonly LeafStart[]
}

/** Adds an update's steps to `tr`, and returns the resulting layout. */
export function applyUpdate(tr: Transform, layout: Layout, update: Update): Layout {
  const { from, old, content, leaves, starts } = withTrailingFiller(layout, update)
  for (const step of patch(tr.doc, from, old, content)) tr.step(step)
  return layout.replace(tr.doc, leaves, starts)
}

/** Keeps a trailing paragraph that a plugin added after a list or table, because the caret may be in it. */
function withTrailingFiller(layout: Layout, update: Update): Update {
  const { doc, leafCount } = layout
  const { from, old, content, starts } = update
  const filler = from + old.size === doc.content.size && layout.startOf(leafCount - 1) === FILLER ? doc.lastChild : null
  if (!filler?.isTextblock || filler.type === content.lastChild?.type || !repeatingMatch(doc)) return update
  return { ...update, content: content.addToEnd(filler), starts: [...starts, FILLER] }
}

/** Returns the content match after the first child, or undefined if it limits the number or order of the others. */
export function repeatingMatch(doc: Node): ContentMatch | undefined {
  if (isLeaf(doc)) return undefined
  const match = doc.contentMatchAt(1)
  const edgesOf = (each: ContentMatch) => Array.from({ length: each.edgeCount }, (_, edge) => each.edge(edge))
  const isAlike = ({ next }: { next: ContentMatch }): boolean =>
    next.validEnd && next.edgeCount === match.edgeCount && edgesOf(next).every(({ type }) => match.matchType(type))
  return match.edgeCount > 0 && edgesOf(match).every(isAlike) ? match : undefined
}

export function updateAll({ doc, leafCount }: Layout, text: BlockView): Update {
  const { doc: next, starts } = project(doc, text.slice(0, text.versions.length))
  return { from: 0, old: doc.content, content: next.content, leaves: { first: 0, end: leafCount }, starts }
}

/** Returns the update for a block whose container is unchanged, or undefined if other nodes may be affected. */
export function updateLeaf(layout: Layout, index: number, block: Block): Update | undefined {
  const first = layout.leafOf(index)
  const [old, next] = [leafOf(layout.doc, first), singleLeaf(layout.doc.type.schema, block)]
  if (!old || next?.type !== old.node.type || next.marks.length > 0 || layout.startOf(first + 1) > 0) return undefined
  const leaves = { first, end: first + 1 }
  return { old: Fragment.from(old.node), from: old.pos, content: Fragment.from(next), leaves, starts: [0] }
}

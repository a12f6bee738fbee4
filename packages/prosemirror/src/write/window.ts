/** Finds the leaves that an edit has changed. ProseMirror keeps unchanged nodes, so they are compared by identity. */

import type { Difference } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import { FILLER, type Layout } from '../layout/layout.ts'
import { countLeaves, isLeaf, leavesBefore, listLeaves, recount, type Span } from '../layout/leaves.ts'
import { sameEnds } from '../same-ends.ts'
import type { Window } from './origins.ts'

/** Counts the leading and trailing leaves that are unchanged and still in the same containers. */
function sameLeaves(old: Node, next: Node): Difference {
  if (isLeaf(old) || isLeaf(next)) return { start: 0, end: 0 }
  const { start, end } = sameEnds(old.children, next.children)
  const isOne = old.childCount === next.childCount && start + end + 1 === old.childCount
  const isInside = isOne && old.child(start).sameMarkup(next.child(start))
  const inner = isInside ? sameLeaves(old.child(start), next.child(start)) : { start: 0, end: 0 }
  return {
    start: leavesBefore(old, start) + inner.start,
    end: countLeaves(old) - leavesBefore(old, old.childCount - end) + inner.end,
  }
}

/** Returns the range of pre-edit leaves that changed, extended to cover whole stored blocks. */
export function changedSpan(layout: Layout, next: Node): Span {
  recount(layout.doc, next)
  const same = sameLeaves(layout.doc, next)
  let [first, end] = [same.start, layout.leafCount - same.end]
  // Include preceding unstored blocks, such as empty cells. Otherwise new content would shift into their place.
  if (first === end || layout.startOf(first) === FILLER) while (layout.startOf(first - 1) === FILLER) first -= 1
  while (isInsideBlock(layout, first)) first -= 1
  while (isInsideBlock(layout, end)) end += 1
  return { first, end }
}

function isInsideBlock(layout: Layout, leaf: number): boolean {
  let next = leaf
  while (layout.startOf(next) === FILLER) next += 1
  return layout.startOf(next) > 0
}

/** Returns the leaves of `doc` that correspond to a span of the old layout, plus one stored block on each side. */
export function windowOf(layout: Layout, { first, end }: Span, doc: Node): Window {
  const added = countLeaves(doc) - layout.leafCount
  const previous = layout.blocksBefore(first) - 1
  const from = previous < 0 ? 0 : layout.leafOf(previous)
  const leaves = listLeaves(doc, { first: from, end: layout.leafOf(layout.blocksBefore(end)) + added + 1 })
  const [start, stop] = [first - from, end + added - from]
  return { before: leaves.slice(0, start), changed: leaves.slice(start, stop), behind: leaves.slice(stop) }
}

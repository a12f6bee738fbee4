/** Editor leaves are text blocks and other blocks without children. Most correspond to one stored block. */
import { type Difference, firstWhere } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import { sameEnds } from '../same-ends.ts'

/** A node, and the position before it. */
export interface Located {
  readonly node: Node
  readonly pos: number
}

export interface Leaf extends Located {
  /** The leaf's index among all leaves of the document. */
  readonly index: number
  /** The enclosing containers, outermost first. Leaves from one `listLeaves` call share these objects. */
  readonly parents: readonly Located[]
}

/** A range from `first` (inclusive) to `end` (exclusive). */
export interface Span {
  readonly first: number
  readonly end: number
}

/** Prefix sums of the leaf counts and sizes of a node's children. The last entries are the totals. */
interface Sums {
  readonly leaves: Uint32Array
  readonly offsets: Uint32Array
}

const NO_SUMS: Sums = { leaves: new Uint32Array(1), offsets: new Uint32Array(1) }

const knownSums = new WeakMap<Node, Sums>()

export const isLeaf = (node: Node): boolean => node.inlineContent || node.childCount === 0

export const countLeaves = (node: Node): number => (isLeaf(node) ? 1 : leavesBefore(node, node.childCount))

export const leavesBefore = (parent: Node, child: number): number => sumsOf(parent).leaves[child] as number

export const offsetOf = (parent: Node, child: number): number => sumsOf(parent).offsets[child] as number

const sumsOf = (node: Node): Sums => knownSums.get(node) ?? addUp(node, NO_SUMS, { start: 0, end: 0 })

/** @param same the number of leading and trailing children that are unchanged since `former` was computed. */
function addUp(node: Node, former: Sums, same: Difference): Sums {
  const sums = {
    leaves: prefixSums(node, countLeaves, former.leaves, same),
    offsets: prefixSums(node, ({ nodeSize }) => nodeSize, former.offsets, same),
  }
  knownSums.set(node, sums)
  return sums
}

function prefixSums(
  { children }: Node,
  sizeOf: (child: Node) => number,
  former: Uint32Array,
  { start, end }: Difference,
): Uint32Array {
  const [last, formerLast] = [children.length - end, former.length - 1 - end]
  let sum = former[start] as number
  const changed = children.slice(start, last).map((child) => {
    sum += sizeOf(child)
    return sum
  })
  if (last === formerLast && changed.every((each, i) => each === former[start + 1 + i])) return former
  const sums = new Uint32Array(children.length + 1)
  sums.set(former.subarray(0, start + 1))
  sums.set(changed, start + 1)
  sums.set(former.subarray(formerLast + 1), last + 1)
  const shift = sum - (former[formerLast] as number)
  if (shift !== 0) for (let i = last + 1; i < sums.length; i += 1) sums[i] = (sums[i] as number) + shift
  return sums
}

/** Derives an edited node's cached leaf counts from its previous version, without visiting unchanged children. */
export function recount(former: Node, node: Node): void {
  const sums = knownSums.get(former)
  if (sums === undefined || knownSums.has(node) || isLeaf(node)) return
  const same = sameEnds(former.children, node.children)
  const [old, next] = [former.children[same.start], node.children[same.start]]
  if (old && next) recount(old, next)
  addUp(node, sums, same)
}

const childReaching = (sums: Uint32Array, value: number): number =>
  firstWhere(sums.length - 1, (child) => (sums[child + 1] as number) > value)

/** The index of the child that contains a leaf, or the child count if `leaf` is out of range. */
export const childWithLeaf = (parent: Node, leaf: number): number => childReaching(sumsOf(parent).leaves, leaf)

/** Lists the leaves in an index range. The range may extend beyond the document. */
export function listLeaves(doc: Node, { first, end }: Span): Leaf[] {
  const found: Leaf[] = []
  const visit = (parent: Node, start: number, before: number, parents: readonly Located[]): void => {
    for (let child = childWithLeaf(parent, first - before); child < parent.childCount; child += 1) {
      const index = before + leavesBefore(parent, child)
      if (index >= end) return
      const [node, pos] = [parent.child(child), start + offsetOf(parent, child)]
      if (isLeaf(node)) found.push({ node, pos, index, parents })
      else visit(node, pos + 1, index, [...parents, { node, pos }])
    }
  }
  if (!isLeaf(doc)) visit(doc, 0, 0, [])
  else if (first <= 0 && end > 0) found.push({ node: doc, pos: -1, index: 0, parents: [] })
  return found
}

export const leafOf = (doc: Node, index: number): Leaf | undefined =>
  listLeaves(doc, { first: index, end: index + 1 })[0]

/** The number of leaves that end at or before a position. */
export function leavesUpTo(doc: Node, position: number): number {
  let [node, offset, count] = [doc as Node | undefined, position, 0]
  while (node !== undefined && !isLeaf(node) && offset >= 0) {
    const child = childReaching(sumsOf(node).offsets, offset)
    offset -= offsetOf(node, child) + 1
    count += leavesBefore(node, child)
    node = node.children[child]
  }
  return count
}

/** Returns the leaf that contains a position, or undefined if the position is between blocks. */
export function leafAt(doc: Node, position: number): Leaf | undefined {
  const leaf = leafOf(doc, leavesUpTo(doc, position))
  return leaf && leaf.pos < position ? leaf : undefined
}

/** The leaves of an editor's document: text blocks, and other blocks without children. Most show one stored block. */
import { firstWhere } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'

/** A node, and the position before it. */
export interface Located {
  readonly node: Node
  readonly pos: number
}

export interface Leaf extends Located {
  /** Its number among the leaves of the document. */
  readonly index: number
  /** The containers around it, the outermost first. Leaves that are listed together share these objects. */
  readonly parents: readonly Located[]
}

/** From `first` to before `end`. */
export interface Span {
  readonly first: number
  readonly end: number
}

/** For each child of a node, and for its end: the number of leaves before it, and its offset. */
interface Sums {
  readonly leaves: Uint32Array
  readonly offsets: Uint32Array
}

const knownSums = new WeakMap<Node, Sums>()

export const isLeaf = (node: Node): boolean => node.inlineContent || node.childCount === 0

export const countLeaves = (node: Node): number => (isLeaf(node) ? 1 : leavesBefore(node, node.childCount))

export const leavesBefore = (parent: Node, child: number): number => sumsOf(parent).leaves[child] as number

export const offsetOf = (parent: Node, child: number): number => sumsOf(parent).offsets[child] as number

function sumsOf(node: Node): Sums {
  const known = knownSums.get(node)
  if (known) return known
  const { children } = node
  const [leaves, offsets] = [new Uint32Array(children.length + 1), new Uint32Array(children.length + 1)]
  for (let i = 0; i < children.length; i += 1) {
    const child = children[i] as Node
    leaves[i + 1] = (leaves[i] as number) + countLeaves(child)
    offsets[i + 1] = (offsets[i] as number) + child.nodeSize
  }
  knownSums.set(node, { leaves, offsets })
  return { leaves, offsets }
}

const childReaching = (sums: Uint32Array, value: number): number =>
  firstWhere(sums.length - 1, (child) => (sums[child + 1] as number) > value)

/** The index of the child that contains a leaf; the number of children if there are fewer leaves. */
export const childWithLeaf = (parent: Node, leaf: number): number => childReaching(sumsOf(parent).leaves, leaf)

/** Lists the leaves in a span, which may reach beyond the document. */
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

/** The leaf that contains a position; undefined between blocks. */
export function leafAt(doc: Node, position: number): Leaf | undefined {
  let [node, offset, index] = [doc, position, 0]
  while (!isLeaf(node)) {
    const child = childReaching(sumsOf(node).offsets, offset)
    offset -= offsetOf(node, child) + 1
    if (offset < 0 || child === node.childCount) return undefined
    index += leavesBefore(node, child)
    node = node.child(child)
  }
  return leafOf(doc, index)
}

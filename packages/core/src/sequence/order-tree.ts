/**
 * A counted B-tree over the spans in document order. Maps a visible index to its span, and a span to the number of
 * visible ids before it, both in O(log n).
 *
 * Like spans, nodes live in one integer array and are identified by their offset. The children of a leaf are spans.
 * Each node stores the number of visible ids below it. Changing a span's weight costs one addition per level, so
 * updates need not be deferred. Neighbours are found through the linked list in `Spans`, which this tree maintains.
 *
 * Nodes are not rebalanced after removals. Spans only disappear when adjacent tombstones merge, a node is freed with
 * its last child, and the height is bounded by the peak number of spans.
 */

import { added, NOTHING_YET } from '../lists.ts'
import { FEW, FILL, KIDS, NODE, NOTHING, SUM, UP, WIDTH } from './order-nodes.ts'
import { grown, LEAF, NEXT, PREV, ROOT, type Spans, WEIGHT } from './spans.ts'

export class OrderTree {
  /** The number of visible ids before the span most recently returned by `find`. */
  before = 0

  readonly #spans: Spans
  /** Node storage. Starts smaller than one full node, to save memory in short sequences. */
  #nodes = new Int32Array(KIDS + FEW)
  #free: number[] = NOTHING_YET
  #used = NODE
  #top = 0
  /** The number of levels above the leaves. */
  #height = 0

  /** Creates a tree that contains only the root span. */
  constructor(spans: Spans) {
    this.#spans = spans
    this.#nodes[FILL] = 1
    this.#nodes[UP] = NOTHING
    this.#nodes[KIDS] = ROOT
  }

  /** Number of visible ids. */
  get total(): number {
    return this.#nodes[this.#top + SUM]!
  }

  /** Changes a span's number of visible ids. */
  add(row: number, delta: number): void {
    const { cells } = this.#spans
    cells[row + WEIGHT]! += delta
    this.#addUp(cells[row + LEAF]!, delta)
  }

  /** Inserts a span after another one. */
  insert(after: number, row: number, weight: number): void {
    this.#spans.link(after, row)
    this.#insertKid(this.#spans.cells[after + LEAF]!, 0, after, row)
    if (weight > 0) this.add(row, weight)
  }

  /** Bulk-loads spans, in order and with their weights set, into a tree that has only the root span. O(n). */
  load(rows: Int32Array): void {
    const { cells } = this.#spans
    if (rows.length >= FEW) this.#complete()
    let kids = new Int32Array(rows.length + 1)
    kids.set(rows, 1)
    for (let i = 0, last = rows[rows.length - 1] ?? ROOT; i < kids.length; i += 1) {
      const row = kids[i]!
      cells[last + NEXT] = row
      cells[row + PREV] = last
      last = row
    }
    for (this.#height = 0; ; this.#height += 1) {
      const nodes = new Int32Array(Math.ceil(kids.length / WIDTH))
      for (let i = 0; i < nodes.length; i += 1) nodes[i] = this.#nodeOf(kids.subarray(i * WIDTH, (i + 1) * WIDTH))
      kids = nodes
      if (nodes.length === 1) break
    }
    this.#top = kids[0]!
    this.#nodes[this.#top + UP] = NOTHING
  }

  /** Creates a node at the current height with the given children. */
  #nodeOf(kids: Int32Array): number {
    const level = this.#height
    const node = level === 0 && kids[0] === ROOT ? this.#top : this.#create()
    const nodes = this.#nodes
    let sum = 0
    for (let i = 0; i < kids.length; i += 1) {
      const kid = kids[i]!
      nodes[node + KIDS + i] = kid
      this.#adopt(kid, level, node)
      sum += level > 0 ? nodes[kid + SUM]! : this.#spans.weight(kid)
    }
    nodes[node + FILL] = kids.length
    nodes[node + SUM] = sum
    return node
  }

  /** Removes a span, which must have no visible ids. */
  remove(row: number): void {
    const nodes = this.#nodes
    let node = this.#spans.cells[row + LEAF]!
    this.#spans.release(row)
    for (let kid = row; ;) {
      const slot = this.#slotOf(node, kid)
      nodes.copyWithin(slot, slot + 1, node + KIDS + nodes[node + FILL]!--)
      if (nodes[node + FILL]! > 0) break
      // An empty node always has a parent, because the leaf that holds the root span is never empty.
      this.#free = added(this.#free, node)
      kid = node
      node = nodes[node + UP]!
    }
    while (this.#height > 0 && nodes[this.#top + FILL] === 1) {
      this.#free = added(this.#free, this.#top)
      this.#top = nodes[this.#top + KIDS]!
      nodes[this.#top + UP] = NOTHING
      this.#height--
    }
  }

  /** Returns the span that contains a visible index, which must be less than `total`. Sets `before`. */
  find(index: number): number {
    const nodes = this.#nodes
    let rest = index
    let node = this.#top
    for (let level = this.#height; level >= 0; level--) {
      const weights = level > 0 ? nodes : this.#spans.cells
      const at = level > 0 ? SUM : WEIGHT
      let slot = node + KIDS
      node = nodes[slot]!
      for (let weight = weights[node + at]!; rest >= weight; weight = weights[node + at]!) {
        rest -= weight
        node = nodes[++slot]!
      }
    }
    this.before = index - rest
    return node
  }

  /** Number of visible ids before a span. */
  rank(row: number): number {
    const nodes = this.#nodes
    const { cells } = this.#spans
    let node = cells[row + LEAF]!
    let before = 0
    for (let slot = node + KIDS; nodes[slot] !== row; slot++) before += cells[nodes[slot]! + WEIGHT]!
    for (let up = nodes[node + UP]!; up !== NOTHING; up = nodes[node + UP]!) {
      for (let slot = up + KIDS; nodes[slot] !== node; slot++) before += nodes[nodes[slot]! + SUM]!
      node = up
    }
    return before
  }

  #slotOf(node: number, kid: number): number {
    const nodes = this.#nodes
    let slot = node + KIDS
    while (nodes[slot] !== kid) slot++
    return slot
  }

  #addUp(from: number, delta: number): void {
    const nodes = this.#nodes
    for (let node = from; node !== NOTHING; node = nodes[node + UP]!) nodes[node + SUM]! += delta
  }

  /** Inserts a child into a node after another child. The caller updates the sums. */
  #insertKid(node: number, level: number, after: number, kid: number): void {
    let target = node
    const fill = this.#nodes[node + FILL]!
    let index = this.#nodes[node + KIDS + fill - 1] === after ? fill : this.#slotOf(node, after) + 1 - node - KIDS
    if (this.#nodes[node + FILL] === WIDTH) {
      // When appending, keep the old node full, because text is mostly typed and loaded from front to back.
      const kept = index === WIDTH ? WIDTH : WIDTH / 2
      const sibling = this.#split(node, level, kept)
      if (index > kept || kept === WIDTH) {
        target = sibling
        index -= kept
      }
    }
    if (target + KIDS + this.#nodes[target + FILL]! >= this.#nodes.length) this.#complete()
    const nodes = this.#nodes
    const slot = target + KIDS + index
    for (let to = target + KIDS + nodes[target + FILL]!++; to > slot; to--) nodes[to] = nodes[to - 1]!
    nodes[slot] = kid
    this.#adopt(kid, level, target)
  }

  #adopt(kid: number, level: number, node: number): void {
    if (level > 0) this.#nodes[kid + UP] = node
    else this.#spans.cells[kid + LEAF] = node
  }

  /** Moves all but the first `kept` children to a new right sibling. */
  #split(node: number, level: number, kept: number): number {
    const sibling = this.#create()
    const nodes = this.#nodes
    let moved = 0
    for (let index = kept; index < WIDTH; index++) {
      const kid = nodes[node + KIDS + index]!
      nodes[sibling + KIDS + index - kept] = kid
      this.#adopt(kid, level, sibling)
      moved += level > 0 ? nodes[kid + SUM]! : this.#spans.weight(kid)
    }
    nodes[sibling + FILL] = WIDTH - kept
    nodes[node + FILL] = kept
    if (node === this.#top) this.#raise()
    // The sibling may end up under a different parent, so add its weight only after linking it.
    this.#addUp(node, -moved)
    this.#insertKid(this.#nodes[node + UP]!, level + 1, node, sibling)
    this.#addUp(sibling, moved)
    return sibling
  }

  /** Adds a level to the tree by creating a new root node. */
  #raise(): void {
    const above = this.#create()
    const nodes = this.#nodes
    nodes[above + FILL] = 1
    nodes[above + UP] = NOTHING
    nodes[above + SUM] = nodes[this.#top + SUM]!
    nodes[above + KIDS] = this.#top
    nodes[this.#top + UP] = above
    this.#top = above
    this.#height++
  }

  /** Grows the initial, undersized node to full size. */
  #complete(): void {
    this.#nodes = grown(this.#nodes, NODE)
  }

  /** Allocates an empty node. */
  #create(): number {
    let node = this.#free.pop()
    if (node === undefined) {
      node = this.#used
      this.#used += NODE
      if (node === this.#nodes.length) this.#nodes = grown(this.#nodes)
    }
    this.#nodes[node + SUM] = 0
    return node
  }
}

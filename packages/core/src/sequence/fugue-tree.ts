/**
 * The Fugue tree (Weidner & Kleppmann, "The Art of the Fugue", 2023), stored as spans.
 *
 * Every id has a parent and a side. Document order is the in-order traversal: left children, the id, right children.
 * Siblings on one side ascend by actor, then counter. `Spans` links the spans in that order. Each span also refers to
 * the left children of its first id and the right children of its last id:
 *
 *   ROOT (none) | handle of the only child | -1 - index of a group
 *
 * A group is a sorted array of two or more children on one side of an id, which results from concurrent inserts at one
 * position. References stay valid, because a span only disappears by merging into its predecessor, which is its parent
 * and takes over its children.
 *
 * Placing a new sibling requires finding the end of a neighbouring sibling's subtree. Subtrees can be deep (n prepends
 * create a path of length n), so `#beyond` searches from both sides at once. An insertion costs O(log n) amortised for
 * any tree shape, plus shifting the group's array.
 */
import { firstWhere } from '../lists.ts'
import { assert } from './assert.ts'
import { IdIndex } from './id-index.ts'
import { OrderTree } from './order-tree.ts'
import { CHILDREN, COUNT, COUNTER, PARENT_ACTOR, PARENT_COUNTER, RIGHT, ROOT, SIDE, Spans } from './spans.ts'

const NO_SLOT = -1

export type CompareActors = (a: number, b: number) => number

export class FugueTree {
  declare readonly spans: Spans
  declare readonly order: OrderTree
  declare readonly ids: IdIndex
  readonly #compareActors: CompareActors
  readonly #groups: number[][] = []
  /** The sibling index found by `place`, cached for the following `register` call. */
  #slot = NO_SLOT

  constructor(compareActors: CompareActors) {
    this.#compareActors = compareActors
    this.spans = new Spans()
    this.order = new OrderTree(this.spans)
    this.ids = new IdIndex(this.spans)
  }

  /** Splits a span if needed, so that the id at offset `at` can take a child on `side`. Returns that id's span. */
  expose(row: number, at: number, side: number): number {
    if (side === RIGHT) {
      if (at + 1 < this.spans.count(row)) this.#cut(row, at + 1)
      return row
    }
    assert(row !== ROOT, 'the root has a left child')
    return at > 0 ? this.#cut(row, at) : row
  }

  /** Returns the span after which to insert a new child of `parent`. */
  place(parent: number, side: number, actor: number, counter: number): number {
    this.#slot = NO_SLOT
    if (this.spans.cells[parent + CHILDREN + side] !== ROOT) {
      const siblings = this.children(parent, side)
      this.#slot = this.#lowerBound(siblings, actor, counter)
      const inner = siblings[this.#slot - side]
      if (inner !== undefined) return this.#beyond(inner, side)
    }
    return side === RIGHT ? parent : this.spans.prev(parent)
  }

  /** Inserts a run after a span, as a child of the first (left) or last (right) id of the span `parent`. */
  insert(
    after: number,
    parent: number,
    side: number,
    actor: number,
    counter: number,
    count: number,
    deleted: boolean,
  ): number {
    const { spans } = this
    const parentCounter = spans.counter(parent) + (side === RIGHT ? spans.count(parent) - 1 : 0)
    const row = spans.create(actor, counter, count, spans.actor(parent), parentCounter, side)
    // Index the span first: this throws on duplicate ids before the tree is modified.
    this.ids.add(row)
    this.order.insert(after, row, deleted ? 0 : count)
    this.register(row, parent, side)
    return row
  }

  /**
   * Deletes visible ids of a span and merges adjacent tombstones. Because `row` may be merged away, returns a span that
   * starts at the same visible position.
   */
  erase(row: number, from: number, count: number): number {
    const { spans, order } = this
    if (from + count < spans.count(row)) {
      const former = spans.prev(row)
      if (from === 0 && this.#joins(former, row, former)) {
        this.#slide(former, row, count)
        order.add(row, -count)
        return row
      }
      this.#cut(row, from + count)
    }
    if (from === 0) return this.#eraseWhole(row)
    const following = spans.next(row)
    if (this.#joins(row, following, following)) {
      this.#slide(row, following, -count)
      order.add(row, -count)
    } else this.#eraseWhole(this.#cut(row, from))
    return row
  }

  /** Returns a span's left or right children, in order. */
  children(row: number, side: number): readonly number[] {
    const reference = this.spans.cells[row + CHILDREN + side]!
    return reference < 0 ? this.#groups[-1 - reference]! : reference === ROOT ? [] : [reference]
  }

  /** Splits a span before offset `at` and returns the second part. The first part keeps the handle. */
  #cut(row: number, at: number): number {
    const { spans, order } = this
    const actor = spans.actor(row)
    const counter = spans.counter(row) + at
    const count = spans.count(row) - at
    const deleted = spans.weight(row) === 0
    spans.cells[row + COUNT] = at
    if (!deleted) order.add(row, -count)
    const rest = spans.create(actor, counter, count, actor, counter - 1, RIGHT)
    order.insert(row, rest, deleted ? 0 : count)
    const { cells } = spans
    cells[rest + CHILDREN + RIGHT] = cells[row + CHILDREN + RIGHT]!
    cells[row + CHILDREN + RIGHT] = rest
    this.ids.add(rest)
    return rest
  }

  /** Deletes a whole span. Returns `row`, or the previous span if `row` was merged into it. */
  #eraseWhole(row: number): number {
    const { spans, order } = this
    order.add(row, -spans.count(row))
    const former = spans.prev(row)
    const following = spans.next(row)
    if (this.#joins(row, following, following)) this.#absorb(row, following)
    if (!this.#joins(former, row, former)) return row
    this.#absorb(former, row)
    return former
  }

  /** Merges the span `following` into the deleted span `row`. */
  #absorb(row: number, following: number): void {
    const { spans } = this
    const { cells } = spans
    this.ids.remove(following)
    cells[row + COUNT]! += spans.count(following)
    cells[row + CHILDREN + RIGHT] = cells[following + CHILDREN + RIGHT]!
    this.order.remove(following)
  }

  /** Shifts the boundary between two adjacent spans by `by` ids. The id index needs no update. */
  #slide(row: number, following: number, by: number): void {
    const { cells } = this.spans
    cells[row + COUNT]! += by
    cells[following + COUNTER]! += by
    cells[following + PARENT_COUNTER]! += by
    cells[following + COUNT]! -= by
  }

  /** Whether two spans can exchange ids: `following` continues `row` as its only child, and `other` is deleted. */
  #joins(row: number, following: number, other: number): boolean {
    const { spans } = this
    const isOnlyChild = spans.cells[row + CHILDREN + RIGHT] === following
    return isOnlyChild && spans.weight(other) === 0 && spans.follows(following, row)
  }

  /** Adds a span to the children of its parent. */
  register(row: number, parent: number, side: number): void {
    const { spans } = this
    const { cells } = spans
    const at = parent + CHILDREN + side
    const reference = cells[at]!
    if (reference === ROOT) cells[at] = row
    else {
      const group = reference < 0 ? this.#groups[-1 - reference]! : [reference]
      if (reference > 0) cells[at] = -this.#groups.push(group)
      const slot = this.#slot === NO_SLOT ? this.#lowerBound(group, spans.actor(row), spans.counter(row)) : this.#slot
      group.splice(slot, 0, row)
    }
    this.#slot = NO_SLOT
  }

  /**
   * Returns the last span of a child's subtree (right side), or the span before its first (left side).
   *
   * Two walkers search for the same gap in lockstep. The inner one descends through the child's outermost children. The
   * outer one climbs until there is a next sibling, then descends through that sibling's innermost children. The first
   * to arrive ends the search, so a call costs twice the shorter path. This is O(log n) amortised: the new sibling has
   * no subtree and separates the two paths, so another walk of that length first needs as many new ids.
   */
  #beyond(child: number, side: number): number {
    const { spans } = this
    const { cells } = spans
    const inside = (row: number): number => (side === RIGHT ? row : spans.prev(row))
    const outside = (row: number): number => (side === RIGHT ? spans.prev(row) : row)
    let inner = child
    let outer = child
    for (let rising = true; ;) {
      const below = this.#outermost(inner, side)
      if (below === ROOT) return inside(inner)
      inner = below
      if (!rising) {
        const nearer = this.#outermost(outer, 1 - side)
        if (nearer === ROOT) return outside(outer)
        outer = nearer
        continue
      }
      const parent = this.ids.floor(cells[outer + PARENT_ACTOR]!, spans.parentCounter(outer))
      const sibling = this.#sibling(parent, outer, side)
      if (sibling !== ROOT) {
        outer = sibling
        rising = false
      } else if (cells[outer + SIDE] !== side || parent === ROOT) {
        // The span list is circular, so the root also follows its own last child.
        return outside(parent)
      } else outer = parent
    }
  }

  /** Returns a span's last right child or first left child, depending on `side`. */
  #outermost(row: number, side: number): number {
    const reference = this.spans.cells[row + CHILDREN + side]!
    return reference < 0 ? this.#groups[-1 - reference]!.at(-side)! : reference
  }

  /** Returns a span's adjacent sibling in the given direction, or `ROOT` if there is none. */
  #sibling(parent: number, row: number, towards: number): number {
    const { spans } = this
    const siblings = this.children(parent, spans.cells[row + SIDE]!)
    if (siblings.length < 2) return ROOT
    const index = this.#lowerBound(siblings, spans.actor(row), spans.counter(row))
    return siblings[towards === RIGHT ? index + 1 : index - 1] ?? ROOT
  }

  #lowerBound(group: readonly number[], actor: number, counter: number): number {
    const { spans } = this
    return firstWhere(group.length, (i) => {
      const row = group[i]!
      const by = spans.actor(row)
      return (by === actor ? spans.counter(row) - counter : this.#compareActors(by, actor)) >= 0
    })
  }
}

/**
 * Storage for the spans of a sequence, one row per span. A span is a range of ids that are adjacent in the document.
 *
 * A span holds ids of one actor with consecutive counters, each the right child of the previous one, all visible or all
 * deleted. Two further rules let tree walks operate on whole spans:
 * - only the first id of a span may have left children (others would lie between two ids of the span);
 * - only the last id of a span may have right children other than its successor in the span.
 *
 * All rows are in one array of 32-bit cells. A row's handle is the index of its first cell; after a split the first
 * part keeps the handle. Row 0 is the root: a deleted sentinel id (-1, 0) that precedes and is an ancestor of all ids.
 *
 * Cost: 48 bytes per span, one array per sequence. Rows beat columns here, because an edit uses most cells of a few
 * spans: one cache line instead of ten. A dozen arrays would also cost a short text 4 kB.
 */

/** Handle of the root span. In a child reference it means "no child", since the root is never a child. */
export const ROOT = 0

/** The side of its parent on which a child is attached. */
export const LEFT = 0
export const RIGHT = 1

/** Cell offsets within a row. Counters are unsigned 32-bit values, so read them through the methods below. */
const ACTOR = 0
export const COUNTER = 1
export const COUNT = 2
/** The parent and side of the span's first id. */
export const PARENT_ACTOR = 3
export const PARENT_COUNTER = 4
export const SIDE = 5
/** Two cells: the first id's left children and the last id's right children. See `FugueTree` for the encoding. */
export const CHILDREN = 6
/** Neighbours in document order, as a circular list through the root. */
export const NEXT = 8
export const PREV = 9
/** The number of visible ids: the span's length, or 0 if it is deleted. `OrderTree` maintains this and `LEAF`. */
export const WEIGHT = 10
export const LEAF = 11
/** The number of cells per row. */
export const ROW = 12

const ROWS_MIN = 2

export class Spans {
  cells: Int32Array = new Int32Array(ROWS_MIN * ROW)
  #used = ROW
  /** The head of the list of free rows, which are linked through `NEXT`. */
  #free = ROOT

  constructor() {
    this.cells[ACTOR] = -1
    this.cells[COUNT] = 1
    this.cells[SIDE] = RIGHT
  }

  actor(row: number): number {
    return this.cells[row + ACTOR]!
  }

  /** Counter of the first id. */
  counter(row: number): number {
    return this.cells[row + COUNTER]! >>> 0
  }

  /** The number of ids in the span. */
  count(row: number): number {
    return this.cells[row + COUNT]! >>> 0
  }

  parentCounter(row: number): number {
    return this.cells[row + PARENT_COUNTER]! >>> 0
  }

  next(row: number): number {
    return this.cells[row + NEXT]!
  }

  prev(row: number): number {
    return this.cells[row + PREV]!
  }

  weight(row: number): number {
    return this.cells[row + WEIGHT]!
  }

  holds(row: number, actor: number, counter: number): boolean {
    const offset = counter - this.counter(row)
    return this.actor(row) === actor && offset >= 0 && offset < this.count(row)
  }

  /** Whether the first id of `row` directly follows the last id of `former`. */
  follows(row: number, former: number): boolean {
    return this.actor(row) === this.actor(former) && this.counter(row) === this.counter(former) + this.count(former)
  }

  /** Whether a span's first id has the default placement in a run: right child of the same actor's previous id. */
  isImplied(row: number): boolean {
    const { cells } = this
    return (
      cells[row + PARENT_ACTOR] === cells[row + ACTOR] &&
      this.parentCounter(row) === this.counter(row) - 1 &&
      cells[row + SIDE] === RIGHT
    )
  }

  /** Allocates a row without neighbours, children or weight. */
  create(
    actor: number,
    counter: number,
    count: number,
    parentActor: number,
    parentCounter: number,
    side: number,
  ): number {
    let row = this.#free
    if (row !== ROOT) this.#free = this.next(row)
    else {
      row = this.#used
      this.#used += ROW
      if (row >= this.cells.length) this.cells = grown(this.cells)
    }
    const { cells } = this
    cells[row + ACTOR] = actor
    cells[row + COUNTER] = counter
    cells[row + COUNT] = count
    cells[row + PARENT_ACTOR] = parentActor
    cells[row + PARENT_COUNTER] = parentCounter
    cells[row + SIDE] = side
    return row
  }

  /** Makes room for more rows. */
  reserve(rows: number): void {
    const needed = this.#used + rows * ROW
    if (needed <= this.cells.length) return
    // Leave spare capacity, because a loaded document is likely to be edited.
    this.cells = grown(this.cells, (needed / ROW + ROWS_MIN + (rows >>> 3)) * ROW)
  }

  /** Links a row after another one. */
  link(after: number, row: number): void {
    const { cells } = this
    const following = this.next(after)
    cells[after + NEXT] = row
    cells[row + PREV] = after
    cells[row + NEXT] = following
    cells[following + PREV] = row
  }

  /** Unlinks a row, which can then be reused. */
  release(row: number): void {
    const { cells } = this
    cells[this.prev(row) + NEXT] = this.next(row)
    cells[this.next(row) + PREV] = this.prev(row)
    cells.fill(0, row, row + ROW)
    cells[row + NEXT] = this.#free
    this.#free = row
  }
}

/** Returns a longer copy. Declared here, because bundlers inline constants only from modules without imports. */
export function grown(cells: Int32Array, length: number = 2 * cells.length): Int32Array<ArrayBuffer> {
  const copy = new Int32Array(length)
  copy.set(cells)
  return copy
}

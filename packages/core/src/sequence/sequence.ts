/**
 * The order and visibility of the ids in a list or text. Content is stored elsewhere, by visible position.
 *
 * The algorithm is plain Fugue (Weidner & Kleppmann, "The Art of the Fugue", 2023). Concurrent runs at one position do
 * not interleave, whether written forwards or backwards, and an insert into a concurrently deleted range survives. The
 * state is a set of (id, placement, deleted): equal sets give the same order and runs, regardless of the order of
 * integration. Ties are broken by `compareActors`, never by actor index.
 *
 * Cost: O(log n) per operation in the number of spans (ranges of consecutive ids, see spans.ts), O(1) for repeated
 * edits at one position, and about 65 bytes per span. An editing trace of 260,000 keystrokes produces 12,400 spans.
 *
 * A cursor caches the last span and the number of visible ids before it. In editing traces, 96% of edits extend a run
 * and 90% are within 64 characters of the previous edit, so most calls find their span at or near the cursor.
 *
 * Not implemented here: FugueMax (its stronger guarantee costs another origin per run), moves (see
 * `kernel/lists/moves.ts`), and purging tombstones (unsound while another replica may still insert next to one; a
 * deleted run costs O(1)).
 *
 * Callers must pass known parents and new ids; violations throw where they are cheap to detect. Visitors must not call
 * back into the sequence.
 */
import { FAST_PATHS } from '../fast-paths.ts'
import { assert } from './assert.ts'
import { loadTree } from './bulk-load.ts'
import { type CompareActors, FugueTree } from './fugue-tree.ts'
import type { RunColumns } from './run-columns.ts'
import { type RunVisitor, visitRun } from './runs.ts'
import { CHILDREN, COUNT, LEFT, NEXT, PARENT_ACTOR, PREV, RIGHT, ROOT, SIDE, type Spans, WEIGHT } from './spans.ts'

/** The parent of an id and the side it is attached to. The root is (-1, 0) and has only right children. */
export interface Placement {
  readonly parentActor: number
  readonly parentCounter: number
  /** 0 for a left child, 1 for a right child. */
  readonly side: 0 | 1
}

/** An element id. Mutable, so that hot loops can reuse one object. */
export interface SequenceId {
  actor: number
  counter: number
}

/** A range of consecutive visible ids. */
export interface VisibleRun {
  readonly actor: number
  readonly counter: number
  readonly count: number
  readonly position: number
  readonly parentActor: number
  readonly parentCounter: number
  readonly side: 0 | 1
}

const COUNTER_MAX = 2 ** 32 - 1
const LENGTH_MAX = 2 ** 31 - 1

/** Maximum number of spans to walk from the cursor before searching the tree instead. */
const STEPS_MAX = 8

export class Sequence {
  readonly #compareActors: CompareActors
  #tree: FugueTree
  #spans: Spans
  #idCount = 0
  /** The cursor: a span, and the number of visible ids before it. */
  #row = ROOT
  #start = 0

  /** `compareActors` must order actor indices consistently by their actor ids. */
  constructor(compareActors: CompareActors, tree: FugueTree = new FugueTree(compareActors)) {
    this.#compareActors = compareActors
    this.#tree = tree
    this.#spans = tree.spans
  }

  /** Builds a sequence from untrusted runs. Throws if they do not form a tree. O(n log n) in the number of runs. */
  static load(runs: RunColumns, compareActors: CompareActors): Sequence {
    const sequence = new Sequence(compareActors, loadTree(runs, compareActors))
    for (const count of runs.counts) sequence.#idCount += count
    return sequence
  }

  /** Number of visible ids. */
  get length(): number {
    return this.#tree.order.total
  }

  /** Number of ids, deleted ones included. */
  get idCount(): number {
    return this.#idCount
  }

  clear(): void {
    this.#tree = new FugueTree(this.#compareActors)
    this.#spans = this.#tree.spans
    this.#idCount = 0
    this.rewind()
  }

  /** Moves the cursor to the start. Call after changing the tree directly. @internal */
  rewind(): void {
    this.#row = ROOT
    this.#start = 0
  }

  /** Whether the id is known, deleted or not. */
  has(actor: number, counter: number): boolean {
    return this.#locate(actor, counter) >= 0
  }

  /** Inserts `count` local ids, starting with `counter`, at a visible position. */
  insert(position: number, actor: number, counter: number, count: number): void {
    if (position === this.#start + this.#spans.weight(this.#row) && this.extend(actor, counter, count) >= 0) return
    this.#checkRange(position, 0)
    if (position > 0) this.#seek(position - 1)
    else this.#moveTo(ROOT, 0)
    this.#insertHere(position > 0 ? position - 1 - this.#start : 0, actor, counter, count)
  }

  /** Inserts local ids directly after a known id, which may be deleted. Pass (-1, 0) to insert at the start. */
  insertAfter(
    refActor: number,
    refCounter: number,
    actor: number,
    counter: number,
    count: number,
  ): { placement: Placement; position: number } {
    const row = this.#find(refActor, refCounter)
    this.#moveTo(row, this.#rank(row))
    const offset = refCounter - this.#spans.counter(row)
    const position = this.#start + (this.#spans.weight(row) === 0 ? 0 : offset + 1)
    this.#insertHere(offset, actor, counter, count)
    return { placement: this.placementOf(actor, counter), position }
  }

  /**
   * Integrates a run from another replica. The placement applies to the first id; each later id is the right child of
   * its predecessor. Returns the run's visible position, which is meaningless for a deleted run.
   */
  integrate(actor: number, counter: number, count: number, placement: Placement, deleted: boolean): number {
    const { parentActor, parentCounter, side } = placement
    const spans = this.#spans
    this.#admit(counter, count, deleted)
    const holder = this.#find(parentActor, parentCounter)
    const parent = this.#tree.expose(holder, parentCounter - spans.counter(holder), side)
    const after = this.#tree.place(parent, side, actor, counter)
    const start = deleted ? 0 : this.#rank(after)
    const position = start + spans.weight(after)
    const row = this.#put(after, parent, side, actor, counter, count, deleted)
    if (!deleted) this.#moveTo(row, row === after ? start : position)
    return position
  }

  /**
   * Fast path for typing: appends ids that continue the span at the cursor, and returns their position. Otherwise
   * changes nothing and returns -1.
   */
  extend(actor: number, counter: number, count = 1): number {
    const spans = this.#spans
    const row = this.#row
    const weight = spans.weight(row)
    const goesOn = spans.actor(row) === actor && spans.counter(row) + weight === counter
    if (!FAST_PATHS || weight === 0 || !goesOn || spans.cells[row + CHILDREN + RIGHT] !== ROOT) return -1
    this.#admit(counter, count, false)
    spans.cells[row + COUNT] = weight + count
    this.#tree.order.add(row, count)
    this.#idCount += count
    return this.#start + weight
  }

  /** Returns an id's position if the cursor's span ends with that id and has at least two ids. Otherwise -1. */
  typedAt(actor: number, counter: number): number {
    const spans = this.#spans
    const row = this.#row
    const weight = spans.weight(row)
    const isLast = weight > 1 && spans.actor(row) === actor && spans.counter(row) + weight - 1 === counter
    return FAST_PATHS && isLast ? this.#start + weight - 1 : -1
  }

  /** Deletes `count` visible ids at a position and reports each deleted run to `visit`. */
  delete(position: number, count: number, visit: (actor: number, counter: number, count: number) => void): void {
    this.#checkRange(position, count)
    const spans = this.#spans
    for (let rest = count; rest > 0;) {
      this.#seek(position)
      const row = this.#row
      const from = position - this.#start
      const size = Math.min(rest, spans.count(row) - from)
      const actor = spans.actor(row)
      const counter = spans.counter(row) + from
      this.#row = this.#tree.erase(row, from, size)
      rest -= size
      visit(actor, counter, size)
    }
  }

  /**
   * Deletes a range of ids, skipping tombstones. Reports the visible ranges to remove from the content; each position
   * assumes that the earlier ranges have been removed.
   */
  remove(actor: number, counter: number, count: number, visit: (position: number, count: number) => void): void {
    const spans = this.#spans
    for (let next = counter, end = counter + count; next < end;) {
      const row = this.#find(actor, next)
      const from = next - spans.counter(row)
      const size = Math.min(end - next, spans.count(row) - from)
      next += size
      if (spans.weight(row) === 0) continue
      const start = this.#rank(row)
      this.#moveTo(this.#tree.erase(row, from, size), start)
      visit(start + from, size)
    }
  }

  /** Returns the id at a visible position. Pass `id` to reuse an object. */
  idAt(position: number, id: SequenceId = { actor: 0, counter: 0 }): SequenceId {
    this.#checkRange(position, 1)
    this.#seek(position)
    id.actor = this.#spans.actor(this.#row)
    id.counter = this.#spans.counter(this.#row) + position - this.#start
    return id
  }

  /** Returns the number of ids from a position to the end of its span. These ids have consecutive counters. */
  stretchAt(position: number): number {
    this.#checkRange(position, 1)
    this.#seek(position)
    return this.#spans.count(this.#row) - (position - this.#start)
  }

  /** Returns the position of an id. For a deleted id, returns the position that it would have if visible. */
  positionOf(actor: number, counter: number): number {
    const row = this.#find(actor, counter)
    return this.#rank(row) + (this.#spans.weight(row) === 0 ? 0 : counter - this.#spans.counter(row))
  }

  isVisible(actor: number, counter: number): boolean {
    return this.#spans.weight(this.#find(actor, counter)) > 0
  }

  placementOf(actor: number, counter: number): Placement {
    const spans = this.#spans
    const row = this.#find(actor, counter)
    if (counter > spans.counter(row)) return { parentActor: actor, parentCounter: counter - 1, side: RIGHT }
    return {
      parentActor: spans.cells[row + PARENT_ACTOR]!,
      parentCounter: spans.parentCounter(row),
      side: spans.cells[row + SIDE] as 0 | 1,
    }
  }

  /** Returns the first counter of the span that contains an id. */
  firstOf(actor: number, counter: number): number {
    return this.#spans.counter(this.#find(actor, counter))
  }

  /** Visits the maximal runs in document order. Each run is entirely visible or entirely deleted. */
  forEachRun(visit: RunVisitor): void {
    const spans = this.#spans
    for (let row = spans.next(ROOT); row !== ROOT;) row = spans.next(visitRun(spans, row, 0, COUNTER_MAX, visit))
  }

  /**
   * Visits one actor's runs, clipped to the counters `first..last`, in counter order. The content of each visible run
   * is contiguous and starts at its `positionOf`.
   */
  forEachRunOf(actor: number, first: number, last: number, visit: RunVisitor): void {
    const spans = this.#spans
    const { ids } = this.#tree
    for (let next = first; next <= last;) {
      const row = FAST_PATHS && spans.holds(this.#row, actor, next) ? this.#row : ids.ceil(actor, next)
      if (spans.actor(row) !== actor || spans.counter(row) > last) return
      const end = visitRun(spans, row, Math.max(next - spans.counter(row), 0), last, visit)
      next = spans.counter(end) + spans.count(end)
    }
  }

  /** Whether consecutive ids are all known and in one span. */
  hasAll(actor: number, counter: number, count: number): boolean {
    const row = this.#locate(actor, counter)
    return row >= 0 && counter + count <= this.#spans.counter(row) + this.#spans.count(row)
  }

  /** Returns an actor's ids in `first..last` if they form one visible run in the span at the cursor. */
  runAt(actor: number, first: number, last: number): VisibleRun | undefined {
    const spans = this.#spans
    const row = this.#row
    const start = spans.counter(row)
    // Check only the span at the cursor, which is where the last edit happened.
    if (!FAST_PATHS || !spans.holds(row, actor, last) || spans.weight(row) === 0) return undefined
    if (start > first) {
      const former = this.#tree.ids.floor(actor, start - 1)
      if (spans.actor(former) === actor && spans.counter(former) + spans.count(former) > first) return undefined
    }
    const { cells } = spans
    const counter = Math.max(first, start)
    const inner = counter > start
    return {
      actor,
      counter,
      count: last - counter + 1,
      position: this.#start + counter - start,
      parentActor: inner ? actor : cells[row + PARENT_ACTOR]!,
      parentCounter: inner ? counter - 1 : spans.parentCounter(row),
      side: inner ? RIGHT : (cells[row + SIDE] as 0 | 1),
    }
  }

  /** Returns the indices of all actors with ids in this sequence, ascending. O(actors log n). */
  actors(): number[] {
    const spans = this.#spans
    const { ids } = this.#tree
    const actors: number[] = []
    for (let row = ids.ceil(0, 1); row !== ROOT; row = ids.ceil(spans.actor(row) + 1, 1)) actors.push(spans.actor(row))
    return actors
  }

  /** Appends an actor's ids to `runs`, in counter order. */
  collect(runs: RunColumns, actor: number): void {
    const spans = this.#spans
    const { cells } = spans
    const { ids } = this.#tree
    for (let row = ids.ceil(actor, 1); spans.actor(row) === actor; row = ids.next()) {
      const deleted = spans.weight(row) === 0
      const parentActor = cells[row + PARENT_ACTOR]!
      const side = cells[row + SIDE] as 0 | 1
      runs.add(actor, spans.counter(row), spans.count(row), deleted, parentActor, spans.parentCounter(row), side)
    }
  }

  /** Exposes the internal state to tests and to code that reads tombstones. */
  inspect(): { tree: FugueTree; idCount: number; row: number; start: number } {
    return { tree: this.#tree, idCount: this.#idCount, row: this.#row, start: this.#start }
  }

  /** Inserts new ids after the id at `offset` in the cursor's span. */
  #insertHere(offset: number, actor: number, counter: number, count: number): void {
    this.#admit(counter, count, false)
    const spans = this.#spans
    const row = this.#row
    this.#tree.expose(row, offset, RIGHT)
    // Fugue's rule: if the left origin has no right child, the new id becomes its right child. Otherwise the new id
    // becomes the left child of the next id (the right origin), which has no left children yet.
    const side = spans.cells[row + CHILDREN + RIGHT] === ROOT ? RIGHT : LEFT
    const end = this.#start + spans.weight(row)
    const created = this.#put(row, side === RIGHT ? row : spans.next(row), side, actor, counter, count, false)
    if (created !== row) this.#moveTo(created, end)
  }

  /** Adds a run after the span `after`, or extends the parent if the run continues it. Returns the run's span. */
  #put(
    after: number,
    parent: number,
    side: number,
    actor: number,
    counter: number,
    count: number,
    deleted: boolean,
  ): number {
    const spans = this.#spans
    let row = parent
    if (
      side === RIGHT &&
      spans.cells[parent + CHILDREN + RIGHT] === ROOT &&
      spans.actor(parent) === actor &&
      spans.counter(parent) + spans.count(parent) === counter &&
      (spans.weight(parent) === 0) === deleted
    ) {
      spans.cells[parent + COUNT]! += count
      if (!deleted) this.#tree.order.add(parent, count)
    } else row = this.#tree.insert(after, parent, side, actor, counter, count, deleted)
    this.#idCount += count
    return row
  }

  #checkRange(position: number, count: number): void {
    const isWhole = position >>> 0 === position && count >>> 0 === count
    assert(isWhole && position + count <= this.length, 'position out of range')
  }

  #admit(counter: number, count: number, deleted: boolean): void {
    assert(counter >= 1 && count >= 1 && counter + count - 1 <= COUNTER_MAX, 'counter out of range')
    assert(deleted || this.length + count <= LENGTH_MAX, 'too long')
  }

  /** The span that holds the id, or -1. */
  #locate(actor: number, counter: number): number {
    if (FAST_PATHS && this.#spans.holds(this.#row, actor, counter)) return this.#row
    const row = this.#tree.ids.floor(actor, counter)
    return this.#spans.holds(row, actor, counter) ? row : -1
  }

  /** The span that holds a known id. */
  #find(actor: number, counter: number): number {
    const row = this.#locate(actor, counter)
    assert(row >= 0, 'unknown id')
    return row
  }

  /** Number of visible ids before a span. */
  #rank(row: number): number {
    return FAST_PATHS && row === this.#row ? this.#start : this.#tree.order.rank(row)
  }

  #moveTo(row: number, start: number): void {
    this.#row = row
    this.#start = start
  }

  /** Moves the cursor to the span that contains a visible position. */
  #seek(position: number): void {
    const { cells } = this.#spans
    let row = this.#row
    let start = this.#start
    for (let steps = FAST_PATHS ? 0 : STEPS_MAX; steps < STEPS_MAX; steps++) {
      if (position < start) {
        row = cells[row + PREV]!
        start -= cells[row + WEIGHT]!
      } else if (position < start + cells[row + WEIGHT]!) {
        this.#moveTo(row, start)
        return
      } else {
        start += cells[row + WEIGHT]!
        row = cells[row + NEXT]!
      }
    }
    const found = this.#tree.order.find(position)
    this.#moveTo(found, this.#tree.order.before)
  }
}

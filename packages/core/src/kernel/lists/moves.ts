/**
 * Moves of list elements. An element keeps the id it was created with. Each move creates a slot, an additional id for
 * the new position, and the move with the largest timestamp wins (Kleppmann, "Moving elements in list CRDTs", 2020). So
 * concurrent moves converge on one position, and edits and deletions follow the element wherever it moves.
 *
 * A losing slot never becomes visible again, because the winning timestamp only grows. Space: one entry per move.
 */

import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import { firstWhere } from '../../lists.ts'
import type { ElementRun } from '../../revocable/marks.ts'
import type { Sequence } from '../../sequence/sequence.ts'
import { Copies } from '../copies.ts'
import type { Site } from '../site.ts'

export interface Move {
  /** The id of the element's new position. */
  readonly slot: number
  /** The id that the element was created with. */
  readonly element: number
  /** Microseconds since 1970. */
  readonly time: number
}

/** Empty collections shared by all lists without moves. Never modified. */
const NO_MOVES: Map<number, Move> = new Map()
const NO_SLOTS: Map<number, number> = new Map()
const NO_ELEMENTS: Set<number> = new Set()

/** Maximum number of ids that one alias covers. Larger counts are clamped. */
export const ALIAS_IDS_MAX = 4096

export class Moves {
  /** If this list is a copy, maps the original list's ids to their replacements (see `aliases.ts`). */
  aliases: Copies | undefined
  #bySlot: Map<number, Move> = NO_MOVES
  /** The current position id of each moved element, or the element's own id until one of its moves takes effect. */
  #slots: Map<number, number> = NO_SLOTS
  #deleted: Set<number> = NO_ELEMENTS
  /** Sorted move targets and moved elements, for range queries. Built on demand and invalidated by each move. */
  #sorted: readonly [slots: readonly number[], elements: readonly number[]] | undefined

  get size(): number {
    return this.#bySlot.size
  }

  all(): Iterable<Move> {
    return this.#bySlot.values()
  }

  /** Elements that were moved and deleted. */
  deleted(): Iterable<number> {
    return this.#deleted
  }

  at(slot: number): Move | undefined {
    return this.#bySlot.get(slot)
  }

  /** Returns the element that was moved to position `id`, or `id` itself if it is not a move target. */
  elementOf(id: number): number {
    return this.#bySlot.get(id)?.element ?? id
  }

  /** Returns the id of an element's current position, which is its own id if it was never moved. */
  slotOf(element: number): number {
    return this.#slots.get(element) ?? element
  }

  isMoved(element: number): boolean {
    return this.#slots.has(element)
  }

  isDeleted(element: number): boolean {
    return this.#deleted.has(element)
  }

  add(move: Move): void {
    if (this.#bySlot === NO_MOVES) {
      this.#bySlot = new Map()
      this.#slots = new Map()
      this.#deleted = new Set()
    }
    this.#bySlot.set(move.slot, move)
    this.#sorted = undefined
    if (!this.#slots.has(move.element)) this.#slots.set(move.element, move.element)
    const former = this.at(move.slot - 1)
    if (former?.time !== 0) return
    this.aliases ??= new Copies()
    this.aliases.set(former.element, move.element, Math.min(move.time, ALIAS_IDS_MAX))
  }

  /** Makes a move's target the current position of the moved element. */
  settle({ slot, element }: Move): void {
    this.#slots.set(element, slot)
  }

  markDeleted(element: number): void {
    this.#deleted.add(element)
  }

  /** @internal */
  markShown(element: number): void {
    this.#deleted.delete(element)
  }

  /** Whether a move wins over the element's current move. */
  wins(site: Site, { slot, element, time }: Move): boolean {
    const other = this.#bySlot.get(this.slotOf(element))
    if (!other) return true
    if (time !== other.time) return time > other.time
    const actor = dotActor(slot)
    const otherActor = dotActor(other.slot)
    if (actor !== otherActor) return site.actors.compare(actor, otherActor) > 0
    return slot > other.slot
  }

  /** Returns the move targets in a range of ids, ascending. O(log n + targets found). */
  slotsIn(actor: number, counter: number, count: number): readonly number[] {
    if (this.size === 0) return NONE
    const first = packDot(actor, counter)
    return count <= FEW ? these(first, count, this.#bySlot) : within(this.#index()[0], first, count)
  }

  /** Returns the moved elements in a range of ids, ascending. O(log n + elements found). */
  elementsIn(actor: number, counter: number, count: number): readonly number[] {
    if (this.size === 0) return NONE
    const first = packDot(actor, counter)
    return count <= FEW ? these(first, count, this.#slots) : within(this.#index()[1], first, count)
  }

  /** Turns runs of ids into runs of elements: leaves out move targets, and looks up where moved elements are. */
  elementRuns(sequence: Sequence, runs: readonly ElementRun[]): ElementRun[] {
    return runs.flatMap(({ first, count, isShown }) => {
      const actor = dotActor(first)
      const parts = this.elementsIn(actor, dotCounter(first), count).map((moved) => ({
        first: moved,
        count: 1,
        isShown: isVisible(sequence, this.slotOf(moved)),
      }))
      this.forEachUnmoved(actor, dotCounter(first), count, (counter, size) => {
        parts.push({ first: packDot(actor, counter), count: size, isShown })
      })
      return parts
    })
  }

  #index(): readonly [readonly number[], readonly number[]] {
    const ascending = (ids: Iterable<number>): number[] => [...ids].sort((a, b) => a - b)
    this.#sorted ??= [ascending(this.#bySlot.keys()), ascending(this.#slots.keys())]
    return this.#sorted
  }

  /** Visits the subranges of ids that are neither move targets nor moved elements. */
  forEachUnmoved(actor: number, counter: number, count: number, visit: (counter: number, count: number) => void): void {
    const moved = [...this.elementsIn(actor, counter, count), ...this.slotsIn(actor, counter, count)]
    let at = counter
    for (const id of moved.sort((a, b) => a - b)) {
      if (dotCounter(id) > at) visit(at, dotCounter(id) - at)
      at = dotCounter(id) + 1
    }
    if (at < counter + count) visit(at, counter + count - at)
  }
}

export const isVisible = (sequence: Sequence, id: number): boolean =>
  sequence.has(dotActor(id), dotCounter(id)) && sequence.isVisible(dotActor(id), dotCounter(id))

const NONE: readonly number[] = []
/** Ranges of up to this many ids are looked up one by one, without building the sorted index. */
const FEW = 8

function these(first: number, count: number, among: ReadonlyMap<number, unknown>): number[] {
  return Array.from({ length: count }, (_, i) => first + i).filter((id) => among.has(id))
}

function within(sorted: readonly number[], first: number, count: number): readonly number[] {
  const from = firstWhere(sorted.length, (i) => (sorted[i] as number) >= first)
  const to = firstWhere(sorted.length, (i) => (sorted[i] as number) >= first + count)
  return sorted.slice(from, to)
}

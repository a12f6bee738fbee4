/** Positions, ids and cursors of the elements of a list or text. */

import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import { refuse } from '../../errors.ts'
import { explain } from '../../platform/platform.ts'
import type { Sequence } from '../../sequence/sequence.ts'
import { CausalContainer } from '../causal-container.ts'
import * as $ from '../members.ts'
import { formatElementId, parseElementId } from './element-id.ts'

/** Cursors at the start and the end, which have no neighbour to refer to. */
const START = '<'
const END = '>'

export abstract class ElementIds extends CausalContainer {
  /** @internal */
  protected abstract get [$.sequence](): Sequence
  /** The number of visible elements. For text, this counts UTF-16 code units. */
  abstract get length(): number

  /** Whether any element was moved. @internal */
  protected get [$.hasMoves](): boolean {
    return false
  }

  /** Maps a position id (slot) to its element id; `slotOf` is the inverse. They differ only after a move. @internal */
  protected [$.elementOf](dot: number): number {
    return dot
  }

  /** @internal */
  protected [$.slotOf](dot: number): number {
    return dot
  }

  /** Counts the elements from a position to `end` that have consecutive ids. @internal */
  protected [$.runSizeAt](at: number, end: number): number {
    return Math.min(this[$.sequence].stretchAt(at), end - at)
  }

  /** Returns the dots of all visible elements, in order. O(n). @internal */
  protected [$.visibleDots](): number[] {
    const slots = visibleIds(this[$.sequence])
    return this[$.hasMoves] ? slots.map((slot) => this[$.elementOf](slot)) : slots
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    for (const dot of this[$.visibleDots]()) visit(dotActor(dot))
  }

  /** Returns the dot of the element at a position. @internal */
  protected [$.dotAt](position: number): number {
    const { actor, counter } = this[$.sequence].idAt(position)
    return this[$.elementOf](packDot(actor, counter))
  }

  /** Resolves a caller's element id to a dot. Throws `CORE_POSITION_INVALID` if it is unknown. @internal */
  protected [$.known](id: string): number {
    const dot = parseElementId(this[$.place].site, id)
    if (!this[$.sequence].has(dotActor(dot), dotCounter(dot)))
      refuse('CORE_POSITION_INVALID', explain('no such element'))
    return dot
  }

  /** Returns the stable id of the element at a position. Throws `CORE_POSITION_INVALID` if out of range. */
  idAt(position: number): string {
    this[$.checkRange](position, 1)
    return formatElementId(this[$.place].site, this[$.dotAt](position))
  }

  /** Returns the ids of all elements, in order. O(n). */
  ids(): string[] {
    return this[$.visibleDots]().map((dot) => formatElementId(this[$.place].site, dot))
  }

  /**
   * Returns a cursor: a position that stays next to an element while the sequence is edited. It is a string that can be
   * stored or sent; `resolveCursor` returns its current index. O(log n). Throws `CORE_POSITION_INVALID` if the position
   * is out of range.
   * @param stick whether to attach to the next element (text typed at the cursor goes before it) or the previous one.
   */
  cursorAt(position: number, stick: 'following' | 'former' = 'following'): string {
    this[$.checkRange](position, 0)
    if (stick === 'following') return position === this.length ? END : `>${this.idAt(position)}`
    return position === 0 ? START : `<${this.idAt(position - 1)}`
  }

  /** Returns a cursor's current index, even if its element was deleted. Throws `CORE_POSITION_INVALID` if invalid. */
  resolveCursor(cursor: string): number {
    if (cursor === START) return 0
    if (cursor === END) return this.length
    if (!/^[<>]/.test(cursor)) refuse('CORE_POSITION_INVALID', explain('invalid cursor'))
    const slot = this[$.slotOf](this[$.known](cursor.slice(1)))
    const position = this[$.sequence].positionOf(dotActor(slot), dotCounter(slot))
    const behind = cursor[0] === '<' && this[$.sequence].isVisible(dotActor(slot), dotCounter(slot))
    return behind ? position + 1 : position
  }

  /** Returns the index of an element, or undefined if it is deleted or unknown. @internal */
  protected [$.shownAt](element: number): number | undefined {
    const slot = this[$.slotOf](element)
    const actor = dotActor(slot)
    const counter = dotCounter(slot)
    const shows = this[$.sequence].has(actor, counter) && this[$.sequence].isVisible(actor, counter)
    return shows ? this[$.sequence].positionOf(actor, counter) : undefined
  }

  /** Deletes all elements. Concurrent insertions by other replicas are kept. */
  override clear(): void {
    if (this.length > 0) this.observedReset()
  }

  /** Clamps a position to the sequence, as `Array.slice` does. Negative positions count from the end. @internal */
  protected [$.clamped](position: number): number {
    const { length } = this
    const whole = Math.trunc(position) || 0
    return whole < 0 ? Math.max(0, length + whole) : Math.min(whole, length)
  }

  /** @internal */
  protected [$.checkRange](index: number, count: number): void {
    if (
      !Number.isInteger(index) ||
      !Number.isInteger(count) ||
      index < 0 ||
      count < 0 ||
      index + count > this[$.sequence].length
    ) {
      refuse(
        'CORE_POSITION_INVALID',
        explain(`index ${index} with count ${count} is out of range (length ${this.length})`),
      )
    }
  }
}

/** Returns the ids of all visible positions, in order. O(n). */
export function visibleIds(sequence: Sequence): number[] {
  const ids: number[] = []
  sequence.forEachRun((actor, counter, count, deleted) => {
    if (!deleted) for (let i = 0; i < count; i += 1) ids.push(packDot(actor, counter + i))
  })
  return ids
}

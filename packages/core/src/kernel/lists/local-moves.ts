/**
 * Local moves of list elements, with their undo and encoding. See `moves.ts` for the merge rule.
 *
 * A move gives the element an additional id, its slot, at the new position. The id at the old position becomes a
 * tombstone; only the move records in a block distinguish this from a deletion.
 */

import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import type { RunColumns } from '../../sequence/run-columns.ts'
import type { RunVisitor } from '../../sequence/runs.ts'
import { type Encoder, type Inverse, noteInverse } from '../container.ts'
import * as $ from '../members.ts'
import { after } from '../registers/writes.ts'
import { isPending } from '../seen.ts'
import { SELF } from '../site.ts'
import { findElementId, formatElementId } from './element-id.ts'
import { type Item, MOVED_ITEM } from './items.ts'
import { writeMoves } from './move-codec.ts'
import { type Move, Moves } from './moves.ts'
import type { Source } from './pending-runs.ts'
import { Revocable } from './revocable.ts'
import { revertSequence } from './sequence-undo.ts'

/** A move's undo record: ids of the element, new position, old predecessor and (in newer records) old position. */
type MoveNote = readonly [element: string, put: string, former: string | null, left?: string]

export abstract class LocalMoves extends Revocable<readonly Item[]> {
  /** @internal */
  protected [$.moves]: Moves = new Moves()
  /** Moves, and deletions of moved elements, to include in the next delta. */
  #newMoves: Move[] = NOTHING_YET
  #newlyDeleted: number[] = NOTHING_YET
  /** The positions of moved elements, whose content the delta omits. Set only while a delta is being written. */
  #away: Set<number> | undefined

  /**
   * Moves an element to another index, as if it were removed and reinserted. Concurrent moves of the same element
   * converge on one position. O(log n). Throws `CORE_POSITION_INVALID`.
   */
  move(from: number, to: number): void {
    this[$.checkRange](from, 1)
    this[$.checkRange](to, 1)
    if (from === to) return
    const element = this[$.dotAt](from)
    const item = this[$.itemAt](from)
    this.#leave(element, from)
    this.#arrive(element, item, this[$.insertSlots](to, 1), to)
  }

  /** A moved element is a run of its own. @internal */
  protected override [$.runSizeAt](at: number, end: number): number {
    const count = super[$.runSizeAt](at, end)
    if (!this[$.hasMoves]) return count
    const { actor, counter } = this[$.sequence].idAt(at)
    const first = packDot(actor, counter)
    let size = 0
    while (size < count && this[$.elementOf](first + size) === first + size) size += 1
    return size || 1
  }

  #leave(element: number, from: number): void {
    this[$.touch]()
    this.#noteMoved(element, from)
    // Leave the old position without recording a deletion.
    this[$.sequence].delete(from, 1, () => {})
    this[$.cut](from, 1)
  }

  #arrive(element: number, item: Item, slot: number, to: number): void {
    // Use a later timestamp than the previous move, even if that move's author has a fast clock.
    const former = this[$.moves].at(this[$.moves].slotOf(element))?.time ?? 0
    const move = { slot, element, time: Math.max(this[$.place].site.time(), after(former)) }
    this[$.addMove](move)
    this[$.moves].settle(move)
    this[$.insertContent](to, [item], 0, 1)
  }

  /** Records a move for the next delta. @internal */
  protected [$.addMove](move: Move): void {
    this[$.moves].add(move)
    this.#newMoves = added(this.#newMoves, move)
  }

  /** Records a move for undo. Undo moves the element back, unless it has since been moved again or deleted. */
  #noteMoved(element: number, from: number): void {
    if (!this[$.place].site.inverses) return
    const { site } = this[$.place]
    const former = from === 0 ? null : formatElementId(site, this[$.dotAt](from - 1))
    // The ids of the position that the element is moving to and of the position it is leaving.
    const slot = formatElementId(site, packDot(SELF, site.last + 1))
    const left = formatElementId(site, this[$.moves].slotOf(element))
    noteInverse(this, 'move', formatElementId(site, element), slot, former, left)
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    const [does, ...needs] = inverse
    if (does === 'move') this.#moveBack(needs as unknown as MoveNote)
    else revertSequence(this, inverse)
  }

  #moveBack([id, put, former, left]: MoveNote): void {
    const { site } = this[$.place]
    const moved = findElementId(site, id)
    if (moved === undefined) return
    const element = this[$.standIn](moved)
    const at = this[$.shownAt](element)
    if (at === undefined || !(this.#standsAt(element, put, element !== moved) || this.#indexOfSlot(put) === at)) return
    const item = this[$.itemAt](at)
    const place = this.#idHere(left, (dot) => dot)
    const behind = place ?? this.#idHere(former, (dot) => this[$.slotOf](this[$.standIn](dot)))
    this.#leave(element, at)
    const slot = site.dots(1)
    this.#arrive(element, item, slot, this[$.insertSlotsBehind](behind, slot, 1))
    // Link the old and new position ids, so that the previous move can be undone too, even in a copy of the list.
    const origin = left && findElementId(site, left)
    if (!origin) return
    if (this[$.standIn](origin) === element) this[$.isCopy](slot, element, 1)
    else this[$.isCopy](origin, slot, 1)
  }

  /**
   * Whether an element is still at the move target `put`, or at a copy of that target. A copied element uses its own id
   * as its position id, even after undo has moved the element back to that position.
   */
  #standsAt(element: number, put: string, isCopy: boolean): boolean {
    const slot = this[$.standIn](this[$.slotOf](element))
    const there = findElementId(this[$.place].site, put)
    return (there !== undefined && slot === this[$.standIn](there)) || (isCopy && slot === element)
  }

  /** Returns the index of a position id. Accepts tombstones, which remain when a peer undoes a move. */
  #indexOfSlot(id: string): number | undefined {
    const slot = this.#idHere(id, (dot) => dot)
    return slot && this[$.sequence].positionOf(dotActor(slot), dotCounter(slot))
  }

  /** Resolves an id with `follow`. Returns undefined if the result is not in this list, which may be a copy. */
  #idHere(id: string | null | undefined, follow: (dot: number) => number): number | undefined {
    const dot = id ? findElementId(this[$.place].site, id) : undefined
    if (dot === undefined) return undefined
    const found = follow(dot)
    return this[$.sequence].has(dotActor(found), dotCounter(found)) ? found : undefined
  }

  /** @internal */
  protected override [$.elementOf](dot: number): number {
    return this[$.moves].size === 0 ? dot : this[$.moves].elementOf(dot)
  }

  /** @internal */
  protected override [$.slotOf](dot: number): number {
    return this[$.moves].size === 0 ? dot : this[$.moves].slotOf(dot)
  }

  /** @internal */
  protected override [$.forget](actor: number, counter: number, count: number): void {
    if (this[$.moves].size === 0) {
      super[$.forget](actor, counter, count)
      return
    }
    for (let i = 0; i < count; i += 1) {
      const element = this[$.moves].elementOf(packDot(actor, counter + i))
      super[$.forget](dotActor(element), dotCounter(element), 1)
      if (this[$.moves].isMoved(element)) {
        this[$.moves].markDeleted(element)
        this.#newlyDeleted = added(this.#newlyDeleted, element)
      }
    }
  }

  /** @internal */
  protected override get [$.hasMoves](): boolean {
    return this[$.moves].size > 0
  }

  /** Encodes new ids as visible if only a remote move hides them. @internal */
  protected override [$.collector](runs: RunColumns, sources: Source<readonly Item[]>[]): RunVisitor {
    const collect = super[$.collector](runs, sources)
    if (!this[$.hasMoves]) return collect
    return (actor, counter, count, deleted, ...parent) => {
      if (!deleted) return collect(actor, counter, count, deleted, ...parent)
      for (let i = 0; i < count; i += 1) {
        const from = this[$.showsElsewhere](packDot(actor, counter + i))
        const placement: typeof parent = i === 0 ? parent : [actor, counter + i - 1, 1]
        runs.add(actor, counter + i, 1, from === undefined, ...placement)
        if (from !== undefined) sources.push({ content: undefined, from, count: 1 })
      }
    }
  }

  /** Returns the position of a pending element that another replica has already moved. @internal */
  protected [$.showsElsewhere](element: number): number | undefined {
    const slot = this[$.moves].slotOf(element)
    return slot === element || isPending(this[$.place].site, slot) ? undefined : this[$.shownAt](element)
  }

  /** @internal */
  protected abstract [$.itemAt](position: number): Item

  /** Returns the item to encode for a position: its content, or a placeholder if it was only moved. @internal */
  protected [$.itemToSend](position: number): Item {
    return this.#away?.has(position) ? MOVED_ITEM : this[$.itemAt](position)
  }

  /** @internal */
  override [$.mentions](actor: number): boolean {
    if (super[$.mentions](actor)) return true
    for (const { element } of this[$.moves].all()) if (dotActor(element) === actor) return true
    return false
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this[$.moves] = new Moves()
    this.#newMoves = NOTHING_YET
    this.#newlyDeleted = NOTHING_YET
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    // Omit the content of moved elements created by earlier changes, because receivers already have it.
    for (const { slot, element } of this.#newMoves) {
      const position = this[$.moves].slotOf(element) === slot ? this[$.shownAt](element) : undefined
      // A standalone delta must include the content, because the receiver may not have the element yet.
      if (position === undefined || out.site.standalone || isPending(out.site, element)) continue
      this.#away ??= new Set()
      this.#away.add(position)
    }
    super[$.writePending](out)
    this.#away = undefined
    writeMoves(out, this.#newMoves, this.#newlyDeleted)
    if (this.#newMoves.length > 0) this.#newMoves = NOTHING_YET
    if (this.#newlyDeleted.length > 0) this.#newlyDeleted = NOTHING_YET
  }

  /** @internal */
  override [$.writeState](out: Encoder): void {
    super[$.writeState](out)
    writeMoves(out, [...this[$.moves].all()], [...this[$.moves].deleted()])
  }
}

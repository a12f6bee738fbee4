/**
 * Lists whose elements can be moved. See `moves.ts` for the rule.
 *
 * A move gives an element another id, its slot, at the new place. The id at the old place is hidden like a deleted one; the moves that a
 * block lists tell the two apart.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { added, NOTHING_YET } from '../lists.ts'
import type { Sequence } from '../sequence/sequence.ts'
import { type Decoder, type Encoder, type Inverse, noteInverse } from './container.ts'
import type { Apply } from './contract.ts'
import { findElementId, formatElementId } from './element-id.ts'
import { type Item, MOVED_ITEM, Moved } from './items.ts'
import * as $ from './members.ts'
import { checkMoves, readMoves, writeMoves } from './move-codec.ts'
import { arrangeMoves } from './move-order.ts'
import { type Move, Moves } from './moves.ts'
import { Ordered } from './ordered.ts'
import type { Entry } from './run-block.ts'
import { firstDot, type Ids, type Run, sliceRun } from './runs.ts'
import { isPending } from './seen.ts'
import { SELF } from './site.ts'
import { after } from './writes.ts'

/** The content of moved elements that arrived with the runs. */
function carriedBy(entries: readonly Entry<readonly Item[]>[], moves: Moves): ReadonlyMap<number, Item> | undefined {
  let carried: Map<number, Item> | undefined
  for (const { run, content } of entries) {
    const move = run.deleted ? undefined : moves.at(firstDot(run))
    const item = content[run.offset]
    if (move === undefined || item === undefined || item instanceof Moved) continue
    carried ??= new Map()
    carried.set(move.element, item)
  }
  return carried
}

/** An element, the slot it was moved to, its neighbour before, and the slot it left, which steps of older versions lack. */
type MoveNote = readonly [element: string, put: string, former: string | null, left?: string]

export abstract class Movable extends Ordered<readonly Item[]> {
  #moves = new Moves()
  /** Moves, and deletions of moved elements, that the next delta must list. */
  #newMoves: Move[] = NOTHING_YET
  #newlyDeleted: number[] = NOTHING_YET
  /** The elements that the block being joined has as moved: it has their former ids as deleted for that reason only. */
  #movedThere: ReadonlySet<number> | undefined
  /** The content of moved elements in the block that is being joined. */
  #carried: ReadonlyMap<number, Item> | undefined
  /** Positions of elements that were only moved, while a delta is written. */
  #away: Set<number> | undefined

  /**
   * Moves the element at an index to another index, as if it was taken out and inserted again. Concurrent moves of one element end at one
   * place. O(log n). Throws `CORE_POSITION_INVALID`.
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

  #leave(element: number, from: number): void {
    this[$.touch]()
    this.#noteMoved(element, from)
    this[$.takeOut](from)
  }

  #arrive(element: number, item: Item, slot: number, to: number): void {
    // This move must be later than the one it replaces, even if that came from a clock that is ahead.
    const former = this.#moves.at(this.#moves.slotOf(element))?.time ?? 0
    const move = { slot, element, time: Math.max(this[$.place].site.time(), after(former)) }
    this.#moves.add(move)
    this.#moves.settle(move)
    this.#newMoves = added(this.#newMoves, move)
    this[$.insertContent](to, [item], 0, 1)
  }

  /** Records how to undo a move: the element goes back, unless it was moved again or deleted. */
  #noteMoved(element: number, from: number): void {
    if (this[$.place].site.inverses === undefined) return
    const { site } = this[$.place]
    const former = from === 0 ? null : formatElementId(site, this[$.dotAt](from - 1))
    // The slot that the element is about to get, and the one that it leaves.
    const slot = formatElementId(site, packDot(SELF, site.last + 1))
    const left = formatElementId(site, this.#moves.slotOf(element))
    noteInverse(this, 'move', formatElementId(site, element), slot, former, left)
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    const [does, ...needs] = inverse
    if (does === 'move') this.#moveBack(needs as unknown as MoveNote)
    else super[$.revert](inverse)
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
    // So that the move before this one can be undone, too.
    if (place === undefined) return
    if (this[$.standIn](place) === element) this[$.isCopy](slot, element, 1)
    else if (this.#moves.at(place) !== undefined) this[$.isCopy](place, slot, 1)
  }

  /**
   * Whether an element is still at the slot that a move gave it, or at a copy of that. A copied element has its own id
   * as its slot. A slot that undo has put in the place of that id leads back to it.
   */
  #standsAt(element: number, put: string, isCopy: boolean): boolean {
    const slot = this[$.standIn](this[$.slotOf](element))
    const there = findElementId(this[$.place].site, put)
    return (there !== undefined && slot === this[$.standIn](there)) || (isCopy && slot === element)
  }

  /** The index that a slot would have. Undo by another user returns an element to that, with a slot of its own. */
  #indexOfSlot(id: string): number | undefined {
    const slot = this.#idHere(id, (dot) => dot)
    return slot && this[$.sequence].positionOf(dotActor(slot), dotCounter(slot))
  }

  /** The id that `follow` finds, if this list has it. A copy of the list has other ids. */
  #idHere(id: string | null | undefined, follow: (dot: number) => number): number | undefined {
    const dot = id ? findElementId(this[$.place].site, id) : undefined
    if (dot === undefined) return undefined
    const found = follow(dot)
    return this[$.sequence].has(dotActor(found), dotCounter(found)) ? found : undefined
  }

  /** The former id of an element that undo has restored names the copy. @internal */
  protected override [$.known](id: string): number {
    return this.#idHere(id, (dot) => this[$.standIn](dot)) ?? super[$.known](id)
  }

  /** @internal */
  protected override [$.elementOf](dot: number): number {
    return this.#moves.size === 0 ? dot : this.#moves.elementOf(dot)
  }

  /** @internal */
  protected override [$.slotOf](dot: number): number {
    return this.#moves.size === 0 ? dot : this.#moves.slotOf(dot)
  }

  /** @internal */
  protected override [$.forget](actor: number, counter: number, count: number): void {
    if (this.#moves.size === 0) {
      super[$.forget](actor, counter, count)
      return
    }
    for (let i = 0; i < count; i += 1) {
      const element = this.#moves.elementOf(packDot(actor, counter + i))
      super[$.forget](dotActor(element), dotCounter(element), 1)
      if (this.#moves.isMoved(element)) {
        this.#moves.markDeleted(element)
        this.#newlyDeleted = added(this.#newlyDeleted, element)
      }
    }
  }

  /** Whether an element was moved to a slot that has not arrived yet, so that it shows nowhere. @internal */
  protected [$.isUnderWay](element: number): boolean {
    return this.#moves.isMoved(element) && !this.#moves.isDeleted(element) && this[$.shownAt](element) === undefined
  }

  /** Deletes a moved element at its present slot. */
  #deleteMoved(element: number): void {
    this.#moves.markDeleted(element)
    const slot = this.#moves.slotOf(element)
    if (this[$.sequence].has(dotActor(slot), dotCounter(slot))) this[$.hide](dotActor(slot), dotCounter(slot), 1)
  }

  /** @internal */
  protected override [$.bury](actor: number, counter: number, count: number): void {
    this[$.hide](actor, counter, count)
    this.#deleteMovedIn(actor, counter, count)
  }

  /** @internal */
  protected override [$.buryEarly](actor: number, counter: number, count: number): void {
    super[$.buryEarly](actor, counter, count)
    this.#deleteMovedIn(actor, counter, count)
  }

  #deleteMovedIn(actor: number, counter: number, count: number): void {
    for (const element of this.#moves.elementsIn(actor, counter, count)) this.#deleteMoved(element)
    for (const slot of this.#moves.slotsIn(actor, counter, count)) this.#deleteMoved(this.#moves.elementOf(slot))
  }

  /** @internal */
  protected override get [$.hasMoves](): boolean {
    return this.#moves.size > 0
  }

  /** @internal */
  protected override [$.showsElsewhere](element: number): number | undefined {
    const slot = this.#moves.slotOf(element)
    return slot === element || isPending(this[$.place].site, slot) ? undefined : this[$.shownAt](element)
  }

  /**
   * Deletes elements that a block has as deleted, unless it hides them only because it has them at another place.
   * @internal
   */
  protected override [$.arriveDeleted]({ actor, counter, count }: Ids): void {
    for (const element of this.#moves.elementsIn(actor, counter, count)) {
      if (!this.#movedThere?.has(element)) this.#deleteMoved(element)
    }
  }

  /** Ids with moves are left out: whether they show follows from the moves. @internal */
  protected override [$.joinDeleted](actor: number, counter: number, count: number): void {
    this.#moves.forEachUnmoved(actor, counter, count, (from, size) => this[$.hide](actor, from, size))
  }

  /** Records a move made elsewhere. It takes effect when its slot arrives. */
  #learn(move: Move): void {
    const { slot, element } = move
    if (this.#moves.at(slot) !== undefined) return
    // Hostile bytes may claim a move to an existing id, or a move of a slot.
    if (this[$.sequence].has(dotActor(slot), dotCounter(slot))) return
    if (this.#moves.at(element) !== undefined || this.#moves.isMoved(slot)) return
    const first = !this.#moves.isMoved(element)
    this.#moves.add(move)
    if (!first) return
    // An element that was never moved and does not show was deleted.
    const [actor, counter] = [dotActor(element), dotCounter(element)]
    const known = this[$.sequence].has(actor, counter)
    if (known ? !this[$.sequence].isVisible(actor, counter) : this[$.isEarly](element)) this.#moves.markDeleted(element)
  }

  /** Puts slots after their parent and after their element. @internal */
  protected override [$.arrange](entries: readonly Entry<readonly Item[]>[]): readonly Entry<readonly Item[]>[] {
    if (this.#moves.size === 0) return entries
    const arranged = arrangeMoves(entries, this.#moves)
    this.#carried = this[$.place].site.standalone ? carriedBy(arranged, this.#moves) : undefined
    return arranged
  }

  /** @internal */
  protected override [$.put](entry: Entry<readonly Item[]>): void {
    const { run } = entry
    const move = this.#moves.at(packDot(run.actor, run.counter))
    if (move !== undefined) this.#putMove(entry, move)
    else if (run.deleted && this.#carried !== undefined) this.#putMoved(run, this.#carried)
    else super[$.put](entry)
  }

  /**
   * Adds elements that a block has as moved. They are inserted at their own id first, with the content that the block has at their slot, and
   * go to the slot as soon as that is here.
   */
  #putMoved(run: Run, carried: ReadonlyMap<number, Item>): void {
    let from = 0
    for (const element of this.#moves.elementsIn(run.actor, run.counter, run.count)) {
      const item = carried.get(element)
      if (item === undefined || this.#moves.isDeleted(element)) continue
      const at = dotCounter(element) - run.counter
      if (at > from) super[$.put]({ run: sliceRun(run, from, at), content: [] })
      super[$.put]({ run: { ...sliceRun(run, at, at + 1), deleted: false, offset: 0 }, content: [item] })
      from = at + 1
    }
    if (from < run.count) super[$.put]({ run: sliceRun(run, from, run.count), content: [] })
  }

  /** @internal */
  protected override [$.wait](entry: Entry<readonly Item[]>): void {
    const { run, content } = entry
    // If a slot waits twice, the one with content is kept.
    const moved = this.#moves.at(packDot(run.actor, run.counter)) !== undefined
    if (moved && !run.deleted && !(content[run.offset] instanceof Moved)) {
      this[$.dropWaiting](run.actor, run.counter, run.count)
    }
    super[$.wait](entry)
  }

  #putMove(entry: Entry<readonly Item[]>, move: Move): void {
    const { run, content } = entry
    const { element } = move
    const sequence = this[$.sequence]
    if (this[$.lacksParent](run) || !sequence.has(dotActor(element), dotCounter(element))) {
      if (run.placement.parentActor >= 0) this[$.place].site.mentioned.add(run.placement.parentActor)
      this[$.wait](entry)
      return
    }
    const wins = this.#moves.wins(this[$.place].site, move)
    const isDeleted = this.#moves.isDeleted(element)
    if (!wins || isDeleted || run.deleted) {
      super[$.put]({ run: { ...run, deleted: true }, content })
      // The place of a deleted element matters, too, and must not depend on the order of arrival.
      if (wins && isDeleted) this.#moves.settle(move)
      return
    }
    const there = this[$.shownAt](element)
    const sent = content[run.offset] as Item
    if (sent instanceof Moved && there === undefined) {
      // The element is at the slot of another move, which has not arrived.
      this[$.wait](entry)
      return
    }
    const item = sent instanceof Moved ? this[$.itemAt](there as number) : sent
    const slot = this.#moves.slotOf(element)
    this[$.hide](dotActor(slot), dotCounter(slot), 1)
    this.#moves.settle(move)
    super[$.put]({ run: { ...run, offset: 0 }, content: [item] })
  }

  /** @internal */
  protected override [$.readMoves](input: Decoder, loaded: Sequence | undefined): Apply {
    const { moves, deleted } = readMoves(input)
    if (input.context !== undefined) checkMoves(input, { moves, deleted }, loaded)
    return () => {
      this.#movedThere = moves.length === 0 ? undefined : new Set(moves.map(({ element }) => element))
      const adopted = this.isBottom() ? new Set(deleted) : undefined
      for (const move of moves) {
        this[$.place].site.mentioned.add(dotActor(move.element))
        if (adopted === undefined) this.#learn(move)
        else this.#adoptMove(move, loaded, adopted.has(move.element))
      }
      for (const element of deleted) if (this.#moves.isMoved(element)) this.#deleteMoved(element)
    }
  }

  /** Takes over a move of a whole state. If it is the present or last one of its element, it also sets the slot. */
  #adoptMove(move: Move, loaded: Sequence | undefined, isDeleted: boolean): void {
    this.#moves.add(move)
    const [actor, counter] = [dotActor(move.slot), dotCounter(move.slot)]
    if (!loaded?.has(actor, counter)) return
    if (isDeleted ? this.#moves.wins(this[$.place].site, move) : loaded.isVisible(actor, counter))
      this.#moves.settle(move)
  }

  /** @internal */
  protected abstract [$.itemAt](position: number): Item

  /** The item at a position as a delta or state carries it. @internal */
  protected [$.itemToSend](position: number): Item {
    return this.#away?.has(position) ? MOVED_ITEM : this[$.itemAt](position)
  }

  /** @internal */
  override [$.mentions](actor: number): boolean {
    if (super[$.mentions](actor)) return true
    for (const { element } of this.#moves.all()) if (dotActor(element) === actor) return true
    return false
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this.#moves = new Moves()
    this.#newMoves = NOTHING_YET
    this.#newlyDeleted = NOTHING_YET
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    // The receivers have the content of an older element, so a delta leaves it out.
    for (const { slot, element } of this.#newMoves) {
      const position = this.#moves.slotOf(element) === slot ? this[$.shownAt](element) : undefined
      // A stand-alone delta may arrive before the element, so it includes the content.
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
    writeMoves(out, [...this.#moves.all()], [...this.#moves.deleted()])
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    return this.#moves.size === 0 && super[$.joinPlain](input)
  }

  /** @internal */
  override [$.read](input: Decoder): Apply {
    const apply = super[$.read](input)
    return () => {
      apply()
      this.#movedThere = undefined
    }
  }
}

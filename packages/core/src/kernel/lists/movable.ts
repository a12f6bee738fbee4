/** Merges list moves received from other replicas. See `moves.ts` for the merge rule. */
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import { receivedOrder, showElements } from '../../revocable/elements.ts'
import type { Sequence } from '../../sequence/sequence.ts'
import type { Decoder } from '../container.ts'
import type { Apply } from '../contract.ts'
import * as $ from '../members.ts'
import { isAwaited } from '../seen.ts'
import { type Item, Moved } from './items.ts'
import { LocalMoves } from './local-moves.ts'
import { checkMoves, readMoves } from './move-codec.ts'
import { arrangeMoves } from './move-order.ts'
import { ALIAS_IDS_MAX, type Move, type Moves } from './moves.ts'
import type { Entry } from './run-block.ts'
import { firstDot, type Ids, type Run, sliceRun } from './runs.ts'

/** Collects the content that received runs carry for moved elements, keyed by element. */
function carriedBy(entries: readonly Entry<readonly Item[]>[], moves: Moves): ReadonlyMap<number, Item> | undefined {
  let carried: Map<number, Item> | undefined
  for (const { run, content } of entries) {
    const move = run.deleted ? undefined : moves.at(firstDot(run))
    const item = content[run.offset]
    if (!move || item === undefined || item instanceof Moved) continue
    carried ??= new Map()
    carried.set(move.element, item)
  }
  return carried
}

export abstract class Movable extends LocalMoves {
  /** The elements moved in the block being merged. The tombstones at their original ids are not deletions. */
  #movedThere: ReadonlySet<number> | undefined
  /** The content of moved elements in the block being merged. */
  #carried: ReadonlyMap<number, Item> | undefined
  /** The placeholders that the moves of the block being merged have as their targets. */
  #filled: Set<number> | undefined

  /** Whether an element is invisible because it was moved and its new position has not been received yet. @internal */
  protected [$.isUnderWay](element: number): boolean {
    return this[$.moves].isMoved(element) && !this[$.moves].isDeleted(element) && this[$.shownAt](element) === undefined
  }

  /** Deletes a moved element at its current position. */
  #deleteMoved(element: number): void {
    this[$.moves].markDeleted(element)
    const slot = this[$.moves].slotOf(element)
    if (this[$.sequence].has(dotActor(slot), dotCounter(slot))) this[$.hide](dotActor(slot), dotCounter(slot), 1)
  }

  /** @internal */
  protected override [$.bury](actor: number, counter: number, count: number): void {
    super[$.bury](actor, counter, count)
    this.#deleteMovedIn(actor, counter, count)
  }

  /** @internal */
  protected override [$.buryEarly](actor: number, counter: number, count: number): void {
    super[$.buryEarly](actor, counter, count)
    this.#deleteMovedIn(actor, counter, count)
  }

  #deleteMovedIn(actor: number, counter: number, count: number): void {
    for (const element of this[$.moves].elementsIn(actor, counter, count)) this.#deleteMoved(element)
    for (const slot of this[$.moves].slotsIn(actor, counter, count)) this.#deleteMoved(this[$.moves].elementOf(slot))
  }

  /** Deletes moved elements that arrive as tombstones, unless the same block also moves them. @internal */
  protected override [$.arriveDeleted]({ actor, counter, count }: Ids): void {
    for (const element of this[$.moves].elementsIn(actor, counter, count)) {
      if (!this.#movedThere?.has(element)) this.#deleteMoved(element)
    }
  }

  /** Merges tombstones, except for moved elements and move targets, whose visibility the moves decide. @internal */
  protected override [$.joinDeleted](actor: number, counter: number, count: number): void {
    this[$.moves].forEachUnmoved(actor, counter, count, (from, size) => this[$.hide](actor, from, size))
  }

  /** Records a remote move. It takes effect once the id of its target position has been received. */
  #learn(move: Move): void {
    const { slot, element } = move
    if (this[$.moves].at(slot)) return
    // Ignore malicious input that moves an element to an existing id, or moves a position id instead of an element.
    if (this[$.moves].at(element) || this[$.moves].isMoved(slot)) return
    if (this[$.sequence].has(dotActor(slot), dotCounter(slot))) {
      if (!isAwaited(this[$.place].site, slot)) return
      this.#filled = (this.#filled ?? new Set<number>()).add(slot)
    }
    const first = !this[$.moves].isMoved(element)
    this[$.moves].add(move)
    if (!first) return
    // This is the element's first known move, so an element that is already invisible must have been deleted.
    const actor = dotActor(element)
    const counter = dotCounter(element)
    const known = this[$.sequence].has(actor, counter)
    if (known ? !this[$.sequence].isVisible(actor, counter) : this.#isEarly(element)) this[$.moves].markDeleted(element)
  }

  /** Whether the deletion of an id has arrived before the id. */
  #isEarly(dot: number): boolean {
    if (this[$.early]?.covers(dot, 1)) return true
    return this[$.waiting].some(({ run }) => run.deleted && dot >= firstDot(run) && dot < firstDot(run) + run.count)
  }

  /** Orders runs so that each move target comes after both its parent and the moved element. @internal */
  protected override [$.arrange](entries: readonly Entry<readonly Item[]>[]): readonly Entry<readonly Item[]>[] {
    if (this[$.moves].size === 0) return entries
    const arranged = arrangeMoves(entries, this[$.moves])
    this.#carried = this[$.place].site.standalone ? carriedBy(arranged, this[$.moves]) : undefined
    return arranged
  }

  /** @internal */
  protected override [$.put](entry: Entry<readonly Item[]>): void {
    const { run } = entry
    const move = this[$.moves].at(packDot(run.actor, run.counter))
    if (move) this.#putMove(entry, move)
    else if (run.deleted && this.#carried) this.#putMoved(run, this.#carried)
    else super[$.put](entry)
  }

  /**
   * Inserts elements that arrive together with their moves. Each element is inserted at its original id, using the
   * content sent for its move target. The element moves once that target has been integrated.
   */
  #putMoved(run: Run, carried: ReadonlyMap<number, Item>): void {
    let from = 0
    for (const element of this[$.moves].elementsIn(run.actor, run.counter, run.count)) {
      const item = carried.get(element)
      if (item === undefined || this[$.moves].isDeleted(element)) continue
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
    // If this move target is already buffered, keep the entry that has content.
    const moved = this[$.moves].at(packDot(run.actor, run.counter)) !== undefined
    if (moved && !run.deleted && !(content[run.offset] instanceof Moved)) {
      this[$.waiting] = this[$.waiting].filter(
        ({ run: other }) => firstDot(other) !== firstDot(run) || other.count !== run.count,
      )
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
    const wins = this[$.moves].wins(this[$.place].site, move)
    const isDeleted = this[$.moves].isDeleted(element)
    if (!wins || isDeleted || run.deleted) {
      this.#putSlot({ ...run, deleted: true }, content)
      // Track the position of a deleted element too, so that it does not depend on the order in which moves arrive.
      if (wins && isDeleted) this[$.moves].settle(move)
      return
    }
    const there = this[$.shownAt](element)
    const sent = content[run.offset] as Item
    if (sent instanceof Moved && there === undefined) {
      // Buffer the run: the element's content comes with another move, whose target has not arrived yet.
      this[$.wait](entry)
      return
    }
    const item = sent instanceof Moved ? this[$.itemAt](there as number) : sent
    const slot = this[$.moves].slotOf(element)
    this[$.hide](dotActor(slot), dotCounter(slot), 1)
    this[$.moves].settle(move)
    this.#putSlot({ ...run, offset: 0 }, [item])
  }

  #putSlot(run: Run, content: readonly Item[]): void {
    const first = firstDot(run)
    if (!this.#filled?.delete(first)) super[$.put]({ run, content })
    else if (!run.deleted) {
      const order = { sequence: this[$.sequence], moves: undefined }
      this[$.insertContent](showElements(order, { first, count: 1, isShown: false }), content, 0, 1)
    }
  }

  /** An element that its own change has moved has its content at the target. @internal */
  protected override [$.revealMoved]({ actor, counter, count }: Ids, items: readonly Item[], { claim }: Decoder): void {
    for (const slot of this[$.moves].slotsIn(actor, counter, count)) {
      const first = this[$.moves].elementOf(slot)
      if (claim.has(first))
        this[$.deletions]?.reveal({ first, count: 1, content: items.slice(dotCounter(slot) - counter) })
    }
  }

  /** @internal */
  protected override [$.fills](id: number): boolean {
    return this.#filled?.has(id) === true
  }

  /** @internal */
  protected override [$.readMoves](input: Decoder, loaded: Sequence | undefined, content?: readonly Item[]): Apply {
    const { moves, deleted } = readMoves(input)
    // An alias names the ids of another list.
    if (input.needs) for (const { element, time } of moves) if (time > ALIAS_IDS_MAX) input.needs(this, element)
    if (input.context) checkMoves(input, { moves, deleted }, loaded)
    this[$.keepBody](input, loaded && receivedOrder(loaded, moves), content)
    return () => {
      this.#movedThere = moves.length === 0 ? undefined : new Set(moves.map(({ element }) => element))
      const adopted = this.isBottom() ? new Set(deleted) : undefined
      for (const move of moves) {
        this[$.place].site.mentioned.add(dotActor(move.element))
        if (!adopted) this.#learn(move)
        else this.#adoptMove(move, loaded, adopted.has(move.element))
      }
      for (const element of deleted) if (this[$.moves].isMoved(element)) this.#deleteMoved(element)
    }
  }

  /** Adopts a move from a full state. Also sets the element's position if this is its current or final move. */
  #adoptMove(move: Move, loaded: Sequence | undefined, isDeleted: boolean): void {
    this[$.moves].add(move)
    const actor = dotActor(move.slot)
    const counter = dotCounter(move.slot)
    if (!loaded?.has(actor, counter)) return
    if (isDeleted ? this[$.moves].wins(this[$.place].site, move) : loaded.isVisible(actor, counter))
      this[$.moves].settle(move)
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    return this[$.moves].size === 0 && super[$.joinPlain](input)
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

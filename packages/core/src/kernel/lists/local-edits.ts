/** Local edits to a list or text, by position or id, and their undo records. */

import { dotActor, dotCounter } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import { emit, noteInverse } from '../container.ts'
import * as $ from '../members.ts'
import { isPrivate } from '../seen.ts'
import { SELF } from '../site.ts'
import { formatElementId } from './element-id.ts'
import { ElementIds } from './element-ids.ts'
import type { Ids } from './runs.ts'

/** A deleted run: its first id, length, index and content, and the element id if the element had been moved. */
export type Deleted = readonly [first: string, size: number, at: number, copied: JsonValue, element?: string]
/** Content saved for undo: a string for text, or an array of list elements. */
export type Content = string | readonly JsonValue[]

export abstract class LocalEdits<C> extends ElementIds {
  /** Deleted ids to include in the next delta. @internal */
  protected [$.gone]: Ids[] = NOTHING_YET
  #inserted = false
  /** Deletion callbacks, created on first use and then reused. */
  #forgets: ((actor: number, counter: number, count: number) => void) | undefined
  #cuts: ((position: number, count: number) => void) | undefined

  /** Whether the change in progress has inserted ids. */
  protected get inserted(): boolean {
    return this.#inserted
  }

  protected set inserted(inserted: boolean) {
    this.#inserted = inserted
  }

  /** Inserts `count` items of `content`, starting at `offset`, at a visible position. @internal */
  protected abstract [$.insertContent](position: number, content: C, offset: number, count: number): void
  /** @internal */
  protected abstract [$.deleteContent](position: number, count: number): void

  /** Inserts new ids at a visible position. @internal */
  protected [$.insertIds](position: number, count: number): void {
    this.#noteInserted(this[$.insertSlots](position, count), count)
  }

  /** Like `insertIds`, but not recorded for undo. Returns the first new id. @internal */
  protected [$.insertSlots](position: number, count: number): number {
    this.#inserted = true
    const first = this[$.place].site.dots(count)
    this[$.sequence].insert(position, SELF, first, count)
    return first
  }

  #noteInserted(first: number, count: number): void {
    if (this[$.place].site.inverses) noteInverse(this, 'delete', formatElementId(this[$.place].site, first), count)
  }

  /** Serializes a range of content as JSON, for `pasteContent`. @internal */
  protected abstract [$.copyContent](position: number, count: number): JsonValue
  /** Inserts content after an element, which may be deleted, or at the start. Returns the first id. @internal */
  [$.insertBehind](id: string | undefined, content: C, count: number): number {
    const slot = id === undefined ? id : this[$.slotOf](this[$.known](id))
    return count && this[$.insertBehindSlot](slot, content, count)
  }

  /** Inserts content after the position id `slot`, or at the start. Returns the first new id. @internal */
  [$.insertBehindSlot](slot: number | undefined, content: C, count: number): number {
    this[$.touch]()
    const first = this[$.place].site.dots(count)
    this[$.insertContent](this[$.insertSlotsBehind](slot, first, count), content, 0, count)
    this.#noteInserted(first, count)
    return first
  }

  /** Inserts ids after the position id `slot`, or at the start. Records no undo. Returns their index. @internal */
  protected [$.insertSlotsBehind](slot: number | undefined, first: number, count: number): number {
    this.#inserted = true
    const actor = slot === undefined ? -1 : dotActor(slot)
    const counter = slot === undefined ? 0 : dotCounter(slot)
    return this[$.sequence].insertAfter(actor, counter, SELF, first, count).position
  }

  /** Deletes ids and their content by visible position. @internal */
  protected [$.deleteRange](position: number, count: number): void {
    const { site } = this[$.place]
    site.mark()
    site.noteDeleted?.(this, position, count)
    this.#forgets ??= (actor, counter, size) => this[$.forget](actor, counter, size)
    this[$.sequence].delete(position, count, this.#forgets)
    this[$.cut](position, count)
  }

  /**
   * Deletes a visible element. Does not mark the enclosing map keys as present, because those keys may be removed next.
   * @internal
   */
  protected [$.removeElement](element: number): void {
    const slot = this[$.slotOf](element)
    this[$.place].site.mark()
    this[$.place].site.noteDeleted?.(this, this[$.sequence].positionOf(dotActor(slot), dotCounter(slot)), 1)
    this[$.hide](dotActor(slot), dotCounter(slot), 1)
    this[$.forget](dotActor(slot), dotCounter(slot), 1)
  }

  /** @internal */
  protected [$.cut](position: number, count: number): void {
    this[$.deleteContent](position, count)
    if (this[$.place].site.patches) this.#tellDelete(position, count)
  }

  #tellDelete(index: number, count: number): void {
    emit(this, (path) => ({ type: 'delete', path, index, count }))
  }

  /** Queues deleted ids for the next delta. @internal */
  protected [$.forget](actor: number, counter: number, count: number): void {
    if (actor !== SELF || !isPrivate(this[$.place].site, counter))
      this[$.gone] = added(this[$.gone], { actor, counter, count })
  }

  /** Turns ids into tombstones and deletes their content. @internal */
  protected [$.hide](actor: number, counter: number, count: number): void {
    this.#cuts ??= (position, size) => this[$.cut](position, size)
    this[$.sequence].remove(actor, counter, count, this.#cuts)
  }

  /** Deletes an element by id. Returns false if already deleted. Throws `CORE_POSITION_INVALID` for an unknown id. */
  deleteById(id: string): boolean {
    const element = this[$.known](id)
    if (this[$.shownAt](element) === undefined) return false
    this[$.touch]()
    this[$.removeElement](element)
    return true
  }
}

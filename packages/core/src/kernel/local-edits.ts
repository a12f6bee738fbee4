/** Edits of a list or text by the local actor, by position or id, with what undo needs to know of them. */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { added, NOTHING_YET } from '../lists.ts'
import { emit, noteInverse } from './container.ts'
import { formatElementId } from './element-id.ts'
import { ElementIds } from './element-ids.ts'
import * as $ from './members.ts'
import type { Ids } from './runs.ts'
import { isPrivate } from './seen.ts'
import { SELF } from './site.ts'

/** Deleted ids: the first, their number, their index, their content, and the element if it had been moved. */
export type Deleted = readonly [first: string, size: number, at: number, copied: JsonValue, element?: string]
/** Copied content: text, or elements. */
export type Content = string | readonly JsonValue[]
/** Ids with consecutive counters. */
export type IdRun = readonly [first: string, size: number]

export abstract class LocalEdits<C> extends ElementIds {
  /** Deleted ids that the next delta must list. @internal */
  protected [$.gone]: Ids[] = NOTHING_YET
  #inserted = false
  /** Callbacks of every deletion, made once, for the first. */
  #forgets: ((actor: number, counter: number, count: number) => void) | undefined
  #cuts: ((position: number, count: number) => void) | undefined

  /** Whether the change in progress has inserted ids. */
  protected get inserted(): boolean {
    return this.#inserted
  }

  protected set inserted(inserted: boolean) {
    this.#inserted = inserted
  }

  /** Inserts `count` items of some content, from `offset` on, at a visible position. @internal */
  protected abstract [$.insertContent](position: number, content: C, offset: number, count: number): void
  /** @internal */
  protected abstract [$.deleteContent](position: number, count: number): void
  /** Whether any element was moved. @internal */
  protected get [$.hasMoves](): boolean {
    return false
  }

  /** Inserts new ids at a visible position. @internal */
  protected [$.insertIds](position: number, count: number): void {
    this.#noteInserted(this[$.insertSlots](position, count), count)
  }

  /** The same, not recorded for undo. Answers the first of the new ids. @internal */
  protected [$.insertSlots](position: number, count: number): number {
    this.#inserted = true
    const first = this[$.place].site.dots(count)
    this[$.sequence].insert(position, SELF, first, count)
    return first
  }

  #noteInserted(first: number, count: number): void {
    if (this[$.place].site.inverses !== undefined)
      noteInverse(this, 'delete', formatElementId(this[$.place].site, first), count)
  }

  /** Records how to undo a deletion: the same content is inserted again, beside the ids that it had. */
  #noteDeleted(position: number, count: number): void {
    const { site } = this[$.place]
    if (site.inverses === undefined) return
    const runs: Deleted[] = []
    for (let at = position; at < position + count; ) {
      const { actor, counter } = this[$.sequence].idAt(at)
      const slot = packDot(actor, counter)
      const element = this[$.elementOf](slot)
      const size =
        element === slot ? this.#unmoved(slot, Math.min(this[$.sequence].stretchAt(at), position + count - at)) : 1
      const run = [formatElementId(site, slot), size, at, this[$.copyContent](at, size)] as const
      runs.push(element === slot ? run : [...run, formatElementId(site, element)])
      at += size
    }
    // Not passed as arguments, as the number of those is limited.
    site.inverses.push([this, ['insert', ...(runs as unknown as JsonValue[])]])
  }

  /**
   * The ids of `count` elements from a position on, in runs: a first id, and how many there are with consecutive counters. O(runs), where
   * elements were moved O(count).
   * @internal
   */
  [$.idRuns](position = 0, count: number = this.length - position): (readonly [first: string, count: number])[] {
    this[$.checkRange](position, count)
    const runs: [first: string, count: number][] = []
    let next = -1
    for (let at = position; at < position + count; ) {
      const element = this[$.dotAt](at)
      const { actor, counter } = this[$.sequence].idAt(at)
      const stretch = Math.min(this[$.sequence].stretchAt(at), position + count - at)
      const size = element === packDot(actor, counter) ? this.#unmoved(element, stretch) : 1
      if (element === next) (runs.at(-1) as [string, number])[1] += size
      else runs.push([formatElementId(this[$.place].site, element), size])
      next = element + size
      at += size
    }
    return runs
  }

  /** How many consecutive ids from `first` on are elements that were never moved. */
  #unmoved(first: number, count: number): number {
    if (!this[$.hasMoves]) return count
    let size = 1
    while (size < count && this[$.elementOf](first + size) === first + size) size += 1
    return size
  }

  /** Content as JSON, for `pasteContent`. @internal */
  protected abstract [$.copyContent](position: number, count: number): JsonValue
  /** Inserts content after the element with an id, deleted or not, or at the start. Answers the new ids. @internal */
  protected [$.insertBehind](id: string | undefined, content: C, count: number): string[] {
    const { site } = this[$.place]
    const reference = id === undefined ? undefined : this[$.known](id)
    if (count === 0) return []
    const first = this[$.insertBehindSlot](
      reference === undefined ? undefined : this[$.slotOf](reference),
      content,
      count,
    )
    return Array.from({ length: count }, (_, i) => formatElementId(site, first + i))
  }

  /** Inserts content after a slot, or at the start. Answers the first of the new ids. @internal */
  [$.insertBehindSlot](slot: number | undefined, content: C, count: number): number {
    this[$.touch]()
    const first = this[$.place].site.dots(count)
    this[$.insertContent](this[$.insertSlotsBehind](slot, first, count), content, 0, count)
    this.#noteInserted(first, count)
    return first
  }

  /** Inserts new ids after a slot, or at the start, not recorded for undo. Answers their visible position. @internal */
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
    this.#noteDeleted(position, count)
    this.#forgets ??= (actor, counter, size) => this[$.forget](actor, counter, size)
    this[$.sequence].delete(position, count, this.#forgets)
    this[$.cut](position, count)
  }

  /** Deletes an element if it shows. Answers whether it did. @internal */
  protected [$.deleteElement](element: number): boolean {
    if (this[$.shownAt](element) === undefined) return false
    this[$.touch]()
    this[$.removeElement](element)
    return true
  }

  /**
   * Deletes an element that shows, without making the keys above present: they may be about to be removed.
   * @internal
   */
  protected [$.removeElement](element: number): void {
    const slot = this[$.slotOf](element)
    this[$.place].site.mark()
    this.#noteDeleted(this[$.sequence].positionOf(dotActor(slot), dotCounter(slot)), 1)
    this[$.hide](dotActor(slot), dotCounter(slot), 1)
    this[$.forget](dotActor(slot), dotCounter(slot), 1)
  }

  /** @deprecated Not part of the public API. */
  declare protected cut: (position: number, count: number) => void

  /** @internal */
  protected [$.cut](position: number, count: number): void {
    this[$.deleteContent](position, count)
    if (this[$.place].site.patches !== undefined) this.#tellDelete(position, count)
  }

  #tellDelete(index: number, count: number): void {
    emit(this, (path) => ({ type: 'delete', path, index, count }))
  }

  /** @deprecated Not part of the public API. */
  declare protected forget: (actor: number, counter: number, count: number) => void

  /** Records deleted ids that the next delta must list. @internal */
  protected [$.forget](actor: number, counter: number, count: number): void {
    if (actor !== SELF || !isPrivate(this[$.place].site, counter))
      this[$.gone] = added(this[$.gone], { actor, counter, count })
  }

  /** Hides ids and deletes their content. @internal */
  protected [$.hide](actor: number, counter: number, count: number): void {
    this.#cuts ??= (position, size) => this[$.cut](position, size)
    this[$.sequence].remove(actor, counter, count, this.#cuts)
  }

  /** Hides the id at a position, whose element gets another slot. @internal */
  protected [$.takeOut](position: number): void {
    this[$.sequence].delete(position, 1, () => {})
    this[$.cut](position, 1)
  }

  /** Deletes the element with an id. Answers whether it was there. Throws `CORE_POSITION_INVALID` for an unknown id. */
  deleteById(id: string): boolean {
    return this[$.deleteElement](this[$.known](id))
  }
}

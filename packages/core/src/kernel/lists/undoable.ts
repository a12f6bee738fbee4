/** Undo for lists and texts: deletes inserted content and inserts copies of deleted content (see `restored.ts`). */
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import { type Inverse, isOwn } from '../container.ts'
import { Copies } from '../copies.ts'
import * as $ from '../members.ts'
import { isSelfIn, markSharedEdit } from '../shared-edit-marks.ts'
import { findElementId, formatElementId } from './element-id.ts'
import { type Content, type Deleted, type IdRun, LocalEdits } from './local-edits.ts'
import { piecesOf } from './pieces.ts'
import { announceCopy, isMark, marksIn, Restored } from './restored.ts'
import { firstDot, type Ids } from './runs.ts'

/** A run of original ids, as saved by `copy`. */
type CopiedRun = [first: string, size: number, isDeleted?: true]

/** Consecutive ids of one actor, as packed dots. */
export interface Range {
  readonly first: number
  readonly count: number
}

export abstract class Undoable<C> extends LocalEdits<C> {
  #restored: Restored | undefined
  /** The copy markers (see `restored.ts`) found in the block being merged. */
  #marks: Ids[] = NOTHING_YET

  /** Applies a deletion of known ids. @internal */
  protected abstract [$.bury](actor: number, counter: number, count: number): void

  /** Cancels everybody's deletions of a range, and returns its permanently deleted parts. Format 2 only. @internal */
  [$.cancel]?(range: Range, saved: Content): Range[] | undefined

  /** The copies that undo has made in this sequence, on any replica. @internal */
  protected get [$.restored](): Restored {
    // Get the sequence first: that may trigger lazy decoding, which resets `#restored`.
    const sequence = this[$.sequence]
    if (!this.#restored) {
      this.#restored = new Restored(this[$.place].site, (ids) => this.#drop(ids))
      for (const mark of marksIn(sequence)) this.#restored.learn(sequence, mark)
    }
    return this.#restored
  }

  /** Called for each received run of tombstones, to check whether it is a copy marker. @internal */
  protected [$.arriveHidden](ids: Ids): void {
    if (!this[$.place].site.standalone && isMark(this[$.sequence], ids)) this.#marks = added(this.#marks, ids)
  }

  /** Processes the copy markers in `#marks`. Called after the whole block has been merged. @internal */
  protected [$.learnRestored](): void {
    if (this.#marks.length === 0) return
    // A full state lists markers in any order, but `Restored` needs them ascending.
    const marks = this.#marks.sort((a, b) => firstDot(a) - firstDot(b))
    this.#marks = NOTHING_YET
    // Check again, because later runs may reveal that a candidate is not a marker.
    for (const mark of marks) if (isMark(this[$.sequence], mark)) this[$.restored].learn(this[$.sequence], mark)
    this[$.copiesChanged]()
  }

  /** Called after new copies of elements have been recorded. @internal */
  protected [$.copiesChanged](): void {}

  /** Deletes a duplicate copy. The next change includes this deletion, because older releases ignore copy markers. */
  #drop(ids: Ids): void {
    const { actor, counter } = ids
    piecesOf(this[$.sequence], ids, (known, from, to) => {
      const { length } = this[$.sequence]
      if (known) this[$.bury](actor, counter + from, to - from)
      if (this[$.sequence].length < length) {
        this[$.gone] = added(this[$.gone], { actor, counter: counter + from, count: to - from })
      }
    })
  }

  /** @internal */
  protected [$.forgetRestored](): void {
    this.#restored = undefined
    this.#marks = NOTHING_YET
  }

  /** @internal */
  override [$.revert]([does, ...needs]: Inverse): void {
    if (does === 'insert') {
      for (const run of needs as unknown as Deleted[]) this.#insertDeleted(run)
      return
    }
    const [id, count] = needs as unknown as IdRun
    const first = findElementId(this[$.place].site, id)
    if (first !== undefined) this.#deleteInserted(first, count)
  }

  /** Undoes an insertion: deletes the elements that are still visible, except those that other users have edited. */
  #deleteInserted(first: number, count: number): void {
    for (let i = count - 1; i >= 0; i -= 1) {
      // Delete whole ranges, because elements that were inserted together are usually still adjacent.
      const end = this.#ownAt(first + i)
      if (end === undefined) continue
      let from = end
      while (i > 0 && from > 0 && this.#ownAt(first + i - 1) === from - 1) {
        i -= 1
        from -= 1
      }
      this[$.touch]()
      this[$.deleteRange](from, end - from + 1)
    }
  }

  #ownAt(element: number): number | undefined {
    const at = this[$.shownNow](element)
    return at === undefined || this[$.isOthersAt]?.(at, element) ? undefined : at
  }

  #copyOf(element: number): number | undefined {
    return this[$.restored].get(element) ?? this[$.place].site.copies?.get(element)
  }

  /** Whether undo must keep the element at a position because others edited it. Lists only. @internal */
  protected [$.isOthersAt]?(position: number, inserted?: number): boolean

  /** @internal */
  [$.copy](): JsonValue {
    const { site } = this[$.place]
    const ids: CopiedRun[] = []
    if (site.anchoring?.isAnchored(this)) {
      this[$.sequence].forEachRun((actor, counter, count, deleted) => {
        const id = formatElementId(site, packDot(actor, counter))
        ids.push(deleted ? [id, count, true] : [id, count])
      })
    } else for (const [id, count] of this[$.idRuns]()) ids.push([id, count])
    return { ids, content: this[$.copyContent](0, this.length) } as unknown as JsonValue
  }

  /** Restores copied content, skipping elements that any user has already restored. @internal */
  [$.paste](copied: JsonValue): void {
    const { site } = this[$.place]
    const { ids, content } = copied as unknown as { readonly ids: readonly CopiedRun[]; readonly content: Content }
    let offset = 0
    let at: number | undefined
    for (const [id, size, isDeleted] of ids) {
      const first = findElementId(site, id)
      const end = isDeleted ? offset : offset + size
      const part = content.slice(offset, end)
      offset = end
      if (first === undefined || !this.#hasAll(first, size)) at = this.#pasteRun(first, size, part, at) + size - 1
      else if (!isDeleted) this[$.bringBack](first, size, part)
    }
    if (at !== undefined && site.anchoring?.isAnchored(this)) site.anchoring.copied(this)
  }

  /** Inserts copies of ids from another sequence, as tombstones if `content` is empty. Returns the first new id. */
  #pasteRun(first: number | undefined, size: number, content: Content, behind: number | undefined): number {
    if (content.length > 0) {
      const copy = this[$.pasteContent](content, behind)
      this[$.isCopy](first, copy, size)
      return copy
    }
    const { site } = this[$.place]
    this[$.touch]()
    const copy = site.dots(size)
    this[$.sequence].delete(this[$.insertSlotsBehind](behind, copy, size), size, () => {})
    // Ids that were already restored keep their existing copies.
    for (const piece of first === undefined ? [] : Copies.pieces(site.copies ?? new Copies(), first, size)) {
      if (piece.copy === undefined) this[$.isCopy](piece.first, copy + piece.first - (first as number), piece.count)
    }
    return copy
  }

  /** Records that elements were copied, so that older undo steps can find the copies. @internal */
  protected [$.isCopy](first: number | undefined, copy: number, size: number): void {
    if (first === undefined) return
    const { site } = this[$.place]
    site.copies ??= new Copies()
    site.copies.set(first, copy, size)
  }

  /** Returns the index of an element, or of its latest copy if it has one. @internal */
  protected [$.shownNow](element: number): number | undefined {
    return this[$.shownAt](this[$.standIn](element))
  }

  /** Returns the latest restored copy of an element, or the element itself if it has none. @internal */
  protected [$.standIn](element: number): number {
    let at = element
    for (let copy = this.#copyOf(at); copy !== undefined; copy = this.#copyOf(at)) at = copy
    return at
  }

  #insertDeleted([id, size, at, copied, moved = id]: Deleted): void {
    const element = findElementId(this[$.place].site, moved)
    const here = element === undefined ? undefined : this.#runHere(element, size)
    if (here !== undefined) this[$.bringBack](here, size, copied as Content)
    // A list that was copied after the deletion has different ids, so fall back to the saved index.
    else this[$.isCopy](element, this[$.pasteContent](copied, this.#idBefore(Math.min(at, this.length))), size)
    if (here !== element) this.#markOthers(element)
  }

  /** Returns the first id of a run or its copy in this sequence, or undefined if the run is missing or split. */
  #runHere(first: number, size: number): number | undefined {
    const [from, to] = [first, first + size - 1].map((element) => {
      let at: number | undefined = element
      while (at !== undefined && !this.#hasAll(at, 1)) at = this[$.place].site.copies?.get(at)
      return at
    })
    return from !== undefined && to === from + size - 1 ? from : undefined
  }

  #markOthers(element: number | undefined): void {
    if (element !== undefined && !isSelfIn(this, dotActor(element))) markSharedEdit(this)
  }

  #hasAll(first: number, size: number): boolean {
    const actor = dotActor(first)
    return this[$.sequence].has(actor, dotCounter(first)) && this[$.sequence].has(actor, dotCounter(first) + size - 1)
  }

  /** Inserts copies of deleted elements at their old positions, skipping those that were already restored. @internal */
  protected [$.bringBack](first: number, size: number, content: Content): void {
    const missing: (readonly [element: number, offset: number, count: number])[] = []
    this[$.restored].trace(first, size, (at, offset, count) => {
      // Skip elements that another user has restored: their copy is either visible or was deleted again later.
      if (at !== first + offset && !isOwn(this, at)) return
      this.#forEachHidden(at, count, (element, hidden) => missing.push([element, offset + element - at, hidden]))
    })
    for (const [element, offset, count] of missing) {
      this[$.touch]()
      const last = element + count - 1
      const copy = announceCopy(this[$.place].site, this[$.sequence], last, count)
      this.inserted = true
      this[$.pasteContent](this[$.latest](element, content.slice(offset, offset + count)), this[$.slotOf](last))
      this[$.restored].link(element, copy, count)
      this[$.isCopy](first + offset, copy, count)
    }
    if (missing.length === 0) return
    this.#markOthers(first)
    this[$.copiesChanged]()
  }

  /** Returns the saved content of deleted elements, updated with later edits by other users. @internal */
  protected [$.latest](_first: number, copied: Content): JsonValue {
    return copied
  }

  /** Visits the ranges of elements that are not visible. */
  #forEachHidden(first: number, size: number, visit: (element: number, count: number) => void): void {
    const actor = dotActor(first)
    const counter = dotCounter(first)
    this[$.sequence].forEachRunOf(actor, counter, counter + size - 1, (_, from, count, deleted) => {
      if (!deleted) return
      const element = packDot(actor, from)
      if (!this[$.hasMoves]) visit(element, count)
      else for (let i = 0; i < count; i += 1) if (this[$.shownAt](element + i) === undefined) visit(element + i, 1)
    })
  }

  #idBefore(position: number): number | undefined {
    if (position === 0) return undefined
    const { actor, counter } = this[$.sequence].idAt(position - 1)
    return packDot(actor, counter)
  }

  /** Inserts copied content after an id, or at the start. Returns the first new id. @internal */
  protected abstract [$.pasteContent](copied: JsonValue, behind: number | undefined): number
}

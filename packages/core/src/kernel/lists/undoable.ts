import type { JsonValue } from '../../codec/json.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import { Copies } from '../copies.ts'
import * as $ from '../members.ts'
import { type Content, LocalEdits } from './local-edits.ts'
import { piecesOf } from './pieces.ts'
import { isMark, marksIn, Restored } from './restored.ts'
import { firstDot, type Ids } from './runs.ts'

/** Consecutive ids of one actor, as packed dots. */
export interface Range {
  readonly first: number
  readonly count: number
}

/**
 * What a pasted value brings back: the content that nobody else has restored, also the content whose copy has been
 * purged in turn, or only the content that is still expired.
 */
export type Paste = 'missing' | 'all' | 'expired'

export abstract class Undoable<C> extends LocalEdits<C> {
  #restored: Restored | undefined
  /** The copy markers (see `restored.ts`) found in the block being merged. */
  #marks: Ids[] = NOTHING_YET

  /** Applies a deletion of known ids. @internal */
  protected abstract [$.bury](actor: number, counter: number, count: number): void

  /**
   * Shows deleted elements again, or inserts copies of them.
   * @param paste is set if they return with the value around them.
   * @internal
   */
  protected [$.bringBack]?(first: number, size: number, content: Content, paste?: Paste): void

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

  #copyOf(element: number): number | undefined {
    return this[$.restored].get(element) ?? this[$.place].site.copies?.get(element)
  }

  /** Whether undo must keep the element at a position because others edited it. Lists only. @internal */
  protected [$.isOthersAt]?(position: number, inserted?: number): boolean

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

  /** Returns the saved content of deleted elements, updated with later edits by other users. @internal */
  protected [$.latest](_first: number, copied: Content): JsonValue {
    return copied
  }

  /** Inserts copied content after an id, or at the start. Returns the first new id. @internal */
  protected abstract [$.pasteContent](copied: JsonValue, behind: number | undefined): number
}

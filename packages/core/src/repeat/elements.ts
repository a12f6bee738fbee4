/** Relates the elements of lists and texts to their copies in another document, and reapplies edits to texts. */

import { needsSpace } from '../diff/words.ts'
import * as $ from '../kernel/members.ts'
import {
  type Alignment,
  type Counterparts,
  type Elements,
  type InsertElements,
  isSame,
  type Repetition,
  type Target,
  type Versions,
} from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { usesCollections } from '../platform/uses.ts'

type Edit = Pick<Repetition, 'adapt' | 'merging' | 'rename' | 'skip'>

export class RepeatedElements implements Elements {
  readonly #edit: Edit
  /** Maps original element ids to their ids in the target document, and the reverse. */
  readonly #written = new Map<string, string>()
  readonly #originals = new Map<string, string>()

  constructor(edit: Edit) {
    this.#edit = edit
  }

  /** Returns an element's index in the target sequence, given its original id. */
  indexIn(to: Target, id: string): number | undefined {
    return indexOf(to, this.#written.get(id) ?? id)
  }

  isWritten(id: string): boolean {
    return this.#written.has(id)
  }

  renamed<T>(value: T): T {
    const rename = (quoted: string, id: string): string =>
      this.#written.has(id) ? `"${this.#written.get(id)}"` : quoted
    return JSON.parse((this.#edit.rename ?? String)(JSON.stringify(value)).replace(/"(\d+@[^"\\]+)"/g, rename)) as T
  }

  repeatText(was: Target | undefined, is: Target, to: Target): void {
    const [before, now] = [was?.ids() ?? [], is.ids()]
    this.pairRestored(was, to)
    if (isSame(before, now)) return
    // Undo copies a list element's texts without recording their former ids, so pair the characters by position.
    if (isSame(was, to) && before.every((id) => this.indexIn(to, id) === undefined)) this.pair(before, to.ids())
    this.insertNew(
      is,
      to,
      this.deleteOld(was, is, to, [before, now]),
      (last, from, end) => to[$.copyWord]?.(last, is, from, end) ?? to.insertAfter(last, is.slice(from, end)),
    )
  }

  pairRestored(was: Target | undefined, to: Target): void {
    for (const [id, copy] of (was && this.#edit.merging?.pairs(was, to)) ?? []) this.pair([id], [copy])
  }

  deleteOld(was: Target | undefined, is: Target, to: Target, [before, now]: Versions): Alignment {
    const present = to.ids()
    const [old, next] = [this.#counterparts(was, before, present), this.#counterparts(is, now, present)]
    const [known, former] = [new Set(before), new Set(old)]
    const isAdded = now.map((id) => !known.has(id))
    for (const [at, id] of next.entries()) {
      if (id === undefined || !isAdded[at]) continue
      // This element is a copy. It comes from an assignment, or from undoing a deletion that never reached the target.
      if (!former.has(id)) this.#edit.skip()
      else if (usesCollections && is[$.tag] === tags.rga && !isSame(is.get(at), to.get(to.indexOf(id) as number)))
        next[at] = undefined
    }
    const kept = new Set(next)
    if (was)
      this.delete(
        was,
        to,
        old.flatMap((id) => (id === undefined || kept.has(id) ? [] : id)),
      )
    return { now, old, next, isAdded }
  }

  delete(was: Target, to: Target, ids: readonly string[]): void {
    const isSeen = (index: number): boolean =>
      indexOf(was, this.#originals.get(to.idAt(index)) ?? to.idAt(index)) !== undefined
    const spaces = to[$.tag] === tags.text ? neededSpaces(to, ids, isSeen) : []
    if (spaces.length > 0) this.#edit.adapt()
    for (const id of new Set(ids).difference(new Set(spaces))) to.deleteById(id)
  }

  pair(originals: readonly string[], written: readonly string[]): void {
    for (const [i, id] of originals.entries()) {
      this.#written.set(id, written[i] as string)
      this.#originals.set(written[i] as string, id)
    }
  }

  #counterparts(source: Target | undefined, ids: readonly string[], present: readonly string[]): Counterparts {
    const indices = new Map(ids.map((id, index) => [id, index]))
    const found: Counterparts = ids.map(() => undefined)
    for (const id of present) {
      const original = this.#originals.get(id) ?? id
      const index = indices.get(original) ?? (source && indexOf(source, original))
      if (index === undefined) continue
      found[index] = id
      if (ids[index] !== original) this.#written.set(ids[index] as string, id)
    }
    return found
  }

  insertNew(is: Target, to: Target, { now, next, isAdded }: Alignment, insert: InsertElements): void {
    let last: string | undefined
    for (let at = 0; at < now.length; at += 1) {
      let end = at
      while (isAdded[end] && next[end] === undefined) end += 1
      while (at < end) {
        const made = insert(last, at, end)
        this.pair(now.slice(at, at + made.length), made)
        this.#edit.merging?.inserted(is, to, now[at] as string, made[0] as string)
        last = made.at(-1)
        at += made.length
      }
      last = next[at] ?? last
    }
  }
}

/** Returns the spaces among deleted units without which a word that the author has not seen would join another. */
function neededSpaces(text: Target, ids: readonly string[], isSeen: (index: number) => boolean): string[] {
  const deleted = new Set(ids.flatMap((id) => indexOf(text, id) ?? []))
  const isLetter = (index: number): boolean => index >= 0 && needsSpace(text.slice(index, index + 1))
  return [...deleted].flatMap((from) => {
    if (deleted.has(from - 1)) return []
    let end = from
    while (deleted.has(end)) end += 1
    const joins = isLetter(from - 1) && isLetter(end) && !(isSeen(from - 1) && isSeen(end))
    const space = joins ? text.slice(from, end).search(/\s/) : -1
    return space < 0 ? [] : text.idAt(from + space)
  })
}

/** Returns the index of an element, or of the copy that replaced it through undo or an assignment. */
export function indexOf(sequence: Target, id: string): number | undefined {
  try {
    return sequence[$.shownAt](sequence[$.standIn](sequence[$.known](id)))
  } catch {
    // The id is unknown to this sequence.
    return undefined
  }
}

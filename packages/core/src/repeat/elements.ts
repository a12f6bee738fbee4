/** Reapplies edits to a list or text. */
import * as tags from '../kernel/tags.ts'
import * as $ from './keys.ts'
import { isSame, type Repetition, specFrom, type Target } from './target.ts'

/** For each index, the id of the corresponding element in the target sequence, if there is one. */
type Counterparts = (string | undefined)[]

export class RepeatedElements {
  readonly #edit: Repetition
  /** Maps original element ids to their ids in the target document, and the reverse. */
  readonly #written = new Map<string, string>()
  readonly #originals = new Map<string, string>()

  constructor(edit: Repetition) {
    this.#edit = edit
  }

  /** Returns an element's index in the target sequence, given its original id. */
  indexIn(to: Target, id: string): number | undefined {
    return indexOf(to, this.#written.get(id) ?? id)
  }

  isWritten(id: string): boolean {
    return this.#written.has(id)
  }

  /** Returns a copy of a value in which references to list elements use the elements' new ids. */
  renamed<T>(value: T): T {
    const rename = (quoted: string, id: string): string =>
      this.#written.has(id) ? `"${this.#written.get(id)}"` : quoted
    return JSON.parse((this.#edit.rename ?? String)(JSON.stringify(value)).replace(/"(\d+@[^"\\]+)"/g, rename)) as T
  }

  repeat(was: Target | undefined, is: Target, to: Target): void {
    const [before, now] = [was?.ids() ?? [], is.ids()]
    const isList = is[$.tag] === tags.rga
    for (const [id, copy] of (was && this.#edit.merging?.pairs(was, to)) ?? []) this.pair([id], [copy])
    if (!isList && isSame(before, now)) return
    const present = to.ids()
    // Undo copies a list element's texts without recording their former ids, so pair the characters by position.
    if (!isList && isSame(was, to) && before.every((id) => this.indexIn(to, id) === undefined))
      this.pair(before, present)
    const [old, next] = [this.#counterparts(was, before, present), this.#counterparts(is, now, present)]
    const former = new Map(old.map((id, index) => [id, index]))
    const known = new Set(before)
    for (const [at, id] of next.entries()) {
      if (id === undefined || known.has(now[at] as string)) continue
      // This element is a copy. It comes from an assignment, or from undoing a deletion that never reached the target.
      if (!former.has(id)) this.#edit.skip()
      else if (isList && !isSame(is.get(at), to.get(to.indexOf(id) as number))) next[at] = undefined
    }
    const kept = new Set(next)
    for (const id of old) if (id !== undefined && !kept.has(id)) to.deleteById(id)
    const stays = (id: string | undefined): id is string => id !== undefined && former.has(id) && kept.has(id)
    const isMoved = (id: string): boolean =>
      slotOf(was as Target, before[former.get(id) as number]) !== slotOf(is, now[next.indexOf(id)])
    if (isList) move(old.filter(stays), next.filter(stays), to, isMoved)
    this.#insertNew(
      is,
      to,
      next,
      now.map((id) => (known.has(id) ? undefined : id)),
    )
    if (!isList) return
    for (const [at, id] of now.entries()) {
      const child = known.has(id) && this.#edit.steps?.has(id) !== false && is[$.find](at)
      if (child) this.#edit.repeat(childOf(was, id), child, childOf(to, next[at]))
    }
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

  /** Inserts each new element after its predecessor. @param added the ids that the edit created, by index. */
  #insertNew(is: Target, to: Target, counterparts: Counterparts, added: readonly (string | undefined)[]): void {
    const isNew = (at: number): boolean => added[at] !== undefined && counterparts[at] === undefined
    // Appended elements stay last, even if a discarded edit had moved their predecessor.
    const appended =
      this.#edit.isDiscarding && is[$.tag] === tags.rga ? added.findLastIndex((_, at) => !isNew(at)) + 1 : -1
    let last: string | undefined
    for (let at = 0; at < added.length; at += 1) {
      last = counterparts[at] ?? last
      if (!isNew(at)) continue
      if (at === appended && to.length > 0) last = to.idAt(to.length - 1)
      const from = at
      while (is[$.tag] === tags.text && isNew(at + 1)) at += 1
      const made = this.#insert(is, to, last, from, at + 1)
      this.pair(added.slice(from, at + 1) as string[], made)
      this.#edit.merging?.inserted(is, to, added[from] as string, made[0] as string)
      last = made.at(-1)
    }
  }

  /** Inserts a range of a text or one element of a list, and returns the new ids. */
  #insert(is: Target, to: Target, last: string | undefined, from: number, end: number): string[] {
    if (is[$.tag] === tags.text)
      return to[$.copyWord]?.(last, is, from, end) ?? to.insertAfter(last, is.slice(from, end))
    const child = is[$.find](from)
    if (child === undefined) return to.insertAfter(last, this.renamed(is.get(from)))
    const index = last === undefined ? 0 : (to.indexOf(last) as number) + 1
    this.#edit.repeat(undefined, child, to.create(index, specFrom(is, child[$.tag])))
    return [to.idAt(index)]
  }
}

function childOf(list: Target | undefined, id: string | undefined): Target | undefined {
  return id === undefined ? undefined : list?.[$.find](list.indexOf(id) ?? -1)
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

/** Returns the id of an element's position, which changes with every move. */
function slotOf(list: Target, id = ''): number {
  return list[$.moves].slotOf(list[$.known](id))
}

/** Reorders the list `to` from the order `before` to the order `now`. This usually takes a single move. */
function move(before: readonly string[], now: readonly string[], to: Target, isMoved: (id: string) => boolean): void {
  const order = [...before]
  for (let [from, end] = [0, now.length]; ;) {
    while (from < end && order[from] === now[from]) from += 1
    while (from < end && order[end - 1] === now[end - 1]) end -= 1
    if (from === end) return
    // If two neighbours have changed places, the order does not show which of them was moved.
    const isDown = order[from] === now[end - 1] && (end - from > 2 || isMoved(order[from] as string))
    const moved = (isDown ? now[end - 1] : now[from]) as string
    const next = isDown ? now[end] : order[from]
    to.moveBefore(moved, next)
    order.splice(order.indexOf(moved), 1)
    order.splice(next === undefined ? order.length : order.indexOf(next), 0, moved)
  }
}

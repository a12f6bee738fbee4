/**
 * Maps a document's actors to the authors that the host has verified. Changes carry only an actor id, so subscribers
 * are sent each actor's author once, before the first change by that actor.
 */
import type { AuthorName } from '../wire/frames.ts'

/** Maximum number of names kept. A dropped author is announced again with their next change. */
const NAMES_MAX = 1_000
/** Maximum names per frame. */
const FRAME_NAMES_MAX = 100

/** Maps a document's actors to the authors that the host has verified, so that each is announced only once. */
export class AuthorBoard {
  #names: AuthorName[] = []
  #dropped = 0
  /** The most recently announced author of each actor. */
  readonly #last = new Map<string, AuthorName>()

  /** Total number of names added, including dropped ones. */
  get count(): number {
    return this.#dropped + this.#names.length
  }

  /** Records the author of a change, unless it is already known. */
  add(name: AuthorName): void {
    const last = this.#last.get(name.actor)
    if (last === undefined ? name.who === '' : last.who === name.who && last.first <= name.first) return
    this.#last.set(name.actor, name)
    this.#names.push(name)
    if (this.#names.length <= NAMES_MAX) return
    const oldest = this.#names.shift() as AuthorName
    this.#dropped += 1
    if (this.#last.get(oldest.actor) === oldest) this.#last.delete(oldest.actor)
  }

  /** Replaces an author in the names sent from now on. */
  rename(who: string, replacement: string): void {
    this.#names = this.#names.map((name) => (name.who === who ? { ...name, who: replacement } : name))
  }

  /** Returns the next names for a subscriber that has received `count` names, along with the updated count. */
  after(count: number): { readonly names: readonly AuthorName[]; readonly count: number } {
    const from = Math.max(0, count - this.#dropped)
    const names = this.#names.slice(from, from + FRAME_NAMES_MAX)
    return { names, count: this.#dropped + from + names.length }
  }
}

/** All changes of a signed document, in the order applied. Never compacted, as peers cannot verify a snapshot. */
import { type ActorId, type Change, type ChangeHeader, openChange } from '@joinery/core'
import { firstWhere, pushTo } from '@joinery/core/internal'
import { isVoid } from './void-change.ts'

export interface LogEntry {
  readonly actor: ActorId
  readonly first: number
  readonly last: number
  readonly bytes: Uint8Array
  /** Whether this is a void change, which replaces an actor's changes from its fork onwards. */
  readonly isVoid: boolean
}

export class SignedLog {
  #entries: LogEntry[] = []
  /** Each actor's entries, in ascending order. */
  readonly #byActor = new Map<ActorId, LogEntry[]>()

  get entries(): readonly LogEntry[] {
    return this.#entries
  }

  /** Appends an actor's next change. Retains `bytes` without copying. */
  append({ header, bytes }: { readonly header: ChangeHeader; readonly bytes: Uint8Array }): void {
    const entry = entryOf(header, bytes)
    this.#entries.push(entry)
    pushTo(this.#byActor, entry.actor, entry)
  }

  head(actor: ActorId): LogEntry | undefined {
    return this.#byActor.get(actor)?.at(-1)
  }

  /** Returns the change that contains a dot. O(log n). */
  at(actor: ActorId, dot: number): LogEntry | undefined {
    const own = this.#byActor.get(actor) ?? []
    const entry = own[firstWhere(own.length, (i) => (own[i] as LogEntry).last >= dot)]
    return entry !== undefined && entry.first <= dot ? entry : undefined
  }

  /** Returns the changes after each actor's `known` counter, in causal order. Skips void changes. */
  beyond(known: (actor: ActorId) => number): LogEntry[] {
    return this.#entries.filter((entry) => !entry.isVoid && entry.last > known(entry.actor))
  }

  /** Replaces all of an actor's changes starting at counter `from` with a single change. */
  replace(actor: ActorId, from: number, bytes: Uint8Array): void {
    const own = this.#byActor.get(actor) ?? []
    const removed = own.filter(({ first }) => first >= from)
    const gone = new Set(removed)
    const entry = entryOf(openChange(bytes).header, bytes)
    // Insert the entry where the first removed change was, ahead of other actors' changes that depend on it.
    const place = removed[0] === undefined ? this.#entries.length : this.#entries.indexOf(removed[0])
    this.#entries.splice(place, 0, entry)
    this.#entries = this.#entries.filter((each) => !gone.has(each))
    this.#byActor.set(actor, [...own.filter(({ first }) => first < from), entry])
  }
}

function entryOf(header: Change['header'], bytes: Uint8Array): LogEntry {
  const { actor, first, length } = header
  return { actor, first, last: first + length - 1, bytes, isVoid: isVoid(header) }
}

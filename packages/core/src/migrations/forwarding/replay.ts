/** Replays a log. Lists keep the containers of deleted elements until a snapshot, so no edit to them is lost. */
import type { Actor, ActorId } from '../../causality/actor.ts'
import { dotActor, dotCounter } from '../../causality/dot.ts'
import { type BareDoc, loadBareDoc } from '../../document/bare-doc.ts'
import { type ChangeHeader, openChange } from '../../document/change.ts'
import { refuse } from '../../errors.ts'
import type { Container, TypeTable } from '../../kernel/container.ts'
import * as $ from '../../kernel/members.ts'
import type { Rga } from '../../types/rga.ts'
import { type ListListener, watchLists } from './watch.ts'

/** The maximum number of concurrent versions. Each needs its own replay, which blocks writes to the document. */
const BRANCHES_MAX = 16

/** A generator that yields wherever its caller may pause. */
export type Work<T> = Generator<void, T>

/** A document version, as a predicate: whether it includes the change at a log index. */
export type Version = (change: number) => boolean

interface ReplaySettings {
  readonly actor: Actor
  readonly types: TypeTable
}

/** Returns the types that a document supports. Using `allTypes` instead would put them all into a page. */
export const typesOfDoc = (doc: Pick<BareDoc, 'find'>): TypeTable =>
  (doc.find([]) as Container)[$.place].site.types as TypeTable

export class Replay {
  readonly changes: readonly Uint8Array[]
  readonly #load: () => BareDoc
  readonly #headers: readonly ChangeHeader[]
  readonly #pasts = new Map<number, Version>()

  /** @param parts the document before the first change. */
  constructor(parts: readonly Uint8Array[], changes: readonly Uint8Array[], settings: ReplaySettings) {
    this.changes = changes
    this.#load = () => loadBareDoc(parts, { ...settings, history: true, keepUnknownTypes: true })
    this.#headers = changes.map((change) => openChange(change).header)
  }

  /** Returns the causal past of a change, including the change itself. */
  pastOf(change: number): Version {
    if (!this.#pasts.has(change)) {
      const past = pastIn(this.#headers, change)
      this.#pasts.set(change, (each) => past.has(each))
    }
    return this.#pasts.get(change) as Version
  }

  /** Returns a new document in the state before the first change. */
  start(listener?: ListListener): BareDoc {
    const doc = this.#load()
    const { actors } = (doc.find([]) as Container)[$.place].site
    // Intern actors in a fixed order, so that packed dots are comparable between versions.
    for (const { actor } of this.#headers) actors.intern(actor)
    const start = doc.version()
    const isNew = (element: number): boolean => dotCounter(element) > start.get(actors.id(dotActor(element)))
    watchLists(doc, {
      copied: (list, run) => listener?.copied(list, run),
      deleted: (list, ids, format) => listener?.deleted(list, ids, format),
      edited(list, element, container) {
        // A list normally discards edits to a deleted, empty element, because its content may be incomplete. Keep them
        // if the log contains the element's whole history.
        if (isNew(element)) containersOf(list).set(element, container)
        listener?.edited(list, element, container)
      },
    })
    return doc
  }
}

/** A document that advances from version to version. Replay restarts only if the target omits an applied change. */
export class Branch {
  readonly #replay: Replay
  #doc: BareDoc | undefined
  #version: Version = () => false
  #starts = 0

  constructor(replay: Replay) {
    this.#replay = replay
  }

  /** Returns the document at `version`. Throws `CORE_LIMIT_EXCEEDED` if more than `BRANCHES_MAX` replays are needed. */
  *moveTo(version: Version): Work<BareDoc> {
    const { changes } = this.#replay
    if (this.#doc === undefined || changes.some((_, index) => this.#version(index) && !version(index))) {
      this.#starts += 1
      if (this.#starts > BRANCHES_MAX) refuse('CORE_LIMIT_EXCEEDED', `more than ${BRANCHES_MAX} concurrent versions`)
      this.#doc = this.#replay.start()
      this.#version = () => false
    }
    for (const [index, change] of changes.entries()) {
      if (!version(index) || this.#version(index)) continue
      this.#doc.apply(change)
      yield
    }
    this.#version = version
    return this.#doc
  }
}

/** Returns the indices of a change and its causal past, in descending order. */
export function pastIn(headers: readonly ChangeHeader[], last: number): Set<number> {
  const known = new Map<ActorId, number>()
  const past = new Set<number>()
  for (let index = last; index >= 0; index -= 1) {
    const { actor, first, deps } = headers[index] as ChangeHeader
    if (index < last && first > (known.get(actor) ?? 0)) continue
    past.add(index)
    for (const dot of [...deps, { actor, counter: first }]) {
      known.set(dot.actor, Math.max(dot.counter, known.get(dot.actor) ?? 0))
    }
  }
  return past
}

/** Returns a list's child containers by element, including those of deleted elements. */
export function containersOf(list: Rga): Pick<Map<number, Container>, 'get' | 'set'> {
  return (list as unknown as { readonly children: Map<number, Container> }).children
}

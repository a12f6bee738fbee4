/** Replays a log. Lists keep the containers of deleted elements until a snapshot is taken, so these get all their edits. */
import type { Actor, ActorId } from '../causality/actor.ts'
import { dotActor, dotCounter } from '../causality/dot.ts'
import { type ChangeHeader, openChange } from '../document/change.ts'
import { Doc } from '../document/full-doc.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Rga } from '../types/rga.ts'
import { type ListListener, watchLists } from './watch.ts'

/** Each takes a replay of its own, while the other writes of the document wait. */
const BRANCHES_MAX = 16

export class Replay {
  readonly #start: () => Doc
  readonly #changes: readonly Uint8Array[]
  readonly #headers: readonly ChangeHeader[]
  readonly #pasts = new Map<number, ReadonlySet<number>>()
  #branch: { readonly doc: Doc; readonly has: (index: number) => boolean } | undefined
  #branches = 0

  /** @param parts the document before the first change. */
  constructor(parts: readonly Uint8Array[], changes: readonly Uint8Array[], actor: Actor) {
    this.#start = () => Doc.load(parts, { actor, history: true })
    this.#changes = changes
    this.#headers = changes.map((change) => openChange(change).header)
  }

  /** The indices of a change and of those that its author had seen. */
  pastOf(index: number): ReadonlySet<number> {
    const found = this.#pasts.get(index) ?? pastIn(this.#headers, index)
    this.#pasts.set(index, found)
    return found
  }

  /** The document with some of the changes, valid until the next call. That continues it if it only adds changes. */
  branchWith(has: (index: number) => boolean): Doc {
    const last = this.#branch
    const continues = last !== undefined && this.#changes.every((_, index) => has(index) || !last.has(index))
    if (continues) {
      for (const [index, change] of this.#changes.entries()) if (has(index) && !last.has(index)) last.doc.apply(change)
    } else this.#branches += 1
    if (this.#branches > BRANCHES_MAX) refuse('CORE_LIMIT_EXCEEDED', `more than ${BRANCHES_MAX} concurrent versions`)
    this.#branch = { doc: continues ? last.doc : this.documentWith(has), has }
    return this.#branch.doc
  }

  /** A new document with some of the changes. `takes` is asked right before each would be applied. */
  documentWith(takes: (index: number) => boolean, listener?: ListListener): Doc {
    const doc = this.#start()
    const { actors } = (doc.find([]) as Container)[$.place].site
    // So that dots can be compared between versions.
    for (const { actor } of this.#headers) actors.intern(actor)
    const start = doc.version()
    const isNew = (element: number): boolean => dotCounter(element) > start.get(actors.id(dotActor(element)))
    watchLists(doc, {
      copied: (list, run) => listener?.copied(list, run),
      edited(list, element, container) {
        // A list does not keep what arrives for a deleted element without content: it cannot know that this is all.
        if (isNew(element)) containersOf(list).set(element, container)
        listener?.edited(list, element, container)
      },
    })
    for (const [index, change] of this.#changes.entries()) if (takes(index)) doc.apply(change)
    return doc
  }
}

function pastIn(headers: readonly ChangeHeader[], last: number): Set<number> {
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

/** The containers of the elements of a list, including deleted ones. */
export function containersOf(list: Rga): Pick<Map<number, Container>, 'get' | 'set'> {
  return (list as unknown as { readonly children: Map<number, Container> }).children
}

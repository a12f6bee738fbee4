/**
 * A copy of a document as it was at `since`. A request edits it like a device that went offline at that version, and
 * the document merges the changes. Concurrent edits therefore survive in every value that the request does not change.
 */
import { type Actor, type ChangeOptions, Doc } from '@joinery/core'
import { deferRepairs, lateWritesIn } from '@joinery/core/internal'
import { OperationError } from '@joinery/sync'
import { noteLateCopy } from '../../documents/rescues.ts'
import { applyOwnChange } from '../../documents/revision.ts'
import { successorOf } from '../../documents/successor.ts'
import { partsOf } from '../parts.ts'
import { copyActor } from './copy-actor.ts'

export type Attempt<R> =
  { readonly result: R; readonly change: Uint8Array | undefined } | { readonly refusal: OperationError }

interface CopyOptions {
  /** A copy with the same content as `past`, which saves loading one. */
  readonly previous?: OfflineCopy | undefined
  /** An actor that has written nothing since `past`. */
  readonly actor?: Actor | undefined
}

export class OfflineCopy {
  readonly #present: Doc
  readonly #past: Doc
  /** The request's changes. */
  readonly #changes: Uint8Array[] = []
  #doc: Doc
  #twin: Doc | undefined
  readonly #parts = (): Uint8Array[] => [...partsOf(this.#past), ...this.#changes]

  constructor(present: Doc, past: Doc, { previous, actor = copyActor(present, past) }: CopyOptions) {
    this.#present = present
    this.#past = past
    this.#doc = previous?.doc.actor.id === actor.id ? previous.doc : this.#load(actor)
  }

  #load(actor: Actor): Doc {
    return deferRepairs(Doc.load(this.#parts(), { actor }))
  }

  /** Whether a document has exactly this copy's own changes. It does not if their request was refused or previewed. */
  isStoredIn(stored: Doc): boolean {
    const { id } = this.#doc.actor
    return stored.known(id) === this.#doc.known(id) && stored.checkOf(id) === this.#doc.checkOf(id)
  }

  get doc(): Doc {
    return this.#doc
  }

  /** A scratch copy that receives this copy's changes. Its own changes are never stored. */
  get twin(): Doc {
    this.#twin ??= this.#load(successorOf(this.#doc.actor, 'twin'))
    return this.#twin
  }

  /** Edits the copy and merges the change into the document. A rejected edit leaves both unchanged. */
  attempt<R>(edit: (doc: Doc) => R, options: ChangeOptions): Attempt<R> {
    let outcome = {} as { result: R } | { refusal: OperationError }
    // Catch inside the callback: if it throws, `change` rebuilds the whole document even if nothing was written.
    const change = this.#doc.change(() => {
      try {
        outcome = { result: edit(this.#doc) }
      } catch (error) {
        if (!(error instanceof OperationError)) throw error
        outcome = { refusal: error }
      }
    }, options)
    if ('refusal' in outcome) {
      if (change !== undefined) this.#doc = this.#load(this.#doc.actor)
      return outcome
    }
    if (change !== undefined) {
      this.#changes.push(change)
      this.#twin?.apply(change)
      const lateWrites = lateWritesIn(this.#present)
      applyOwnChange(this.#present, change)
      if (lateWritesIn(this.#present) > lateWrites) noteLateCopy(this.#present, this.#parts)
    }
    return { result: outcome.result, change }
  }
}

/**
 * A copy of a document as it was at `since`. A request edits it like a device that went offline at that version, and
 * the document merges the changes. Concurrent edits therefore survive in every value that the request does not change.
 */
import { type ChangeNote, Doc } from '@joinery/core'
import { OperationError } from '@joinery/sync'
import { partsOf } from '../documents/parts.ts'
import { applyOwnChange } from '../documents/revision.ts'
import { successorOf } from '../documents/successor.ts'
import { copyActor } from './copy-actor.ts'

export type Attempt<R> =
  | { readonly result: R; readonly change: Uint8Array | undefined }
  | { readonly refusal: OperationError }

export class OfflineCopy {
  readonly #present: Doc
  /** The data for reloading the copy: the earlier version, followed by the request's changes. */
  readonly #parts: Uint8Array[]
  #doc: Doc
  #twin: Doc | undefined

  constructor(present: Doc, past: Doc) {
    this.#present = present
    this.#parts = [...partsOf(past)]
    this.#doc = Doc.load(this.#parts, { actor: copyActor(present, past) })
  }

  get doc(): Doc {
    return this.#doc
  }

  /** A scratch copy that receives this copy's changes. Its own changes are never stored. */
  get twin(): Doc {
    this.#twin ??= Doc.load(this.#parts, { actor: successorOf(this.#doc.actor, 'twin') })
    return this.#twin
  }

  /** Edits the copy and merges the change into the document. A rejected edit leaves both unchanged. */
  attempt<R>(edit: (doc: Doc) => R, note: ChangeNote): Attempt<R> {
    let outcome = {} as { result: R } | { refusal: OperationError }
    // Catch inside the callback: if it throws, `change` rebuilds the whole document even if nothing was written.
    const change = this.#doc.change(() => {
      try {
        outcome = { result: edit(this.#doc) }
      } catch (error) {
        if (!(error instanceof OperationError)) throw error
        outcome = { refusal: error }
      }
    }, note)
    if ('refusal' in outcome) {
      if (change !== undefined) this.#doc = Doc.load(this.#parts, { actor: this.#doc.actor })
      return outcome
    }
    if (change !== undefined) {
      this.#parts.push(change)
      this.#twin?.apply(change)
      applyOwnChange(this.#present, change)
    }
    return { result: outcome.result, change }
  }
}

/**
 * Tracks the current incarnation of each document. Incarnations are numbered from 1, and each follows the deletion of
 * the previous one. Partitioned nodes that create the same document thus share an incarnation, and their changes merge.
 */

import { isWellFormed } from '@joinery/core/internal'
import type { IncarnationKey } from '@joinery/sync/replication'
import { NodeError } from './errors.ts'
import { documentNameBytesMax } from './limits.ts'

// biome-ignore lint/suspicious/noControlCharactersInRegex: this pattern is meant to match control characters.
const control = /[\u0000-\u001f\u007f-\u009f]/
const ordinal = /^[1-9]\d{0,14}$/

/** Throws `NODE_DOCUMENT_INVALID`. */
export function checkDocumentName(document: string): void {
  const bytes = Buffer.byteLength(document)
  if (bytes === 0 || bytes > documentNameBytesMax || control.test(document) || !isWellFormed(document)) {
    const message = `a document name must be 1 to ${documentNameBytesMax} bytes with no control characters`
    throw new NodeError('NODE_DOCUMENT_INVALID', message)
  }
}

interface Last {
  readonly number: number
  readonly hasEnded: boolean
}

const NONE: Last = { number: 0, hasEnded: true }

export class CurrentIncarnations {
  readonly #last = new Map<string, Last>()
  /**
   * Incarnations that arrived before their predecessors, each with a deleted flag. They are held back until the gap is
   * filled. Otherwise a peer could skip ahead and use up all incarnation numbers.
   */
  readonly #later = new Map<string, Map<number, boolean>>()

  /** Adds an incarnation. Incarnations with non-numeric names are replicated but never visible. */
  add({ document, incarnation }: IncarnationKey, hasEnded: boolean): void {
    if (!ordinal.test(incarnation)) return
    const number = Number(incarnation)
    let last = this.#last.get(document) ?? NONE
    const later = this.#later.get(document) ?? new Map<number, boolean>()
    if (number === last.number && hasEnded) last = { number, hasEnded }
    if (number > last.number) later.set(number, hasEnded || later.get(number) === true)
    for (let next = later.get(last.number + 1); next !== undefined; next = later.get(last.number + 1)) {
      last = { number: last.number + 1, hasEnded: next }
      later.delete(last.number)
    }
    this.#last.set(document, last)
    if (later.size > 0) this.#later.set(document, later)
    else this.#later.delete(document)
  }

  forget(document: string): void {
    this.#last.delete(document)
    this.#later.delete(document)
  }

  /** Returns a document's current incarnation, or undefined if the document is deleted or does not exist. */
  current(document: string): IncarnationKey | undefined {
    const last = this.#last.get(document)
    return last === undefined || last.hasEnded ? undefined : incarnationOf(document, last.number)
  }

  /** The incarnation to write to: the current one, or a new one if the document is deleted or does not exist. */
  toWrite(document: string): IncarnationKey {
    return this.current(document) ?? incarnationOf(document, (this.#last.get(document)?.number ?? 0) + 1)
  }

  /** Returns the sorted names of all existing documents. */
  documents(): string[] {
    return [...this.#last]
      .filter(([, { hasEnded }]) => !hasEnded)
      .map(([document]) => document)
      .toSorted()
  }
}

/** Returns the next incarnation, or undefined if the given incarnation has a non-numeric name. */
export function successorOf({ document, incarnation }: IncarnationKey): IncarnationKey | undefined {
  return ordinal.test(incarnation) ? incarnationOf(document, Number(incarnation) + 1) : undefined
}

function incarnationOf(document: string, number: number): IncarnationKey {
  return { document, incarnation: String(number) }
}

/** Finds out whether only the history of a document keeps a file on the server. */
import type { VersionVector } from '@joinery/core'
import { type Carrier, ENVELOPES } from '../content/carrier.ts'
import type { Snapshot } from '../content/parts.ts'
import { weightOf } from '../content/replay.ts'
import { fileLists } from './listing.ts'
import { filesOf } from './references.ts'

interface SearchParts {
  readonly options: { readonly id: string }
  readonly carrier: { readonly doc: { readonly root: Carrier; version(): VersionVector }; readonly pending: number }
  compactSoon(): void
}

export class UnusedFiles {
  readonly #parts: SearchParts
  readonly #snapshot: () => Snapshot | undefined
  /** The number of operations in the carrier at the last call, and at the last search. */
  #seen: number | undefined
  #searched: number | undefined

  constructor(parts: SearchParts, snapshot: () => Snapshot | undefined) {
    this.#parts = parts
    this.#snapshot = snapshot
  }

  /** Returns a snapshot of the document if it lacks a file that one of `envelopes`, or a removed one, lists. */
  snapshotThatFrees(envelopes: readonly { readonly id: string }[]): Snapshot | undefined {
    const { carrier, options } = this.#parts
    const { root } = carrier.doc
    const ids = new Set(envelopes.map(({ id }) => id))
    const lists = fileLists(root).filter(({ envelope }) => ids.has(envelope) || !root[ENVELOPES].has(envelope))
    const snapshot = lists.length > 0 && this.#beginSearch() ? this.#snapshot() : undefined
    if (snapshot === undefined) return undefined
    const used = new Set<unknown>(filesOf(options.id, snapshot))
    return lists.every(({ hashes }) => hashes.every((hash) => used.has(hash))) ? undefined : snapshot
  }

  /** A search encodes the whole document, so it runs after opening, and then in pauses between edits. */
  #beginSearch(): boolean {
    const { carrier } = this.#parts
    const now = weightOf({ version: carrier.doc.version() })
    if (now === this.#searched) return false
    const isPause = carrier.pending === 0 && now === (this.#seen ?? now)
    this.#seen = now
    if (isPause) this.#searched = now
    else if (carrier.pending === 0) this.#parts.compactSoon()
    return isPause
  }
}

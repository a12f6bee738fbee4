/**
 * Provides the past document states that requests were based on. Concurrent authors are always a few versions behind,
 * so the latest such state of each document is cached and advanced for the next request.
 */
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { nameOf } from './document-name.ts'
import type { DocumentLoader, LoadedDocument } from './loaded-document.ts'
import type { RecentlyUsed } from './recently-used.ts'

export class PastStates {
  readonly #loader: DocumentLoader
  readonly #kept: RecentlyUsed<LoadedDocument>
  /** The value of `actors.run` when each state was read. It changes whenever the store may have been rolled back. */
  readonly #runs = new WeakMap<LoadedDocument, unknown>()

  constructor(loader: DocumentLoader, kept: RecentlyUsed<LoadedDocument>) {
    this.#loader = loader
    this.#kept = kept
  }

  /** Returns a read-only past version, or undefined if it was compacted. The caller must hold the document's lock. */
  async at(head: DocumentHead, version: number): Promise<LoadedDocument | undefined> {
    const name = nameOf(head.key)
    const kept = this.#kept.get(name)
    const { run } = this.#loader.actors
    const isSameLog = kept !== undefined && this.#runs.get(kept) === run && isOfSameLog(kept.head, head)
    // Load older versions without replacing the cached state, since most authors are only a few versions behind.
    if (isSameLog && kept.head.version > version) return this.#loader.at(head, version)
    // Remove the state from the cache first: `advance` mutates it, and a failure leaves it unusable.
    this.#kept.delete(name)
    const later = isSameLog ? await this.#loader.advance(kept, version) : undefined
    const past = later ?? (await this.#loader.at(head, version))
    if (past === undefined) return undefined
    this.#kept.set(name, past, past.bytes)
    this.#runs.set(past, run)
    return past
  }
}

function isOfSameLog(one: DocumentHead, other: DocumentHead): boolean {
  return one.incarnation === other.incarnation && documentAttributes(one).lossAt === documentAttributes(other).lossAt
}

/**
 * Provides the past document states that requests were based on. Concurrent authors are always a few versions behind,
 * so the latest such state of each document is cached and advanced for the next request.
 */
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { nameOf } from './document-name.ts'
import { cachedWeight, type DocumentLoader, type LoadedDocument } from './loaded-document.ts'
import type { RecentlyUsed } from './recently-used.ts'

export class PastStates {
  readonly #loader: DocumentLoader
  readonly #kept: RecentlyUsed<LoadedDocument>
  readonly #logs = new WeakMap<LoadedDocument, string>()

  constructor(loader: DocumentLoader, kept: RecentlyUsed<LoadedDocument>) {
    this.#loader = loader
    this.#kept = kept
  }

  /** Returns a read-only past version, or undefined if it was compacted. The caller must hold the document's lock. */
  async at(head: DocumentHead, version: number): Promise<LoadedDocument | undefined> {
    const name = nameOf(head.key)
    const kept = this.#kept.get(name)
    const log = this.logOf(head)
    const isSameLog = kept !== undefined && this.#logs.get(kept) === log
    // Load older versions without replacing the cached state, since most authors are only a few versions behind.
    if (isSameLog && kept.head.version > version) return this.#loader.at(head, version)
    // Remove the state from the cache first: `advance` mutates it, and a failure leaves it unusable.
    this.#kept.delete(name)
    const later = isSameLog ? await this.#loader.advance(kept, version) : undefined
    const past = later ?? (await this.#loader.at(head, version))
    if (past === undefined) return undefined
    this.#kept.set(name, past, cachedWeight(past))
    this.#logs.set(past, log)
    return past
  }

  /** Identifies a document's log. The result changes whenever the store may have been rolled back. */
  logOf(head: DocumentHead): string {
    return `${head.incarnation} ${documentAttributes(head).lossAt} ${this.#loader.actors.run?.id}`
  }
}

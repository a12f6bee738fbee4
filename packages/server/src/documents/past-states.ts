/**
 * Earlier states of documents, as the authors of requests had seen them. Authors who write concurrently are always a few versions behind, so the last such
 * state of each document is kept, and moved forward for the next request.
 */
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { nameOf } from './document-name.ts'
import type { DocumentLoader, LoadedDocument } from './loaded-document.ts'
import type { RecentlyUsed } from './recently-used.ts'

export class PastStates {
  readonly #loader: DocumentLoader
  readonly #kept: RecentlyUsed<LoadedDocument>
  /** The run in which each state was read. In another one, its version may mean other content. */
  readonly #runs = new WeakMap<LoadedDocument, unknown>()

  constructor(loader: DocumentLoader, kept: RecentlyUsed<LoadedDocument>) {
    this.#loader = loader
    this.#kept = kept
  }

  /** The document at a version, for reading; undefined if the history no longer reaches back that far. The caller holds its lock. */
  async at(head: DocumentHead, version: number): Promise<LoadedDocument | undefined> {
    const name = nameOf(head.key)
    const kept = this.#kept.get(name)
    const { run } = this.#loader.actors
    const isSameLog = kept !== undefined && this.#runs.get(kept) === run && isOfSameLog(kept.head, head)
    // Most authors are only a few versions behind, so the kept state stays for them.
    if (isSameLog && kept.head.version > version) return this.#loader.at(head, version)
    // It is changed in place, and of no use if that fails.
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

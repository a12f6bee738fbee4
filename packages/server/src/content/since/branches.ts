/**
 * A branch is a caller's sequence of requests, each of which builds on the ones before. Its author has seen the
 * document at `since`, and the changes that the log attributes to the branch.
 */
import { Doc } from '@joinery/core'
import type { DocumentHead, LogEntry, Store } from '@joinery/sync'
import { branchOf } from '../../documents/attributes.ts'
import { nameOf } from '../../documents/document-name.ts'
import { cachedWeight, type ExistingDocument } from '../../documents/loaded-document.ts'
import type { PastStates } from '../../documents/past-states.ts'
import type { RecentlyUsed } from '../../documents/recently-used.ts'
import { refuseSince } from '../../documents/since.ts'
import { partsOf } from '../parts.ts'
import type { OfflineCopy } from './offline-copy.ts'

const PAGE_ENTRIES = 1_000
/** What a branch without documents is assumed to take in memory. */
const EMPTY_BYTES = 512

/** What is kept between the requests of a branch, so that each reads only the new entries of the log. */
export interface Branch {
  /** Identifies the log to which the versions belong. */
  readonly log: string
  since: number
  /** The author has seen everything up to this version: `since`, or a later one if only the branch has written. */
  base: number
  /** The version up to which the log has been read. */
  read: number
  /** The document at `base` plus the branch's committed changes. Loaded only after a concurrent write. */
  seen?: Doc
  /** The copy that the last request edited. */
  copy?: OfflineCopy | undefined
}

export class Branches {
  readonly #store: Store
  readonly #pasts: PastStates
  readonly #kept: RecentlyUsed<Branch>

  constructor(store: Store, pasts: PastStates, kept: RecentlyUsed<Branch>) {
    this.#store = store
    this.#pasts = pasts
    this.#kept = kept
  }

  /**
   * Returns undefined if the branch's author has seen the whole document. Throws `SINCE_COMPACTED`, or `SINCE_UNKNOWN`
   * if an earlier request had seen more. The caller must hold the document's lock.
   */
  async open(existing: ExistingDocument, id: string, since: number): Promise<Branch | undefined> {
    const { head } = existing
    const { storeId } = this.#store.identity
    const [name, log] = [id + nameOf(head.key), this.#pasts.logOf(head)]
    const kept = this.#kept.get(name)
    // A failure leaves the branch unusable.
    this.#kept.delete(name)
    const isUsable = kept?.log === log && (kept.since === since || (kept.seen && kept.since < since))
    const branch =
      (isUsable && (await this.#advance(kept, head, id, since))) ||
      (await this.#advance({ log, since, base: since, read: since }, head, id, since))
    if (branch === undefined) refuseSince('SINCE_COMPACTED', existing, storeId)
    if (branch.seen?.missing().length) refuseSince('SINCE_UNKNOWN', existing, storeId)
    this.#kept.set(name, branch, branch.seen ? 2 * cachedWeight(existing) : EMPTY_BYTES)
    return branch.base < head.version ? branch : undefined
  }

  /** Brings a branch up to date. Returns undefined if what it needs has been compacted. */
  async #advance(branch: Branch, head: DocumentHead, id: string, since: number): Promise<Branch | undefined> {
    if (since > branch.base) branch.read = branch.base
    branch.since = since
    const added: LogEntry[] = []
    while (branch.read < head.version) {
      const limit = Math.min(PAGE_ENTRIES, head.version - branch.read)
      const page = await this.#store.log(head.key, { after: branch.read, limit })
      if (page[0]?.version !== branch.read + 1) return undefined
      branch.read += page.length
      added.push(...page.filter((entry) => entry.version <= since || branchOf(entry) === id))
    }
    for (const { version } of added) if (version === branch.base + 1) branch.base = version
    if (branch.seen === undefined) {
      if (branch.base === head.version) return branch
      const past = (await this.#pasts.at(head, branch.base))?.doc
      if (past === undefined) return undefined
      branch.seen = Doc.load(partsOf(past), { actor: past.actor })
    }
    for (const { change } of added) branch.seen.apply(change)
    if (!branch.copy?.isStoredIn(branch.seen)) branch.copy = undefined
    for (const { change } of added) branch.copy?.doc.apply(change)
    return branch
  }
}

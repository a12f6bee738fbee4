/** Purges expired content and shortens old logs, also in documents that nobody edits. Attributes say which are due. */
import { openChange } from '@joinery/core'
import { isExpiry } from '@joinery/core/internal'
import { readHeads } from '@joinery/storage/archive'
import type { DocumentHead, DocumentKey, LogEntry } from '@joinery/sync'
import { isCompanionTenant, pages } from '@joinery/sync/internal'
import type { ServiceParts } from '../api/assemble.ts'
import { authorOf, documentAttributes, listingOf, writeDocumentAttributes } from './attributes.ts'
import { describe } from './describe.ts'
import { labelOf } from './document-name.ts'
import { isConflict } from './other-servers.ts'
import { DAY_MS, expiryAfter, HOUR_MS, isExpiryDue, KEPT_MS, withPurges } from './purges.ts'
import { isRepair } from './repair-entries.ts'
import { yieldToEventLoop } from './yield-to-event-loop.ts'

type Parts = Pick<ServiceParts, 'store' | 'registry' | 'committer' | 'compactor' | 'nowMs' | 'onWarning'>

const TENANTS_PAGE = 100

export class ExpirySweep {
  readonly #parts: Parts
  readonly #logKeptMs: number

  /** @param historyKeptMs how long earlier versions are kept. The log keeps them for at least 30 days. */
  constructor(parts: Parts, historyKeptMs: number) {
    this.#parts = parts
    this.#logKeptMs = Math.max(KEPT_MS, historyKeptMs)
  }

  /** Visits one document at a time, until `isStopped` holds. */
  async run(isStopped: () => boolean): Promise<void> {
    const { store, nowMs, onWarning } = this.#parts
    for await (const { items } of pages({ limit: TENANTS_PAGE }, (next) => store.tenants(next))) {
      for (const tenant of items.filter((each) => !isCompanionTenant(each))) {
        // A damaged head is reported when somebody reads its document, and by `verify`.
        for await (const head of readHeads(store, { tenant }, undefined, () => {})) {
          if (isStopped()) return
          if (head.deleted || !isExpiryDue(head, nowMs())) continue
          await this.#expire(head).catch((cause: unknown) => {
            if (!isConflict(cause)) onWarning?.(`expired content of ${labelOf(head.key)} could not be purged`, cause)
          })
          await yieldToEventLoop()
        }
      }
      await yieldToEventLoop()
    }
  }

  async #expire(found: DocumentHead): Promise<void> {
    const { registry, committer, compactor, nowMs } = this.#parts
    const { key } = found
    const wasResident = registry.peek(key) !== undefined
    const { type, expiresAtMs } = documentAttributes(found)
    const purged = await committer.commit(key, (loaded) => {
      const doc = loaded?.doc
      const outcome = doc && withPurges({ doc, type, entries: [], answer: () => undefined }, doc, nowMs())
      const answer = (head: DocumentHead) => outcome && { head, dueMs: outcome.dueMs }
      return { doc, type, entries: outcome?.entries ?? [], expiresAtMs: expiryAfter(nowMs()), answer }
    })
    if (purged === undefined) return
    // Reading many documents must not evict those in use.
    if (!wasResident) await registry.locked(key, async () => registry.drop(key))
    // A log from a release without the age limit first gets a full period, in which operators can choose otherwise.
    const logDueMs =
      expiresAtMs === undefined ? nowMs() + KEPT_MS : await compactor.expire(purged.head, (entry) => this.#endOf(entry))
    await this.#schedule(key, purged.head.version, Math.min(purged.dueMs, Math.max(logDueMs, nowMs() + DAY_MS)))
  }

  /** Returns when an entry expires. A purge does so early, so that the snapshot loses the purged content too. */
  #endOf(entry: LogEntry): number {
    const isPurge = isRepair(entry) && isExpiry(openChange(entry.change).header)
    return Date.parse(authorOf(entry).time) + (isPurge ? HOUR_MS : this.#logKeptMs)
  }

  /** Stores when a document is due next, unless a commit has done that since `version`. */
  #schedule(key: DocumentKey, version: number, dueMs: number): Promise<void> {
    const { store, registry } = this.#parts
    return registry.locked(key, async () => {
      const head = await store.head(key)
      if (head?.version !== version) return
      const expiresAtMs = Number.isFinite(dueMs) ? expiryAfter(dueMs) : null
      const attributes = writeDocumentAttributes({ ...documentAttributes(head), expiresAtMs }, listingOf(head))
      await describe(store, { ...head, attributes })
      const resident = registry.peek(key)
      if (resident?.head.version === version) registry.renew({ ...resident, head: { ...resident.head, attributes } })
    })
  }
}

/** Updates and evicts single documents during a refresh. Eviction requires a response about that very document. */

import { ClientError } from '@joinery/http-client/common'
import type { SessionRefusal } from '@joinery/sync'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { refusedError } from '../common/refused-error.ts'
import type { ClientContext } from '../document/context.ts'
import { cipherOf } from '../files/cipher.ts'
import { keepRow } from '../lists/fetched-rows.ts'
import { forget } from '../removal/removal.ts'
import type { Catalog } from './catalog.ts'
import { type Fetched, type Fetcher, handleOf } from './fetcher.ts'
import { isSameRevision } from './listing.ts'
import { filesIn, PinnedFiles } from './pinned-files.ts'
import { requireCollection, type Settings } from './settings.ts'
import { readCopy, type StoredCopy } from './stored-copy.ts'
import { Watchdog } from './watchdog.ts'

export interface RefreshOptions {
  readonly client: Client
  /** The context of the user for whom the refresh began. */
  readonly context: ClientContext
  readonly settings: Settings
  readonly catalog: Catalog
  readonly fetcher: Fetcher
  /** Aborted when the connection ends. */
  readonly signal: AbortSignal
}

export class Copies {
  readonly #options: RefreshOptions

  constructor(options: RefreshOptions) {
    this.#options = options
  }

  /** Reads a copy and records its size. */
  async measure(id: string): Promise<StoredCopy> {
    const copy = await readCopy(this.#options.context, id)
    const entry = this.#options.catalog.entry(id)
    entry.copy = copy.bytes > 0 ? (entry.copy ?? 'stale') : undefined
    if (entry.copy) entry.bytes = copy.bytes
    return copy
  }

  /** Fetches a document unless its copy is current. */
  async update(id: string): Promise<void> {
    const entry = this.#options.catalog.entry(id)
    if (entry.copy === 'current' && entry.hasRow) return
    const copy = await this.measure(id)
    const isConfirmed = !entry.isUnconfirmed && !copy.isLacking
    if (isConfirmed && isSameRevision(copy.revision, entry.listed)) await this.#markCurrent(id, copy)
    else await this.#sync(id, copy)
  }

  /** Also stores the copy's plain fields, for offline lists. Encrypted documents have none. */
  async #markCurrent(id: string, { parts, hasPending }: StoredCopy): Promise<void> {
    const { client, context, catalog, settings } = this.#options
    if (!hasPending && !cipherOf(partsOf(client), id)) {
      await keepRow(catalog.store, context, { id, parts, schema: requireCollection(settings, id).schema })
    }
    Object.assign(catalog.entry(id), { copy: 'current', hasRow: !hasPending })
  }

  /** Fetches a pinned document and its files, unless they are current and were recently renewed. */
  async updatePin(id: string): Promise<void> {
    const { client, context, catalog, settings, signal } = this.#options
    const { files, limits } = settings
    const [entry, atMs] = [catalog.entry(id), context.host.nowMs()]
    const pinned = new PinnedFiles(client, context)
    const isRecent = entry.renewedAtMs !== undefined && atMs - entry.renewedAtMs < limits.pinRenewalMs
    const hasFiles = !files || (entry.files && (await pinned.countMissing(id, entry.files)) === 0)
    if (entry.copy === 'current' && isRecent && hasFiles) return
    entry.renewedAtMs = undefined
    const fetched = await this.#sync(id, await this.measure(id), true)
    const { revision } = await this.measure(id)
    const content = fetched?.content ?? handleOf(partsOf(client), id)?.toJSON()
    if (content === undefined) return
    const watch = (): Watchdog => new Watchdog(context.host, limits.fetchTimeoutMs, signal)
    if (files) {
      const values = filesIn(content)
      const hashes = values.map(({ hash }) => hash)
      // A handle that is still loading shows no files, which must not release them.
      const isComplete = fetched?.content || handleOf(partsOf(client), id)?.status.connection === 'live'
      entry.files = isComplete ? hashes : [...new Set([...(entry.files ?? []), ...hashes])]
      if (isComplete) entry.filesVersion = revision?.version
      await pinned.keep(id, values, watch)
    }
    // An open document may not have caught up yet, so its pin remains due.
    if (fetched?.content) entry.renewedAtMs = atMs
  }

  /** Evicts a copy if the server confirms that it has all of it. */
  async evict(id: string): Promise<void> {
    const { context, catalog } = this.#options
    const entry = catalog.entry(id)
    if (!entry.listed || !context.session.online) return this.update(id)
    const copy = await this.measure(id)
    if (copy.hasStashed) return this.update(id)
    if ((await this.#sync(id, copy)) && !entry.isUnconfirmed) await this.#forget(id)
  }

  /** Returns undefined unless the copy has caught up with the server. */
  async #sync(id: string, copy: StoredCopy, isPinned = false): Promise<Fetched | undefined> {
    const { context, catalog, settings, fetcher, signal } = this.#options
    // Leave sending to the outbox, which looks after seeds and refusals.
    const before = copy.hasPending ? await fetcher.send(id, signal).then(() => this.measure(id)) : copy
    if (before.hasPending) return undefined
    const [entry, atMs] = [catalog.entry(id), context.host.nowMs()]
    const collection = requireCollection(settings, id)
    if (entry.copy && (before.isLacking || before.storeId !== context.session.storeId)) entry.isUnconfirmed = true
    const fetched = await fetcher.fetch({ id, context, collection, isPinned }, signal)
    if (fetched === undefined) return undefined
    if (fetched.refusal) {
      await this.#refused(id, fetched.refusal)
      return undefined
    }
    const after = await this.measure(id)
    if (after.bytes === 0) return fetched
    if (before.bytes === 0) entry.isPrefetched = true
    entry.isUnconfirmed = fetched.isLacking || undefined
    if (entry.listed) await this.#markCurrent(id, after)
    else entry.copy = 'stale'
    entry.asOfMs = atMs
    return fetched
  }

  async #refused(id: string, refusal: SessionRefusal): Promise<void> {
    const isReplaced = refusal.code === 'schema_mismatch' && (await this.#isReplaced(id))
    if (!isReplaced && refusal.code !== 'deleted' && refusal.code !== 'permission_denied') throw refusedError(refusal)
    const { copy, listed, isUnconfirmed } = this.#options.catalog.entry(id)
    if (listed) throw refusedError(refusal)
    if (copy && !isUnconfirmed && !(await this.measure(id)).isLacking) await this.#forget(id)
  }

  /** Whether the copy's store has a later incarnation of another type. A mismatch alone may be a wrong option. */
  async #isReplaced(id: string): Promise<boolean> {
    const { otherType } = this.#options.catalog.entry(id)
    const { revision } = await this.measure(id)
    if (!otherType || otherType.storeId !== revision?.storeId) return false
    return otherType.incarnation !== revision.incarnation && otherType.version > revision.version
  }

  async #forget(id: string): Promise<void> {
    const { client, context, catalog, settings, signal } = this.#options
    signal.throwIfAborted()
    // `forget` acts for whoever is signed in now.
    if (context.turn.isOver || handleOf(partsOf(client), id)) return
    if (settings.files?.uploads.list.some(({ document }) => document === id)) return
    try {
      await forget(partsOf(client), id)
      catalog.entry(id).copy = undefined
    } catch (error) {
      const isInUse = error instanceof ClientError && ['CLIENT_UNSENT', 'CLIENT_DOCUMENT_OPEN'].includes(error.code)
      if (!isInUse) throw error
    }
  }
}

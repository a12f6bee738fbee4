/** The reading half of the document service: values, lists, logs, and subscriptions over HTTP. */

import { type DocumentHead, type DocumentKey, documentValue, type LogEntry, type Scheduler } from '@joinery/sync'
import { documentAttributes, grantsOf, loggedOperation, stateOf } from '../documents/attributes.ts'
import type { ServiceContext } from '../documents/context.ts'
import type { DocumentLoader, ExistingDocument, LoadedDocument } from '../documents/loaded-document.ts'
import { isFullPage } from '../documents/log-page.ts'
import type { PastStates } from '../documents/past-states.ts'
import type { DocumentRegistry } from '../documents/registry.ts'
import { checkSince, refuseSince, requireExisting } from '../documents/since.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import { ServerError } from '../errors.ts'
import { denial } from '../permissions/permission.ts'
import { requireNone } from '../permissions/require.ts'
import { isDescribed } from '../permissions/who.ts'
import { askAll } from '../policy/ask-all.ts'
import type { Gate } from '../policy/gate.ts'
import { reading } from '../policy/requests.ts'
import type {
  Caller,
  DocumentListAnswer,
  DocumentListOptions,
  DocumentState,
  DocumentValue,
  GetOptions,
  LogAnswer,
  LogOptions,
  Since,
  TenantLogAnswer,
  TenantLogOptions,
  WatchOptions,
} from '../types.ts'
import type { Content } from './content.ts'
import { readVersion } from './earlier-version.ts'
import { news } from './news.ts'
import { readableDocuments } from './readable-documents.ts'
import { showAsked, showDocument } from './show-document.ts'
import { watchValues } from './watch-values.ts'

export interface ReaderOptions extends ServiceContext {
  readonly content: Content
  readonly registry: DocumentRegistry
  readonly loader: DocumentLoader
  readonly pasts: PastStates
  readonly scheduler: Scheduler
  readonly gate: Gate
}

export class Reader {
  readonly #options: ReaderOptions

  constructor(options: ReaderOptions) {
    this.#options = options
  }

  get #storeId(): string {
    return this.#options.store.identity.storeId
  }

  async get(caller: Caller, id: string, options: GetOptions = {}): Promise<DocumentValue> {
    const { version } = options
    if (version !== undefined) return readVersion(this.#options, caller, id, { ...options, version })
    await this.#options.gate.require(reading(caller, id, 'http'))
    return this.read(caller, id, (existing) => showAsked(existing, this.#options, options))
  }

  async list(caller: Caller, options: DocumentListOptions): Promise<DocumentListAnswer> {
    const { prefix, cursor, limit } = options
    await this.#options.gate.require({ action: 'list', principal: caller, prefix })
    const page = await readableDocuments({
      store: this.#options.store,
      tenant: caller.tenant,
      readable: (heads) =>
        this.#readable(
          caller,
          heads.filter((head) => this.#mayRead(caller, head.key, head)),
        ),
      hiddenDocumentsMax: this.#options.limits.hiddenDocumentsMax,
      limit,
      ...(prefix === undefined ? {} : { prefix }),
      ...(cursor === undefined ? {} : { cursor }),
    })
    const documents = page.items.map((head) => this.#state(head))
    return page.cursor === undefined ? { documents } : { documents, cursor: page.cursor }
  }

  async log(caller: Caller, id: string, options: LogOptions): Promise<LogAnswer> {
    await this.#options.gate.require(reading(caller, id, 'http'))
    const page = (existing: ExistingDocument): Promise<LogAnswer> => {
      this.#options.hooks.losses?.shown(caller, existing.head.key, existing.head, options.since)
      return this.#page(existing, options)
    }
    const { waitMs = 0, signal } = options
    if (waitMs === 0) return this.read(caller, id, page)
    const first = await this.read(caller, id, async (existing) => {
      const answer = await page(existing)
      return {
        answer,
        document: answer.ops.length === 0 ? this.#options.registry.follow(existing.head.key, existing.head) : undefined,
      }
    })
    const { document } = first
    if (document === undefined) return first.answer
    await news(document, { after: first.answer.version, scheduler: this.#options.scheduler, waitMs, signal })
    document.release()
    // Check access again, because the policy may have changed during the wait.
    await this.#options.gate.require(reading(caller, id, 'http'))
    return this.read(caller, id, page)
  }

  async #page(existing: ExistingDocument, options: LogOptions): Promise<LogAnswer> {
    const { head } = existing
    checkSince(existing, options.since, this.#storeId)
    const since = Math.max(options.since.version, documentAttributes(head).base)
    if (since < head.compactedVersion) refuseSince('SINCE_COMPACTED', existing, this.#storeId)
    const entries = await this.#options.store.log(head.key, { after: since, limit: options.limit })
    // The log may have been compacted since the check above.
    const gap = since < head.version && entries[0]?.version !== since + 1
    if (gap) refuseSince('SINCE_COMPACTED', existing, this.#storeId)
    const last = entries.at(-1)
    const answer = { ...this.#state(head), ops: entries.map(loggedOperation) }
    return last !== undefined && last.version < head.version ? { ...answer, next: last.version } : answer
  }

  async watch(caller: Caller, id: string, { since, onEvent }: WatchOptions): Promise<() => void> {
    await this.#options.gate.require(reading(caller, id, 'stream'))
    return this.read(caller, id, async (existing) => {
      this.#options.hooks.checkContent(existing.doc)
      const past = since && (await this.#valueAt(existing, since))
      const { key } = existing.head
      const document = this.#options.registry.follow(key, existing.head)
      const unwatch = document.access.watch(() => {
        const isDenied = denial(document.access.permission(caller), 'reader') !== undefined
        if (isDenied) onEvent({ kind: 'end', code: 'permission_denied' })
      })
      const stop = watchValues(document, {
        past,
        onEvent,
        scheduler: this.#options.scheduler,
        // The document's lock is already held here. Later reads acquire it again.
        now: this.#valueOf(existing),
        // All subscribers share this function, so it must not depend on this caller's permissions.
        read: () => this.#locked(key, async (now) => this.#valueOf(requireExisting(now, id, this.#storeId))),
      })
      return () => {
        unwatch()
        stop()
      }
    })
  }

  #valueOf(existing: ExistingDocument): DocumentValue {
    return showDocument(existing, this.#storeId)
  }

  /** Returns the value at `since`. Undefined if that version was compacted or is from another incarnation or store. */
  async #valueAt(existing: ExistingDocument, since: Since): Promise<DocumentValue | undefined> {
    const { head } = existing
    const { base, type } = documentAttributes(head)
    const { version, storeId, incarnation } = since
    if (storeId !== this.#storeId || incarnation !== head.incarnation || version <= base) return undefined
    // Fast path: most reconnecting clients already have the latest version.
    if (version === head.version) return this.#valueOf(existing)
    const past = version > head.version ? undefined : await this.#options.pasts.at(head, version)
    if (past?.doc === undefined) return undefined
    return { ...this.#state({ ...head, version }), value: documentValue(past.doc, type) }
  }

  async tenantLog(caller: Caller, options: TenantLogOptions): Promise<TenantLogAnswer> {
    await this.#options.gate.require({ action: 'log', principal: caller })
    const entries = await this.#options.store.tenantLog(caller.tenant, { after: options.since, limit: options.limit })
    const shown = await this.#readable(caller, await this.#permitted(caller, entries))
    const ops = shown.map((entry) => ({
      position: entry.position,
      id: entry.key.id,
      incarnation: entry.incarnation,
      ...loggedOperation(entry),
    }))
    const storeId = this.#storeId
    const last = entries.at(-1)
    const isCut = this.#options.hooks.loadGuard !== undefined && isFullPage(entries)
    return last !== undefined && (isCut || entries.length === options.limit)
      ? { storeId, ops, next: last.position }
      : { storeId, ops }
  }

  #mayRead(caller: Caller, { id }: DocumentKey, head: DocumentHead | undefined): boolean {
    return denial(this.#options.permissions.of(caller, id, grantsOf(head)), 'reader') === undefined
  }

  /** Filters log entries to the documents that the built-in rules let the caller read. */
  async #permitted(caller: Caller, entries: readonly LogEntry[]): Promise<readonly LogEntry[]> {
    if (caller.documents === undefined && !isDescribed(caller)) return entries
    const keys = new Map(entries.map(({ key }) => [key.id, key]))
    const heads = await Promise.all([...keys.values()].map((key) => unlessDamaged(this.#options.store.head(key))))
    const permitted = new Set([...keys.values()].filter((key, i) => heads[i] && this.#mayRead(caller, key, heads[i])))
    return entries.filter(({ key }) => permitted.has(keys.get(key.id) as DocumentKey))
  }

  /** Returns the items that the policy lets the caller read. Calls the policy once per document. */
  async #readable<T extends { readonly key: DocumentKey }>(caller: Caller, all: readonly T[]): Promise<readonly T[]> {
    if (this.#options.gate.isOpen) return all
    const ids = [...new Set(all.map(({ key }) => key.id))]
    const allowed = await askAll(ids, (id) => this.#options.gate.allows(reading(caller, id, 'http')))
    const readable = new Set(ids.filter((_, i) => allowed[i]))
    return all.filter(({ key }) => readable.has(key.id))
  }

  #state(head: DocumentHead): DocumentState {
    return stateOf(head, this.#storeId)
  }

  /** Runs a task on a document that the caller may read. */
  read<A>(caller: Caller, id: string, task: (existing: ExistingDocument) => Promise<A>): Promise<A> {
    return this.#locked({ tenant: caller.tenant, id }, (now) => {
      requireNone(denial(this.#options.permissions.of(caller, id, grantsOf(now?.head)), 'reader'))
      return task(requireExisting(now, id, this.#storeId))
    })
  }

  /** Runs a task under the document's lock. Writes commit before unlocking, so the task sees only durable data. */
  #locked<A>(key: DocumentKey, task: (loaded: LoadedDocument | undefined) => Promise<A>): Promise<A> {
    const { registry } = this.#options
    return registry.locked(key, async () => {
      const loaded = await registry.load(key)
      try {
        return await task(loaded)
      } catch (refusal) {
        // Reload and retry if the cached document is stale: the caller may have written through another server.
        if (!(refusal instanceof ServerError) || !(await registry.isOutdated(key, loaded))) throw refusal
        return await task(await registry.load(key))
      }
    })
  }
}

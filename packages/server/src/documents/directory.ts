/**
 * The documents of one tenant, or those with a prefix, with the roles that they grant and what lists show of them, in memory for as long as clients are told
 * of them. Commits keep it up to date, so that a change costs no search.
 */
import { truncate } from '@joinery/core/internal'
import { type DocumentHead, SessionRefusal, type Store } from '@joinery/sync'
import { matchesPattern } from '../permissions/document-pattern.ts'
import type { Reach } from '../permissions/permissions.ts'
import {
  currentListing,
  type DocumentAttributes,
  documentAttributes,
  isSameButListing,
  listingOf,
} from './attributes.ts'

const PAGE = 1_000

export interface DirectoryOptions {
  readonly store: Store
  readonly tenant: string
  /** Only documents whose ids begin with this; empty for all. */
  readonly prefix: string
  readonly documentsMax: number
}

/** What is known of a document. The version is that of the last commit that changed any of it. */
export interface Known extends Pick<DocumentHead, 'version' | 'deleted' | 'attributes'> {
  readonly described: DocumentAttributes
}

/** @param isListing whether only what lists show of the document may have changed. */
type DirectoryWatcher = (id: string, isListing: boolean) => void

export class Directory {
  readonly #options: DirectoryOptions
  readonly #documents = new Map<string, Known>()
  /** Ids of the documents that grant a role to a name. */
  readonly #granting = new Map<string, Set<string>>()
  readonly #watchers = new Set<DirectoryWatcher>()
  #isLoaded = false
  #loading: Promise<void>

  constructor(options: DirectoryOptions) {
    this.#options = options
    this.#loading = this.#load(false)
    this.#loading.catch(() => {
      // Callers get the error from `loaded`.
    })
  }

  /** Rejects with a `SessionRefusal` if there are too many documents. */
  get loaded(): Promise<void> {
    return this.#loading
  }

  /** Looks for changes whose notifications were lost. After a failure, what was known stays. */
  reload(onFailure: (error: unknown) => void): void {
    this.#loading = this.#loading.then(() => this.#load(true).catch(onFailure))
    this.#loading.catch(() => {
      // The first load has failed, which callers learn from `loaded`.
    })
  }

  /** @param deleted whether to look for deleted documents as well. */
  async #load(deleted: boolean): Promise<void> {
    const { store, tenant, prefix, documentsMax } = this.#options
    let cursor: string | undefined
    do {
      const more = cursor !== undefined && { cursor }
      const page = await store.documents(tenant, { limit: PAGE, deleted, prefix, ...more })
      for (const head of page.items) this.note(head)
      if (this.#documents.size > documentsMax) {
        const found = `the tenant has more than ${documentsMax} documents${prefix && ` in ${truncate(prefix, 40)}`}`
        throw new SessionRefusal('payload_too_large', `${found}: list a longer prefix, or page through GET /v1/docs`)
      }
      cursor = page.cursor
    } while (cursor !== undefined)
    this.#isLoaded = true
    for (const [id, known] of this.#documents) if (known.deleted) this.#documents.delete(id)
  }

  /** The documents that somebody may be able to read. @param reach undefined for all. */
  within(reach: Reach | undefined): Iterable<string> {
    if (reach === undefined) return this.#documents.keys()
    const found = new Set(reach.names.flatMap((name) => [...(this.#granting.get(name) ?? [])]))
    if (reach.patterns.length === 0) return found
    for (const id of this.#documents.keys()) {
      if (reach.patterns.some((pattern) => matchesPattern(pattern, id))) found.add(id)
    }
    return found
  }

  /** The attributes of a document, and their version; undefined if there is none. */
  find(id: string): Known | undefined {
    const known = this.#documents.get(id)
    return known?.deleted === false ? known : undefined
  }

  /** Takes note of a document as it is now. Called for every commit, of which few change anything here. */
  note({ key: { id }, version, deleted, attributes }: DocumentHead): void {
    if (!id.startsWith(this.#options.prefix)) return
    const before = this.#documents.get(id)
    if (before === undefined ? deleted && this.#isLoaded : before.version > version) return
    const isSame = before?.deleted === deleted && before.attributes === attributes
    if (isSame && !isOutdated({ version, attributes })) return
    const now = { version, deleted, attributes, described: documentAttributes({ attributes }) }
    const isListing = before?.deleted === deleted && isSameButListing(before, now)
    if (!isListing) this.#index(id, before, now)
    // While pages are being read, one of them may still contain the document.
    if (deleted && this.#isLoaded) this.#documents.delete(id)
    else this.#documents.set(id, now)
    for (const onChange of [...this.#watchers]) onChange(id, isListing)
  }

  /** Keeps the names up to date to whom documents grant something. */
  #index(id: string, before: Known | undefined, now: Known): void {
    for (const name of namesIn(before)) {
      const ids = this.#granting.get(name)
      ids?.delete(id)
      if (ids?.size === 0) this.#granting.delete(name)
    }
    for (const name of namesIn(now)) this.#granting.set(name, (this.#granting.get(name) ?? new Set()).add(id))
  }

  /** Calls back when a document was created or deleted, grants other roles, or shows other fields, until the returned function is called. */
  watch(onChange: DirectoryWatcher): () => void {
    this.#watchers.add(onChange)
    return () => this.#watchers.delete(onChange)
  }

  get isWatched(): boolean {
    return this.#watchers.size > 0
  }
}

/** Whether another server has written to a document without renewing what lists show of it. */
function isOutdated(head: Pick<DocumentHead, 'version' | 'attributes'>): boolean {
  return listingOf(head) !== undefined && currentListing(head) === undefined
}

/** Whom a document grants a role. */
function namesIn(known: Known | undefined): readonly string[] {
  return known === undefined || known.deleted ? [] : Object.keys(known.described.access ?? {})
}

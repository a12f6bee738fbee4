/**
 * An in-memory index of the grants and list fields of a tenant's documents, optionally limited to an id prefix. It
 * exists while clients have lists open. Commits update it incrementally, so a change needs no rescan.
 */
import { truncate } from '@joinery/core/internal'
import { type DocumentHead, SessionRefusal, type Store } from '@joinery/sync'
import { pages } from '@joinery/sync/internal'
import {
  currentListing,
  type DocumentAttributes,
  documentAttributes,
  isSameButListing,
  listingOf,
} from '../../documents/attributes.ts'
import { matchesPattern } from '../../permissions/document-pattern.ts'
import type { Reach } from '../../permissions/permissions.ts'

const PAGE = 1_000

export interface DirectoryOptions {
  readonly store: Store
  readonly tenant: string
  /** The id prefix of the documents to index. An empty string matches all documents. */
  readonly prefix: string
  readonly documentsMax: number
}

/** A document's directory entry. `version` is that of the last commit that changed the entry. */
export interface Known extends Pick<DocumentHead, 'version' | 'incarnation' | 'deleted' | 'attributes'> {
  readonly described: DocumentAttributes
  /** The version of the last commit. */
  latest: number
}

/** Called when a document's entry changes. `isListing` is true if only its list fields changed. */
type DirectoryWatcher = (id: string, isListing: boolean) => void

export class Directory {
  readonly #options: DirectoryOptions
  readonly #documents = new Map<string, Known>()
  /** For each grantee, the ids of the documents that grant it a role. */
  readonly #granting = new Map<string, Set<string>>()
  readonly #watchers = new Set<DirectoryWatcher>()
  readonly #editWatchers = new Set<(id: string) => void>()
  #isLoaded = false
  #loading: Promise<void>

  constructor(options: DirectoryOptions) {
    this.#options = options
    this.#loading = this.#load(false)
    this.#loading.catch(() => {
      // Ignore load errors: `loaded` reports them.
    })
  }

  /** Rejects with a `SessionRefusal` if there are too many documents. */
  get loaded(): Promise<void> {
    return this.#loading
  }

  /** Rescans the store for changes whose notifications were lost. On failure, the existing entries are kept. */
  reload(onFailure: (error: unknown) => void): void {
    this.#loading = this.#loading.then(() => this.#load(true).catch(onFailure))
    this.#loading.catch(() => {
      // Ignore a failure of the initial load: `loaded` reports it.
    })
  }

  /** Indexes the documents in the store, including deleted ones if `deleted` is true. */
  async #load(deleted: boolean): Promise<void> {
    const { store, tenant, prefix, documentsMax } = this.#options
    for await (const page of pages({ limit: PAGE, deleted, prefix }, (next) => store.documents(tenant, next))) {
      for (const head of page.items) this.note(head)
      if (this.#documents.size > documentsMax) {
        const found = `the tenant has more than ${documentsMax} documents${prefix && ` in ${truncate(prefix, 40)}`}`
        throw new SessionRefusal('payload_too_large', `${found}: use a longer prefix, or page through GET /v1/docs`)
      }
    }
    this.#isLoaded = true
    for (const [id, known] of this.#documents) if (known.deleted) this.#documents.delete(id)
  }

  /** Returns the ids of documents that a principal might be able to read, or all ids if `reach` is undefined. */
  within(reach: Reach | undefined): Iterable<string> {
    if (reach === undefined) return this.#documents.keys()
    const found = new Set(reach.names.flatMap((name) => [...(this.#granting.get(name) ?? [])]))
    if (reach.patterns.length === 0) return found
    for (const id of this.#documents.keys()) {
      if (reach.patterns.some((pattern) => matchesPattern(pattern, id))) found.add(id)
    }
    return found
  }

  /** Returns a document's entry, or undefined if the document does not exist. */
  find(id: string): Known | undefined {
    const known = this.#documents.get(id)
    return known?.deleted === false ? known : undefined
  }

  /** Records a document's current head. Called for every commit, though few commits change the entry. */
  note({ key: { id }, version, incarnation, deleted, attributes }: DocumentHead): void {
    if (!id.startsWith(this.#options.prefix)) return
    const before = this.#documents.get(id)
    if (before === undefined ? deleted && this.#isLoaded : before.version > version) return
    const isSame = before?.deleted === deleted && before.attributes === attributes
    if (isSame && !isOutdated({ version, attributes })) {
      if (version > before.latest) for (const onEdit of this.#editWatchers) onEdit(id)
      before.latest = Math.max(before.latest, version)
      return
    }
    const described = documentAttributes({ attributes })
    const now = { version, latest: version, incarnation, deleted, attributes, described }
    const isListing = before?.deleted === deleted && isSameButListing(before, now)
    if (!isListing) this.#index(id, before, now)
    // Keep a tombstone during the initial load, because a page in flight may still contain the document.
    if (deleted && this.#isLoaded) this.#documents.delete(id)
    else this.#documents.set(id, now)
    for (const onChange of [...this.#watchers]) onChange(id, isListing)
  }

  /** Updates the index from grantees to documents. */
  #index(id: string, before: Known | undefined, now: Known): void {
    for (const name of namesIn(before)) {
      const ids = this.#granting.get(name)
      ids?.delete(id)
      if (ids?.size === 0) this.#granting.delete(name)
    }
    for (const name of namesIn(now)) this.#granting.set(name, (this.#granting.get(name) ?? new Set()).add(id))
  }

  /** Reports creations, deletions and changes to grants or list fields. Returns a function that unsubscribes. */
  watch(onChange: DirectoryWatcher): () => void {
    this.#watchers.add(onChange)
    return () => this.#watchers.delete(onChange)
  }

  /** Reports the commits that `watch` omits. Returns a function that unsubscribes. */
  watchEdits(onEdit: (id: string) => void): () => void {
    this.#editWatchers.add(onEdit)
    return () => this.#editWatchers.delete(onEdit)
  }

  get isWatched(): boolean {
    return this.#watchers.size > 0
  }
}

/** Returns whether another server wrote to a document without updating its list fields. */
function isOutdated(head: Pick<DocumentHead, 'version' | 'attributes'>): boolean {
  return listingOf(head) !== undefined && currentListing(head) === undefined
}

/** Returns the names to which a document grants a role. */
function namesIn(known: Known | undefined): readonly string[] {
  return known === undefined || known.deleted ? [] : Object.keys(known.described.access ?? {})
}

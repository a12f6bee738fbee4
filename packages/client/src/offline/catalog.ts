/** Stores one user's pins, openings and knowledge of the server's documents. */
import type { Position, Store } from '@joinery/sync'
import { initialWeights, type Opening, type Usage } from './score.ts'

/** Entries are spread over this many values, so that a lookup or a change touches few of them. */
const BUCKETS = 256
const HOUR_MS = 3_600_000

export type Revision = Pick<Position, 'storeId' | 'incarnation' | 'version'>

export interface Entry extends Usage {
  /** The server's revision in the last listing. */
  listed?: Revision | undefined
  /** Set while the device has a copy. A `current` one includes `listed`. */
  copy?: 'current' | 'stale' | undefined
  /** When the copy was last known to be current. The last listing supersedes this for a `current` copy. */
  asOfMs?: number | undefined
  /** The size of the copy. Outlives it, so that a document that does not fit is not fetched again. */
  bytes?: number | undefined
  /** When the document was first seen to have changed after its copy was evicted. */
  resizedAtMs?: number | undefined
  /** The revision in the last listing, if the document's type is not that of its collection. */
  otherType?: Revision | undefined
  /** When a pinned copy was last complete with its files. */
  renewedAtMs?: number | undefined
  /** The hashes of the files that a pinned copy refers to. The device may lack some. */
  files?: readonly string[] | undefined
  /** The version of the copy in which `files` were found. */
  filesVersion?: number | undefined
  /** Set from a sign of a restore until the server has confirmed that it has all of the copy. */
  isUnconfirmed?: true | undefined
  isPrefetched?: true
  /** Whether the fields of a `current` copy are stored for lists. */
  hasRow?: boolean
  error?: string | undefined
}

export interface Summary {
  weights: readonly number[]
  listedAtMs?: number
  /** When the last refresh without errors ended. */
  completed?: { readonly atMs: number } | undefined
}

function bucketOf(id: string): number {
  let hash = 0
  for (let i = 0; i < id.length; i += 1) hash = (hash * 31 + id.charCodeAt(i)) % 65_521
  return hash % BUCKETS
}

/** Any tab may read, and write pins and openings. `load` and `save` require the refresh lock. */
export class Catalog {
  readonly entries: Map<string, Entry> = new Map()
  summary: Summary = { weights: initialWeights }
  readonly store: Store
  readonly #prefix: string
  readonly #written = new Map<string, string>()

  constructor(store: Store, scope: string) {
    this.store = store
    this.#prefix = `client/offline/${JSON.stringify(scope)}/`
  }

  /** Loads the summary and all entries, or just enough of them to look up `id`. */
  async load(id?: string): Promise<void> {
    // Read the summary first and write it last, so that entries never appear more recent than they are.
    const summary = await this.store.value(`${this.#prefix}summary`)
    if (summary !== undefined) this.summary = JSON.parse(summary) as Summary
    const buckets = await this.store.values(id === undefined ? `${this.#prefix}entries/` : this.#bucketName(id))
    for (const { name, value } of buckets) {
      this.#written.set(name, value)
      for (const [key, entry] of JSON.parse(value) as [string, Entry][]) this.entries.set(key, entry)
    }
  }

  async save(): Promise<void> {
    const buckets = new Map<string, [string, Entry][]>([...this.#written.keys()].map((name) => [name, []]))
    for (const pair of this.entries) {
      const name = this.#bucketName(pair[0])
      buckets.set(name, [...(buckets.get(name) ?? []), pair])
    }
    for (const [name, pairs] of buckets) {
      const text = JSON.stringify(pairs)
      if (text !== this.#written.get(name)) await this.store.setValue(name, text)
      this.#written.set(name, text)
    }
    await this.store.setValue(`${this.#prefix}summary`, JSON.stringify(this.summary))
  }

  /** Returns a document's entry, adding it if necessary. */
  entry(id: string): Entry {
    const entry = this.entries.get(id) ?? {}
    this.entries.set(id, entry)
    return entry
  }

  asOfMs({ copy, asOfMs }: Entry): number | undefined {
    return copy === 'current' ? this.summary.listedAtMs : asOfMs
  }

  async pins(): Promise<string[]> {
    return (await this.store.values(`${this.#prefix}pins/`)).map(({ value }) => JSON.parse(value) as string)
  }

  setPinned(id: string, isPinned: boolean): Promise<void> {
    const text = JSON.stringify(id)
    return this.store.setValue(`${this.#prefix}pins/${text}`, isPinned ? text : undefined)
  }

  /** Queues an opening for the next refresh. Keeps one per document and hour. */
  addOpening(opening: Opening): Promise<void> {
    const key = JSON.stringify([Math.floor(opening.atMs / HOUR_MS), opening.id])
    return this.store.setValue(`${this.#prefix}openings/${key}`, JSON.stringify(opening))
  }

  async *takeOpenings(): AsyncGenerator<Opening> {
    for (const { name, value } of await this.store.values(`${this.#prefix}openings/`)) {
      await this.store.setValue(name, undefined)
      yield JSON.parse(value) as Opening
    }
  }

  #bucketName(id: string): string {
    return `${this.#prefix}entries/${bucketOf(id)}/`
  }
}

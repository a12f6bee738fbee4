/**
 * Persists the index of a shard as two store values: the packed entries, and the changes since they were packed, so
 * that a write does not rewrite all entries. Each value records the document state it describes. A corrupt or
 * inconsistent index is treated as missing and rebuilt from the document.
 */
import { crc32 } from 'node:zlib'
import type { JsonValue } from '@joinery/core'
import type { Packed } from '@joinery/query'
import { ownValuePrefix, type Store } from '@joinery/sync'
import type { CatalogLimits } from '../limits.ts'
import type { EntryKey, Kind } from '../model/kinds.ts'
import { type Shard, shardIn } from '../model/shards.ts'

/** Values under this prefix are local to the store and excluded from backups. */
const PREFIX = `${ownValuePrefix}catalog/index/`
const FORMAT = 1

/** Document properties that are available without loading the document. */
export interface IndexedDocument {
  /** The document's version hash. */
  readonly version: string
  /** Whether the document has fields with concurrent writes. */
  readonly isContested: boolean
}

/** The document state that an index was built from. */
export interface IndexedState extends IndexedDocument {
  /** Identifies the document's durable state in the store. */
  readonly state: string
  /** Entries that were removed but survive because of a concurrent update. */
  readonly unadded: readonly EntryKey[]
}

/** A change to an indexed entry. Missing `metadata` means that the entry was removed. */
export interface IndexedChange extends EntryKey {
  readonly metadata?: Readonly<Record<string, JsonValue>> | undefined
}

export interface IndexChanges extends IndexedState {
  /** The `state` of the packed entries on which these changes are based. */
  readonly since: string
  readonly changes: readonly IndexedChange[]
}

export type PackedKinds = Readonly<Record<Kind, Packed>>

export interface StoredIndex {
  readonly content: IndexedState
  readonly packed: PackedKinds
  readonly later: IndexChanges | undefined
}

/** The stored JSON format. `sum` covers `about`; the packed entries have their own checksum. */
interface Value {
  readonly about: string
  readonly sum: number
  readonly packed?: Readonly<Record<Kind, { readonly numbers: string; readonly texts: string }>>
}

export class IndexValues {
  readonly #store: Pick<Store, 'value' | 'setValue'>
  /** The format id. Includes the limit of a word's length, which determines the indexed words. */
  readonly #format: string

  constructor(store: Pick<Store, 'value' | 'setValue'>, limits: CatalogLimits) {
    this.#store = store
    this.#format = `${FORMAT}/${limits.wordUnitsMax}`
  }

  async read(shard: Shard): Promise<StoredIndex | undefined> {
    const names = [PREFIX + shard, changesOf(shard)]
    const [value, changes] = (await Promise.all(names.map((name) => this.#store.value(name)))).map(valueIn)
    const content = this.#about<IndexedState>(value)
    const [snapshots, images] = [value?.packed?.snapshots, value?.packed?.images].map(opened)
    if (content === undefined || snapshots === undefined || images === undefined) return undefined
    return { content, packed: { snapshots, images }, later: this.#about<IndexChanges>(changes) }
  }

  async write(shard: Shard, content: IndexedState, { snapshots, images }: PackedKinds): Promise<void> {
    const packed = { snapshots: closed(snapshots), images: closed(images) }
    await this.#store.setValue(PREFIX + shard, JSON.stringify({ ...this.#sealed(content), packed }))
  }

  async writeChanges(shard: Shard, changes: IndexChanges): Promise<void> {
    await this.#store.setValue(changesOf(shard), JSON.stringify(this.#sealed(changes)))
  }

  /** Removes the index of a document, if it is a shard. */
  async remove(document: string): Promise<void> {
    const shard = shardIn(document)
    const names = shard === undefined ? [] : [PREFIX + shard, changesOf(shard)]
    await Promise.all(names.map((name) => this.#store.setValue(name, undefined)))
  }

  #sealed(state: IndexedState): Value {
    const about = JSON.stringify({ format: this.#format, ...state })
    return { about, sum: crc32(about) }
  }

  #about<T>(value: Value | undefined): T | undefined {
    if (typeof value?.about !== 'string' || crc32(value.about) !== value.sum) return undefined
    const about = JSON.parse(value.about) as T & { readonly format: string }
    return about.format === this.#format ? about : undefined
  }
}

function changesOf(shard: Shard): string {
  return `${PREFIX}${shard}/changes`
}

function valueIn(text: string | undefined): Value | undefined {
  try {
    return text === undefined ? undefined : ((JSON.parse(text) as Value | null) ?? undefined)
  } catch {
    // Treat a damaged index as missing, so that it is rebuilt from its document.
    return undefined
  }
}

function closed({ numbers, texts }: Packed): { readonly numbers: string; readonly texts: string } {
  const { buffer, byteOffset, length } = numbers
  return { numbers: Buffer.from(buffer, byteOffset, length).toString('base64'), texts }
}

/** Decodes stored packed entries. Checks the shape first, because no checksum covers the property names. */
function opened(stored: Partial<ReturnType<typeof closed>> | undefined): Packed | undefined {
  if (typeof stored?.numbers !== 'string' || typeof stored.texts !== 'string') return undefined
  return { numbers: Buffer.from(stored.numbers, 'base64'), texts: stored.texts }
}

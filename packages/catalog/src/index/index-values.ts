/**
 * The index of a shard as values of the store: the packed entries, and beside them what has changed since, so that a write does not cause all
 * of them to be written again. Each names the state of the document that it describes. Whatever is damaged or does not fit together is as good
 * as missing: the document has everything.
 */
import { crc32 } from 'node:zlib'
import type { JsonValue } from '@joinery/core'
import type { Packed } from '@joinery/query'
import { ownValuePrefix, type Store } from '@joinery/sync'
import type { CatalogLimits } from '../limits.ts'
import type { EntryKey, Kind } from '../model/kinds.ts'
import type { Shard } from '../model/shards.ts'

/** Values that belong to one store alone: backups leave them out. */
const PREFIX = `${ownValuePrefix}catalog/index/`
const FORMAT = 1

/** What is known of a document without reading it. */
export interface IndexedDocument {
  /** Its version hash. */
  readonly version: string
  /** Whether it has fields with concurrent writes. */
  readonly isContested: boolean
}

/** What an index describes. */
export interface IndexedState extends IndexedDocument {
  /** The name of the state that the store has of the document. */
  readonly state: string
  /** Entries that exist only because of concurrent updates. */
  readonly unadded: readonly EntryKey[]
}

/** An entry without metadata was removed. */
export interface IndexedChange extends EntryKey {
  readonly metadata?: Readonly<Record<string, JsonValue>> | undefined
}

export interface IndexChanges extends IndexedState {
  /** The state of the packed entries. */
  readonly since: string
  readonly changes: readonly IndexedChange[]
}

export type PackedKinds = Readonly<Record<Kind, Packed>>

export interface StoredIndex {
  readonly content: IndexedState
  readonly packed: PackedKinds
  readonly later: IndexChanges | undefined
}

/** The form of a value. The packed entries have a checksum of their own. */
interface Value {
  readonly about: string
  readonly sum: number
  readonly packed?: Readonly<Record<Kind, { readonly numbers: string; readonly texts: string }>>
}

export class IndexValues {
  readonly #store: Pick<Store, 'value' | 'setValue'>
  /** The limits decide which words are indexed. */
  readonly #format: string

  constructor(store: Pick<Store, 'value' | 'setValue'>, limits: CatalogLimits) {
    this.#store = store
    this.#format = [FORMAT, limits.valueWordsMax, limits.entryWordsMax, limits.wordUnitsMax].join('/')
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
    // A damaged index is rebuilt from its document.
    return undefined
  }
}

function closed({ numbers, texts }: Packed): { readonly numbers: string; readonly texts: string } {
  const { buffer, byteOffset, length } = numbers
  return { numbers: Buffer.from(buffer, byteOffset, length).toString('base64'), texts }
}

/** No checksum covers the names of the members. */
function opened(stored: Partial<ReturnType<typeof closed>> | undefined): Packed | undefined {
  if (typeof stored?.numbers !== 'string' || typeof stored.texts !== 'string') return undefined
  return { numbers: Buffer.from(stored.numbers, 'base64'), texts: stored.texts }
}

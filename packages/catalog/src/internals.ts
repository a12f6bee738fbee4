/** The parts of a running catalog. They are kept out of `Catalog` to avoid breaking custom implementations. */
import type { Gatherer } from '@joinery/node/internal'
import type { Conflicts } from './model/conflicts.ts'
import type { EntryKey } from './model/kinds.ts'
import { shardOf } from './model/shards.ts'
import type { Combiner } from './query/combiner.ts'
import type { Table } from './query/table.ts'
import type { ShardDocuments } from './shard-documents.ts'
import type { Catalog } from './types.ts'

interface Internals {
  readonly documents: ShardDocuments
  readonly table: Table
  readonly combiners: readonly Combiner[]
  readonly conflicts: Conflicts
  readonly gatherer: Gatherer
}

export const internals: WeakMap<Catalog, Internals> = new WeakMap()

/** Loads the documents of the given entries (default: all). Needed only with `early` or `memoryPressure`. */
export async function catalogLoaded(catalog: Catalog, entries?: readonly EntryKey[]): Promise<void> {
  await internals.get(catalog)?.documents.load(entries && new Set(entries.map(shardOf)))
}

/** Loads only the documents that `conflicts` needs: those that contain concurrent writes. */
export async function conflictsLoaded(catalog: Catalog): Promise<void> {
  await internals.get(catalog)?.documents.loadContested()
}

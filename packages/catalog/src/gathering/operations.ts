/** What an owner does for the other nodes of a sharded catalog, and for itself. */
import type { EditOptions, ViewTokens } from '@joinery/node'
import { type EventSource, Follower, Gatherer, type Procedure, viewTokens } from '@joinery/node/internal'
import type { Hash64 } from '@joinery/sync/placement'
import { catalogLoaded, conflictsLoaded, internals } from '../internals.ts'
import { catalogErrorOf } from '../map-errors.ts'
import type { ConflictPage, ConflictsOptions } from '../model/conflicts.ts'
import type { LastWrite } from '../model/explain.ts'
import { type EntryKey, kinds } from '../model/kinds.ts'
import { documents as allDocuments, documentOf, type Shard, shardIn, shardOf, shards } from '../model/shards.ts'
import type { Catalog, EntryWrite, WriteOptions, WriteOutcome, Written } from '../types.ts'
import { readStretch, type Search, type Stretch } from './search.ts'
import type { CatalogTotals, EntryEvent, ExplainedItem } from './types.ts'

export interface Write {
  readonly verb: 'add' | 'update' | 'remove'
  readonly entry: EntryKey
  readonly metadata?: unknown
  readonly options: WriteOptions
}

/** Items of a batch, each with its position in it. */
type Numbered<T> = readonly (readonly [index: number, T])[]

export interface Operations {
  readonly gatherer: Gatherer
  readonly tokens: ViewTokens<readonly EntryKey[]>
  readonly follower: Follower<EntryEvent>
  readonly write: Procedure<Write, Written>
  readonly batch: Procedure<
    { readonly writes: Numbered<EntryWrite>; readonly options: EditOptions },
    Numbered<WriteOutcome>
  >
  readonly get: Procedure<{ readonly entry: EntryKey; readonly explain: boolean }, ExplainedItem | undefined>
  readonly search: Procedure<Search, Stretch>
  readonly lastWrites: Procedure<readonly EntryKey[], readonly (EntryKey & { readonly changed: LastWrite })[]>
  readonly conflicts: Procedure<ConflictsOptions, ConflictPage>
  readonly totals: Procedure<null, Pick<CatalogTotals, 'entries' | 'versions'> & { readonly digest?: Hash64 }>
}

const known = new WeakMap<Catalog, Operations>()

/** Returns the operations of a catalog. A custom implementation gets them too, but must store all shards. */
export function operationsOf(catalog: Catalog): Operations {
  let operations = known.get(catalog)
  if (operations === undefined) {
    const view = { documents: new Set(allDocuments), isStale: () => false, errorOf: catalogErrorOf }
    operations = defineOperations(catalog, internals.get(catalog)?.gatherer ?? new Gatherer(catalog.node, view))
    known.set(catalog, operations)
  }
  return operations
}

function defineOperations(catalog: Catalog, gatherer: Gatherer): Operations {
  const query = <A, R>(name: string, run: Procedure<A, R>['run']) => gatherer.define(name, { kind: 'query', run })
  /** Undefined without rules. The public methods then cover all shards, also in a custom implementation. */
  const part = () => (gatherer.isSharded ? internals.get(catalog) : undefined)
  return {
    gatherer,
    tokens: viewTokens(gatherer, (entries) => entries?.map((entry) => documentOf(shardOf(entry))) ?? allDocuments),
    follower: new Follower(gatherer, eventsOf(catalog, gatherer), (event) => ({ ...event, origin: 'remote' })),
    write: gatherer.define('write', {
      kind: 'command',
      run: ({ verb, entry, metadata, options }: Write) =>
        verb === 'remove' ? catalog.remove(entry, options) : catalog[verb](entry, metadata, options),
    }),
    batch: gatherer.define('batch', {
      kind: 'command',
      async run({ writes, options }, documents) {
        const held = new Set(documents)
        const own = writes.filter(([, write]) => held.has(documentOf(shardOf(write))))
        const outcomes = await catalog.batch(
          own.map(([, write]) => write),
          options,
        )
        return own.map(([index], i) => [index, outcomes[i] as WriteOutcome] as const)
      },
    }),
    get: query('get', async ({ entry, explain }) => {
      if (explain) await catalogLoaded(catalog, [entry])
      const found = catalog.get(entry)
      return found && explain ? { ...found, explain: catalog.explain(entry) } : found
    }),
    search: query('search', (search, documents) => {
      const { table, combiners, documents: stored } = part() ?? notSharded()
      for (const combiner of combiners) combiner.queried()
      return readStretch({ table, limits: catalog.limits, share: stored.count / shards.length }, search, documents)
    }),
    lastWrites: query('lastWrites', async (all, documents) => {
      const entries = all.filter((entry) => documents.includes(documentOf(shardOf(entry))))
      await catalogLoaded(catalog, entries)
      // An entry may have been removed while its document was loading.
      return entries.flatMap((entry) => (catalog.get(entry) ? { ...entry, changed: catalog.lastWrite(entry) } : []))
    }),
    conflicts: query('conflicts', async (options, documents) => {
      await conflictsLoaded(catalog)
      return part()?.conflicts.read(options, new Set(shardsIn(documents))) ?? catalog.conflicts(options)
    }),
    totals: query('totals', (_, documents) => {
      const [table, versions, some] = [part()?.table, catalog.versions(), shardsIn(documents)]
      if (table === undefined) return { entries: catalog.status().entries, versions }
      const [snapshots = 0, images = 0] = kinds.map((kind) => table.count(kind, some))
      const asked = Object.entries(versions).filter(([shard]) => some.includes(shard))
      const digest = gatherer.digests.digestOf(documents)
      return { entries: { snapshots, images }, versions: Object.fromEntries(asked), digest }
    }),
  }
}

function notSharded(): never {
  throw new TypeError('expected a sharded catalog from startCatalog()')
}

function shardsIn(documents: readonly string[]): Shard[] {
  return documents.flatMap((document) => shardIn(document) ?? [])
}

function eventsOf(catalog: Catalog, gatherer: Gatherer): EventSource<EntryEvent> {
  return (sink) =>
    catalog.subscribe(({ entries, origin }) => {
      for (const { kind, id } of entries) {
        const document = documentOf(shardOf({ kind, id }))
        if (!gatherer.holds(document)) continue
        const event = { kind, id, metadata: catalog.get({ kind, id })?.metadata, origin }
        sink.event(document, event)
      }
    })
}

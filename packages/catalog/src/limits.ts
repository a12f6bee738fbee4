/** Default catalog limits. They apply to requests, never to changes replicated from peers. */
import type { HttpLimits } from '@joinery/http'
import { queryLimits } from '@joinery/query'

/** The default limits of the catalog, apart from those of the query language. */
const ownLimits = {
  /** Maximum size of an entry id. The id and a field name together form a key, which is limited to 1,024 bytes. */
  idBytesMax: 512,
  /** Maximum size of a metadata field name. */
  fieldNameBytesMax: 256,
  /** Maximum number of metadata fields in one write. */
  fieldsMax: 256,
  /** Maximum JSON size of the metadata in one write. A change must fit into one message between nodes. */
  metadataBytesMax: 131_072,
  /** Maximum number of writes in one batch. */
  batchMax: 1_000,
  /** Maximum number of names in the `fields` parameter. */
  queryFieldsMax: 64,
  /** Maximum number of indexed fields. Each index costs memory for every entry and time for every write. */
  indexesMax: 32,
  /** Maximum number of deltas in one response. */
  deltasPageMax: 1_000,
  /** Default number of deltas in one response. */
  deltasPageDefault: 100,
  /** Maximum size of the changes in one response. The first change is returned whatever its size. */
  deltasPageBytesMax: 4_194_304,
  /** Maximum number of deltas in one request. */
  deltasPostMax: 1_000,
  /** Maximum size of the change or snapshot in one delta. A snapshot holds one of the catalog's 256 shards. */
  deltaBytesMax: 16_777_216,
  /** Maximum authors per shard. Keeps forged deltas from growing the version vector without bound. */
  authorsMax: 4_096,
  /** Maximum delta consumers. The least recently active is evicted, and gets all deltas again if it comes back. */
  consumersMax: 1_000,
  /** Maximum unacknowledged pages per consumer. The oldest is dropped, and its deltas are returned again. */
  consumerVersionsMax: 100,
  /** Maximum number of change names in one acknowledgement. */
  clearListMax: 10_000,
} as const

/** The query limits combined with the catalog's own limits. */
export const catalogLimits: typeof queryLimits & typeof ownLimits = { ...queryLimits, ...ownLimits }

/** The catalog's limits. `catalogLimits` describes them and has the defaults. */
export type CatalogLimits = { readonly [Name in keyof typeof catalogLimits]: number }

/** Raised HTTP limits: a state delta is larger than any single value, and one request can carry many deltas. */
export const catalogHttpLimits: Pick<
  HttpLimits,
  'bodyBytesMax' | 'bodiesBufferedBytesMax' | 'bodiesBufferedTenantBytesMax'
> = {
  bodyBytesMax: 67_108_864,
  bodiesBufferedBytesMax: 268_435_456,
  bodiesBufferedTenantBytesMax: 201_326_592,
}

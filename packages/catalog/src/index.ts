export { indexedByDefault, startCatalog } from './catalog.ts'
export type { Applied } from './deltas/apply.ts'
export type { Clearing } from './deltas/consumers.ts'
export type { Delta, LwwDelta, OrSetDelta, StateDelta } from './deltas/delta.ts'
export type { DeltaPage } from './deltas/feed.ts'
export { CatalogError, type CatalogErrorCode } from './errors.ts'
export { catalogSharding, gatherCatalog } from './gathering/gather-catalog.ts'
export type { CatalogTotals, EntryEvent, ExplainedItem, GatheredCatalog, GatheredPage } from './gathering/types.ts'
export { type ServeCatalogOptions, serveCatalog } from './http/serve.ts'
export { catalogLoaded } from './internals.ts'
export { type CatalogLimits, catalogLimits } from './limits.ts'
export { type CatalogMetrics, catalogMetrics } from './metrics/metrics.ts'
export { checkId, checkMetadata } from './model/checks.ts'
export type { Conflict, ConflictPage } from './model/conflicts.ts'
export type { ExplainedField, Explanation, LastWrite, OverriddenWrite } from './model/explain.ts'
export { type EntryKey, isKind, type Kind, kinds } from './model/kinds.ts'
export { shardOf } from './model/shards.ts'
export type { QueryItem, QueryPage, QueryRequest } from './query/query.ts'
export { catalogTokens } from './tokens.ts'
export type {
  Catalog,
  CatalogNews,
  CatalogOptions,
  CatalogStatus,
  EntryWrite,
  RefusedWrite,
  WriteConditions,
  WriteOptions,
  WriteOutcome,
  Written,
} from './types.ts'
export { entityTag } from './writer.ts'

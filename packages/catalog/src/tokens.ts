/** Consistency tokens for a catalog. See docs/guides/nodes/read-your-writes.md. */
import type { ViewTokens } from '@joinery/node'
import { viewTokens } from '@joinery/node/view-tokens'
import { type Catalog, documentsOf } from './catalog.ts'
import { mapErrors } from './map-errors.ts'
import type { EntryKey } from './model/kinds.ts'
import { documentOf, shardIn, shardOf, shards } from './model/shards.ts'

/** Returns the consistency tokens of a catalog. A scope lists the entries that an operation reads or writes. */
export function catalogTokens(catalog: Catalog): ViewTokens<readonly EntryKey[]> {
  const documents = documentsOf.get(catalog)
  if (documents === undefined) throw new TypeError('expected a catalog from startCatalog()')
  const tokens = viewTokens<readonly EntryKey[]>(catalog.node, {
    documentsOf: (entries) => (entries?.map(shardOf) ?? shards).map(documentOf),
    isStale(document) {
      const shard = shardIn(document)
      return shard !== undefined && documents.isStale(shard)
    },
  })
  return {
    wait: (token, options) => mapErrors(tokens.wait(token, options)),
    run: (operation, options) => mapErrors(tokens.run(operation, options)),
  }
}

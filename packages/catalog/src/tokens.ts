/** Consistency tokens for a catalog. See docs/guides/nodes/read-your-writes.md. */
import type { ViewTokens } from '@joinery/node'
import { operationsOf } from './gathering/operations.ts'
import { internals } from './internals.ts'
import { mapErrors } from './map-errors.ts'
import type { EntryKey } from './model/kinds.ts'
import type { Catalog } from './types.ts'

/** Returns the consistency tokens of a catalog. A scope lists the entries that an operation reads or writes. */
export function catalogTokens(catalog: Catalog): ViewTokens<readonly EntryKey[]> {
  if (!internals.has(catalog)) throw new TypeError('expected a catalog from startCatalog()')
  const { tokens } = operationsOf(catalog)
  return {
    wait: (token, options) => mapErrors(tokens.wait(token, options)),
    run: (operation, options) => mapErrors(tokens.run(operation, options)),
  }
}

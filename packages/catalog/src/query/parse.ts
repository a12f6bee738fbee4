/** Wraps the `@joinery/query` parser to throw catalog errors. */
import { type Expression, parseQuery as parse, QueryError, type QueryLimits } from '@joinery/query'
import { CatalogError } from '../errors.ts'

/** Returns undefined for an empty query. Throws `CATALOG_QUERY_INVALID`. */
export function parseQuery(text: string, limits: QueryLimits): Expression | undefined {
  return refusing(() => parse(text, limits))
}

/** Runs `work` and rethrows a `QueryError` as `CATALOG_QUERY_INVALID`. */
export function refusing<T>(work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (!(error instanceof QueryError)) throw error
    const { message, at } = error
    throw new CatalogError('CATALOG_QUERY_INVALID', message, at === undefined ? {} : { extra: { at } })
  }
}

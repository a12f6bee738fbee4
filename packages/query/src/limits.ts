/** Default limits for queries and indexes. Names include the unit. */

export const queryLimits = {
  /** Maximum number of entries per page of results. */
  queryLimitMax: 1_000,
  /** Entries per page if the query sets no limit. */
  queryLimitDefault: 50,
  /** Maximum size of the query text. */
  queryBytesMax: 4_096,
  /** Maximum terms per query. Each term costs one pass over its matches. */
  queryTermsMax: 64,
  /** Maximum nesting depth of parentheses and NOT, because the parser is recursive. */
  queryDepthMax: 32,
  /**
   * Maximum number of entries scanned per query. Such a scan delays other requests for about 0.5 s. Once the
   * limit is reached, any further phrase or unindexed field causes the query to be rejected.
   */
  queryLooksMax: 4_000_000,
  /** Maximum word length. Longer words are truncated, in entries and queries alike. */
  wordUnitsMax: 64,
} as const

export type QueryLimits = { readonly [Name in keyof typeof queryLimits]: number }

/** Default limits for queries and indexes. Names include the unit. */

export const queryLimits = {
  /** Entries in one page of a query. */
  queryLimitMax: 1_000,
  /** Entries per page if the query sets no limit. */
  queryLimitDefault: 50,
  /** Maximum size of the query text. */
  queryBytesMax: 4_096,
  /** Maximum terms per query. Each term costs one pass over its matches. */
  queryTermsMax: 64,
  /** Nested parentheses and repeated NOT: the parser is recursive. */
  queryDepthMax: 32,
  /**
   * Entries that a query may scan across all its terms, which blocks other requests for about half a second. Once the
   * limit is reached, any further phrase or unindexed field causes the query to be rejected.
   */
  queryLooksMax: 4_000_000,
  /** Words of one value in the full-text index. Further words are not indexed. */
  valueWordsMax: 64,
  /** Words of one entry in the full-text index, over all its values. */
  entryWordsMax: 256,
  /** The length of a word. Longer words are truncated, in entries and queries alike. */
  wordUnitsMax: 64,
} as const

export type QueryLimits = { readonly [Name in keyof typeof queryLimits]: number }

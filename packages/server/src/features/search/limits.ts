/** The limits of search. */
export const searchLimits = {
  /** Maximum number of documents under the prefix of a search. */
  documentsMax: 250_000,
  /** Maximum length of all indexed text on a server, in UTF-16 code units. Unused indexes are dropped to make room. */
  unitsMax: 500_000_000,
  /** Maximum number of indexes of a tenant. Each combination of prefix, shown and searched fields has its own. */
  indexesMax: 16,
  /** An index is dropped after being unused for this long. */
  idleMsMax: 86_400_000,
  /** The number of results if the query has no limit. */
  resultsDefault: 50,
  /** Maximum number of results, including those that a request skips. */
  resultsMax: 1_000,
  /** Counting stops here for a client whose access has to be checked for each document. */
  countedMax: 1_000,
} as const

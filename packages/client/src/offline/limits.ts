/** Default limits for `keepOffline`. */
export const defaultOfflineLimits = {
  /** Maximum interval between refreshes while online. After a change on the server, it is a tenth of this. */
  refreshMs: 300_000,
  /** Initial delay before repeating a refresh that had an error. It doubles up to `refreshMs`. */
  retryMsMin: 5_000,
  /** Maximum documents listed per collection. Further ones are not prefetched unless they are pinned. */
  listedDocumentsMax: 50_000,
  /** Maximum concurrent fetches. Each holds one document in memory. */
  fetchesMax: 4,
  /** A fetch fails after this long without progress. */
  fetchTimeoutMs: 30_000,
  /** After this many timeouts or storage errors, a refresh stops adding predicted documents. */
  failuresMax: 8,
  /** How long fetches pause after the application opens a document, so that it loads first. */
  pauseMs: 250,
  /** How long a document must stay open to count as used. Excludes searches and other background reads. */
  openMsMin: 2_000,
  /** Interval at which unchanged pins and their files are read again, which keeps them from expiring. */
  pinRenewalMs: 86_400_000,
} as const

/** The limits of `keepOffline`. `defaultOfflineLimits` describes them and has the defaults. */
export type OfflineLimits = { readonly [Name in keyof typeof defaultOfflineLimits]: number }

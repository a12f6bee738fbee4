/** The console's limits and their defaults. They are also listed in `docs/reference/limits.md`. */
export const consoleLimits = {
  /** The sampling interval for load metrics. Shorter intervals reveal bursts but use more memory. */
  loadStepMs: 10_000,
  /** The number of load samples retained, which covers six hours. Each uses up to one kilobyte. */
  loadStepsMax: 2_160,
  /** Maximum points per chart. More would be indistinguishable on screen, so longer ranges merge adjacent samples. */
  loadPointsMax: 180,
  /** Maximum number of documents, connections or keys per page. */
  consolePageMax: 50,
  /** Maximum number of documents scanned per request when searching by id substring. */
  searchedDocumentsMax: 20_000,
  /** Maximum number of tenants shown in the tenant list. Others can be found by searching for their name. */
  listedTenantsMax: 1_000,
  /** Maximum number of tenants scanned when searching by name. */
  searchedTenantsMax: 100_000,
  /** Maximum number of bytes read to measure the documents on one page. Beyond this, sizes are omitted. */
  measuredBytesMax: 16_777_216,
  /** Maximum number of cached document sizes. A cached size is valid until the document changes. */
  measuredDocumentsMax: 10_000,
} as const

/** The console's limits. `consoleLimits` describes them and has the defaults. */
export type ConsoleLimits = { readonly [Name in keyof typeof consoleLimits]: number }

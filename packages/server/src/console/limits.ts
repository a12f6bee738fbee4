/** The console's limits and their defaults. They are also listed in `docs/reference/limits.md`. */
export const consoleLimits = {
  /** Load is recorded in steps of this length. Shorter steps show bursts but use more memory. */
  loadStepMs: 10_000,
  /** The number of steps retained, which covers six hours. Each uses up to one kilobyte. */
  loadStepsMax: 2_160,
  /** Points per chart. More would be indistinguishable on screen, so longer ranges use longer steps. */
  loadPointsMax: 180,
  /** Documents, connections or keys per page. */
  consolePageMax: 50,
  /** Documents scanned per request when searching by id substring. */
  searchedDocumentsMax: 20_000,
  /** Tenants shown in the tenant list. Others can be found by searching for their name. */
  listedTenantsMax: 1_000,
  /** Tenants scanned when searching by name. */
  searchedTenantsMax: 100_000,
  /** Bytes read to measure the documents on one page. Beyond this, sizes are omitted. */
  measuredBytesMax: 16_777_216,
  /** Documents whose size is cached until they change. */
  measuredDocumentsMax: 10_000,
} as const

export type ConsoleLimits = { readonly [Name in keyof typeof consoleLimits]: number }

/**
 * Settings for random histories. This is the only module that reads the environment:
 *
 * - `JOINERY_SOAK` selects the large number of histories; `JOINERY_RUNS` sets an exact number.
 * - `JOINERY_SEED` overrides the default seed.
 * - `JOINERY_PATH`, together with the seed, replays the single history that a failure reported.
 */
declare const process: { readonly env: Readonly<Record<string, string | undefined>> } | undefined

const env: Readonly<Record<string, string | undefined>> = typeof process === 'undefined' ? {} : process.env

/** Number of random histories per type: by default 200, or 20,000 in a soak test. */
export const historyRuns: number = Number(env.JOINERY_RUNS ?? (env.JOINERY_SOAK === undefined ? 200 : 20_000))

/** The seed for all random choices in a run. */
export const historySeed: number = Number(env.JOINERY_SEED ?? 20_260_101)

/** The fast-check path of the history to replay, as printed by a failing test. */
export const historyPath: string | undefined = env.JOINERY_PATH

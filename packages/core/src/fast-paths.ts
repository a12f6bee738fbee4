/**
 * Enables the fast paths: in-order changes, fully visible runs, the span at the cursor, and lazy decoding. Each must
 * produce the same bytes as the general path. `test/fast-paths.test.ts` sets this to false in a second build and
 * replays the same histories on both.
 */
export const FAST_PATHS: boolean = true

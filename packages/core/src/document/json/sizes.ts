/** Size constants for `check-value.ts`. Bundlers inline constants only from modules without imports. */

/** The minimum encoded overhead of a non-empty container, excluding the counters for its id and position. */
export const ARRAY_IN_ARRAY_BYTES = 18
export const ARRAY_IN_OBJECT_BYTES = 12
export const OBJECT_BYTES = 6

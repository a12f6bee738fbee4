/** The sizes of `check-value.ts`. Bundlers inline constants only from modules without imports. */

/** Longest path in an error message. */
export const PATH_UNITS_MAX = 200
/** The least that a change takes for a container with content, besides the two counters that name and order it. */
export const ARRAY_IN_ARRAY_BYTES = 18
export const ARRAY_IN_OBJECT_BYTES = 12
export const OBJECT_BYTES = 6

/** Size constants for `writer.ts` and `utf8.ts`. Bundlers inline constants only from modules without imports. */

export const RESTING_MAX = 4
export const RESTING_BYTES_MAX = 65_536
/** Up to this length a loop copies bytes faster than `slice`. */
export const SHORT_BYTES_MAX = 24
/** Up to this length a loop encodes text faster than `TextEncoder`. */
export const SHORT_UNITS_MAX = 63
/** Strings at least this long are tried as ASCII first, to avoid reserving three bytes per code unit. */
export const LONG_UNITS_MIN = 256

/** The sizes of `writer.ts`. Bundlers inline constants only from modules without imports. */

export const RESTING_MAX = 4
export const RESTING_BYTES_MAX = 65_536
/** From this length on the platform encodes text faster than a loop. */
export const LONG_UNITS_MIN = 256

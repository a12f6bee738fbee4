/** The flags and sizes of change headers. Bundlers inline constants only from modules without imports. */

export const AUTHOR = 1
export const MESSAGE = 2
export const SCHEMA_VERSION = 4
export const SIGNATURE = 8
export const STAND_IN = 256
/** A reader may ignore unknown flags below `STAND_IN`, but must reject those from this bit on. */
export const REQUIRED_FEATURES = 512

/** Maximum size of a header prefix that can be cached or referenced by the short change encodings. */
export const BEGINNING_BYTES_MAX = 512
/** The maximum number of cached header prefixes. A typical entry uses about a kilobyte. */
export const BEGINNINGS_MAX = 1_024

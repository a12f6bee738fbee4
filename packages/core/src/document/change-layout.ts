/** The flags and sizes of change headers. Bundlers inline constants only from modules without imports. */

export const AUTHOR = 1
export const MESSAGE = 2
export const SCHEMA_VERSION = 4
export const SIGNATURE = 8
/** A reader may ignore lower bits that it does not know. From this bit on it must know the feature. */
export const REQUIRED_FEATURES = 256

/** Longer beginnings are not cached, and short forms do not refer to them. */
export const BEGINNING_BYTES_MAX = 512
/** The number of cached beginnings. A typical one takes about a kilobyte. */
export const BEGINNINGS_MAX = 1_024

/** The flags in the header of a change. Bundlers inline constants only from modules without imports. */

export const AUTHOR = 1
export const MESSAGE = 2
export const SCHEMA_VERSION = 4
export const SIGNATURE = 8
/** A reader may ignore lower bits that it does not know. From this bit on it must know the feature. */
export const REQUIRED_FEATURES = 256

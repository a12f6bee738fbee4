/** The kinds and flags of encoded blocks. Bundlers inline constants only from modules without imports. */

/** The format of new edits. It is a superset of format 2, so only format 1 behaves differently. */
export const FORMAT = 3

/** First byte of a block: the format version (1) in the high nibble, the block kind in the low nibble. */
export const KIND_STATE = 0x11
export const KIND_DELTA = 0x12
/** The first byte of an encoded change of format 1. It is 0x23 in format 2, and 0x33 in format 3. */
export const KIND_CHANGE = 0x13
export const KIND_SNAPSHOT = 0x14
export const KIND_BUNDLE = 0x15

/** Flags in the encoded parent reference of a sequence run. */
export const RIGHT = 1
export const OTHER = 2

/** Flags of an encoded write. */
export const HAS_TIME = 1
export const HAS_REPLICA = 2

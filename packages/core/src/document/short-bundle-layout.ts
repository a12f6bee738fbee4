/** The flags and sizes of `short-bundle.ts`. Bundlers inline constants only from modules without imports. */

export const KIND_SHORT_BUNDLE = 0x16

/** A whole change follows. */
export const WHOLE = 1
export const TABLE = 2
/** The optional fields of `following-change.ts`. */
export const LENGTH = 4
export const DEPS = 8

export const SLAB_BYTES = 16_384

/** What stands before a bundle, and before each of its changes. */
export const PREFIX_BYTES_MAX = 8

/** A change refers to one that is less than this far back. */
export const REACH_MAX = 16
/** Longer payloads are not kept. */
export const PAYLOAD_BYTES_MAX = 64
/** The payload that is expected after one of these: its dot may be longer. */
export const EXPECTED_BYTES_MAX = 72

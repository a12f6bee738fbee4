/** The flags and sizes of `short-bundle.ts`. Bundlers inline constants only from modules without imports. */

export const KIND_SHORT_BUNDLE = 0x16

/** Flag: the change is encoded in full, not as a delta. */
export const WHOLE = 1
export const TABLE = 2
/** Flags for the optional fields of a delta-encoded change (see `following-change.ts`). */
export const LENGTH = 4
export const DEPS = 8

export const SLAB_BYTES = 16_384

/** The maximum framing overhead, counted once per bundle and once per change. */
export const PREFIX_BYTES_MAX = 8

/** A back-reference must span fewer than this many changes. */
export const REACH_MAX = 16
/** The largest payload that is cached as a base for delta encoding. */
export const PAYLOAD_BYTES_MAX = 64
/** The maximum size of a predicted payload. It exceeds `PAYLOAD_BYTES_MAX`, as the next dot may need more bytes. */
export const EXPECTED_BYTES_MAX = 72

/** Buffer sizes and entry layout for `change-log.ts`. Bundlers inline constants only from modules without imports. */

/** Slabs grow with the document. Their size is capped because a view of one change retains its whole slab. */
export const SLAB_BYTES_MIN = 256
export const SLAB_BYTES_MAX = 65_536
/** Incoming changes above this size get their own buffer, so that a rejected change cannot enlarge the slab. */
export const STAGED_BYTES_MAX = 4096
/** The initial capacity in entries. V8 keeps typed arrays of up to 64 bytes on its heap, which is much cheaper. */
export const ENTRIES_MIN = 3
export const ENTRIES_NEXT = 16

/** The columns of an entry: the location of the change's bytes, its actor, and its last counter (a full uint32). */
export const SLAB = 0
export const START = 1
export const END = 2
export const ACTOR = 3
export const LAST = 4
export const ENTRY = 5

/** The size of each number in an entry. */
export const CELL_BYTES = 4

/** The sizes and rows of `change-log.ts`. Bundlers inline constants only from modules without imports. */

/** Slabs grow with the document, up to a size that an application may keep in memory by holding a view. */
export const SLAB_BYTES_MIN = 256
export const SLAB_BYTES_MAX = 65_536
/** A longer change that is received gets a buffer of its own, so that a refused one does not enlarge the slab. */
export const STAGED_BYTES_MAX = 4096
/** Room for so many entries at first: V8 keeps arrays up to 64 bytes on its heap, where they cost far less. */
export const ENTRIES_MIN = 3
export const ENTRIES_NEXT = 16

/** The numbers of an entry: where the bytes of the change are, its actor, and its last counter, which uses all 32 bits. */
export const SLAB = 0
export const START = 1
export const END = 2
export const ACTOR = 3
export const LAST = 4
export const ENTRY = 5

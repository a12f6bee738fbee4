/** The memory layout of `OrderTree` nodes. */

/** Children per node: 128 bytes, or two cache lines to scan. */
export const WIDTH = 32

/** Offsets within a node: child count, parent, number of visible ids, then the children. */
export const FILL = 0
export const UP = 1
export const SUM = 2
export const KIDS = 3
export const NODE: number = KIDS + WIDTH
/** Initial child capacity of the first node. Engines store typed arrays of up to 64 bytes inline. */
export const FEW = 13

/** The parent of the topmost node. */
export const NOTHING = -1

/** The layout of the nodes of `order-tree.ts`. */

/** Kids per node: 128 bytes, two cache lines to scan. */
export const WIDTH = 32

/** The numbers of a node before its kids. */
export const FILL = 0
export const UP = 1
export const SUM = 2
export const KIDS = 3
export const NODE: number = KIDS + WIDTH
/** Kids that the first node has room for: engines keep arrays of 64 bytes with their object. */
export const FEW = 13

/** The parent of the topmost node. */
export const NOTHING = -1

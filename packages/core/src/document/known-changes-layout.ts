/** The flags and sizes of `known-changes.ts`. Bundlers inline constants only from modules without imports. */

export const TABLE = 2
/** It follows the change before it in the message. Otherwise the check of its author's last change says which one. */
export const NEXT = 16

/** Changes that are remembered. Each takes some 300 bytes. */
export const KNOWN_MAX = 1_024
/** How far back in the history of an author a change with the same actors is looked for. */
export const TABLE_REACH_MAX = 32

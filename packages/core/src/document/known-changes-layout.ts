/** The flags and sizes of `known-changes.ts`. Bundlers inline constants only from modules without imports. */

export const TABLE = 2
/** Flag: a change directly follows its predecessor in the message. If unset, a checksum identifies the predecessor. */
export const NEXT = 16

/** The maximum number of cached changes. Each uses about 300 bytes. */
export const KNOWN_MAX = 1_024
/** How many of an author's earlier changes are searched for one with the same actors. */
export const TABLE_REACH_MAX = 32

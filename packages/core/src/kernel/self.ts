// This constant has its own module, because bundlers inline constants only from modules without imports.

/** Index of the local actor. Its dots are therefore plain counters. */
export const SELF = 0

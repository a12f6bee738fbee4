// This constant has its own module, because bundlers inline constants only from modules without imports.

/** The parent id of top-level nodes. No node has this id. */
export const ROOT = ''

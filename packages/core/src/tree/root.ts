// Bundlers inline constants only from modules without imports.

/** The parent of the uppermost nodes. No node has this id. */
export const ROOT = ''

/** The forms in which requests read and write rich text. */

export const FORMATS = ['markdown', 'html', 'prosemirror'] as const
export type Format = (typeof FORMATS)[number]

/** The editors whose names for nodes and marks are known. */
export const NAMES = ['basic', 'tiptap', 'milkdown', 'blocknote'] as const
export type Names = (typeof NAMES)[number]

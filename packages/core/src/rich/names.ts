/** The names of formats other than inline marks. Mark names start with a letter. */
export const BLOCK = ':'
export const INSIDE = ':in'
export const TYPE = ':type'
/** The format for the marks of a block or container. Older editors would clear it if its name started with `:`. */
export const MARKS = '$marks'
export const EMBEDDED = '='
/** Marks a block as deleted. */
export const REMOVED = '-'
/** Marks a block as moved. The format's value refers to the tombstone at which the block is displayed. */
export const PLACE = '@'

/** Prefixes for suggested insertions, deletions and formatting. The suggestion id follows the prefix. */
export const INSERTED = '+'
export const STRUCK = '~'
export const FORMATTED = '*'

export const isSuggestion = (name: string): boolean => /^[+~*]/.test(name)

/** Whether a format is a suggested insertion or deletion. These do not cover text that others type inside them. */
export const isSuggestedText = (name: string): boolean => /^[+~]/.test(name)
export const isMark = (name: string): boolean => /^\p{L}/u.test(name)

/** The names of formats other than inline marks. Mark names start with a letter. */
export const BLOCK = ':'
export const INSIDE = ':in'
export const TYPE = ':type'
/** The marks of a block or container. It has no `:` prefix, because older editors would clear it. */
export const MARKS = '$marks'
export const EMBEDDED = '='
/** The block was deleted. */
export const REMOVED = '-'
/** The block was moved. It is displayed at a slot, which is a tombstone in the text. */
export const PLACE = '@'

/** Prefixes for suggested insertions, deletions and formatting. The suggestion id follows the prefix. */
export const INSERTED = '+'
export const STRUCK = '~'
export const FORMATTED = '*'

export const isSuggestion = (name: string): boolean => /^[+~*]/.test(name)

/** Whether a format is a suggested insertion or deletion, which excludes text that others type inside it. */
export const isSuggestedText = (name: string): boolean => /^[+~]/.test(name)
export const isMark = (name: string): boolean => /^\p{L}/u.test(name)

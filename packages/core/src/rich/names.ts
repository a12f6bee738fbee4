/** Names of formats that are no marks. Marks begin with a letter. */
export const BLOCK = ':'
export const INSIDE = ':in'
export const TYPE = ':type'
/** The marks of a block or container. Its format has no prefix, or released editors would clear it. */
export const MARKS = '$marks'
export const EMBEDDED = '='
/** The block was deleted. */
export const REMOVED = '-'
/** The block shows elsewhere: at a slot, which is a deleted unit of the text. */
export const PLACE = '@'

/** Text that somebody suggests to insert, to delete, or to format. The id of the suggestion follows. */
export const INSERTED = '+'
export const STRUCK = '~'
export const FORMATTED = '*'

export const isSuggestion = (name: string): boolean => /^[+~*]/.test(name)

/** Whether the text of a format is suggested, so that what others type within it is no part of that. */
export const isSuggestedText = (name: string): boolean => /^[+~]/.test(name)
export const isMark = (name: string): boolean => /^\p{L}/u.test(name)

/** Suggestions (tracked changes) in rich text: proposed edits, stored in the document, that others accept or reject. */
import type { RichText } from './rich/rich-text.ts'
import { type Suggester, Suggesting } from './rich/suggest/suggesting.ts'
import { Suggestions } from './rich/suggest/suggestions.ts'

export type { Suggester, Suggesting } from './rich/suggest/suggesting.ts'
export type { SuggestedPart, Suggestion, Suggestions } from './rich/suggest/suggestions.ts'
export type { Replaced, ReplaceOptions } from './rich/suggest/types.ts'

/** Returns the suggestions in a text. Accept or reject them inside `doc.change()`. */
export function suggestions(text: RichText): Suggestions {
  return new Suggestions(text)
}

/** Returns an object that records edits to a text as suggestions. Use it inside `doc.change()`. */
export function suggest(text: RichText, author: Suggester): Suggesting {
  return new Suggesting(text, author)
}

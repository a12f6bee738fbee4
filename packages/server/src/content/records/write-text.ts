/** Replaces a plain text by applying a diff, so that concurrent edits in unchanged parts are preserved. */
import type { Text } from '@joinery/core'
import { isWellFormed } from '@joinery/core/internal'
import { rewriteText } from '@joinery/core/internal/diff'
import { refuse } from './context.ts'

/** Replaces the content of a text. Throws `VALUE_INVALID` for a lone surrogate. */
export function writeText(target: Text, text: string): void {
  if (!isWellFormed(text)) refuse('VALUE_INVALID', 'text must be well-formed Unicode, without lone surrogates')
  rewriteText(target, 0, target.toString(), text)
}

/** Keeps a restore from leaving part of a suggestion, which would mean something that its author did not suggest. */
import type { RichText } from '@joinery/core'
import { type Suggestion, suggestions } from '@joinery/core/suggestions'

const contentOf = ({ parts }: Suggestion): string => JSON.stringify(parts.map(({ kind, text }) => [kind, text]))

/** Runs an edit, and rejects the suggestions whose text it has changed or brought back. */
export function keepingSuggestionsWhole(text: RichText, edit: () => void): void {
  const before = new Map(suggestions(text).all.map((each) => [each.id, contentOf(each)]))
  edit()
  for (const each of suggestions(text).all)
    if (before.get(each.id) !== contentOf(each)) suggestions(text).reject(each.id)
}

/** Prevents a restore from leaving a partial suggestion, which would misrepresent what its author suggested. */
import type { RichText } from '@joinery/core'
import { type Suggestion, suggestions } from '@joinery/core/suggestions'

const contentOf = ({ parts }: Suggestion): string => JSON.stringify(parts.map(({ kind, text }) => [kind, text]))

/** Runs an edit, then rejects every suggestion whose text the edit changed or restored. */
export function keepingSuggestionsWhole(text: RichText, edit: () => void): void {
  const before = new Map(suggestions(text).all.map((each) => [each.id, contentOf(each)]))
  edit()
  for (const each of suggestions(text).all)
    if (before.get(each.id) !== contentOf(each)) suggestions(text).reject(each.id)
}

import { isSeedActor } from '../causality/reserved-actors.ts'
import * as $ from '../kernel/members.ts'
import type { RichText } from './rich-text.ts'

/** Whether a text's document has only its initial content (seed), so that an edit would create the document. */
export function hasOnlySeed(rich: RichText): boolean {
  const { actors, context } = rich.parts.text[$.place].site
  const hasWritten = (index: number): boolean => (context?.prefix(index) ?? 0) > 0
  return actors.ids.every((id, i) => isSeedActor(id) || !hasWritten(i)) && actors.ids.some((_, i) => hasWritten(i))
}

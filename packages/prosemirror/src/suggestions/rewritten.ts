/** Preserves suggestions when a structural edit, such as joining a moved block, rewrites their text. */
import type { RichText } from '@joinery/core'
import { copySuggestions, pasteSuggestions } from '@joinery/core/internal'
import { suggestions } from '@joinery/core/suggestions'
import type { Node } from 'prosemirror-model'
import { Mapping, ReplaceStep } from 'prosemirror-transform'
import type { Binding } from '../binding.ts'
import type { Edit } from '../write/edit.ts'
import { type EditorRange, excerptOf, storedUnits } from './excerpt.ts'

/** Calls `write`, then reapplies the suggestions on any rewritten text. Returns the result of `write`. */
export function keepingSuggestions(edit: Edit, before: Binding, text: RichText, write: () => Binding): Binding {
  const lineBreak = convertedBreak(edit, before)
  const range = lineBreak ?? blocksAround(edit, before)
  if (range === undefined || suggestions(text).all.length === 0) return write()
  const excerpt = excerptOf(before.doc.content, [range]).filter(({ isBorder }) => !isBorder)
  const parts = copySuggestions(text, storedUnits(excerpt, before, text))
  const after = write()
  const mapping = new Mapping(lineBreak ? [] : edit.steps.map((step) => step.getMap()))
  const units: (number | undefined)[] = []
  for (const offset of parts.flatMap(({ offsets }) => offsets)) {
    const { pos, deleted } = mapping.mapResult((excerpt[offset] as EditorRange).from)
    if (!deleted) units[offset] = after.unitAt(text, pos)
  }
  pasteSuggestions(text, parts, units)
  return after
}

const isBreak = (node?: Node | null): boolean => node?.text === '\n' || node?.type.spec.linebreakReplacement === true

/** Returns the range of a line break that an edit converts, as when a paragraph becomes a code block. */
function convertedBreak({ steps: [step, next] }: Edit, { doc }: Binding): EditorRange | undefined {
  if (!(step instanceof ReplaceStep) || next || step.to - step.from !== 1 || step.slice.size !== 1) return undefined
  return [doc.slice(step.from, step.to), step.slice].every(({ content }) => isBreak(content.firstChild))
    ? step
    : undefined
}

/** Returns the range that an edit changes, or undefined if the edit only inserts or stays within one text block. */
function blocksAround(edit: Edit, { doc }: Binding): EditorRange | undefined {
  const [start, end] = [doc.content.findDiffStart(edit.doc.content), doc.content.findDiffEnd(edit.doc.content)]
  if (start === null || end === null || end.a <= start) return undefined
  const [$from, $to] = [doc.resolve(start), doc.resolve(end.a)]
  if ($from.sameParent($to) && $from.parent.inlineContent) return undefined
  return { from: start, to: $to.parent.inlineContent ? $to.end() : end.a }
}

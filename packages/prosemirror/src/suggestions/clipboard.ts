/**
 * Copy and paste with suggestions. The editor shows both the old and the new text, which is meaningless elsewhere, so
 * the clipboard gets only one version. Pasting into the same editor restores the suggestions.
 */
import type { RichText } from '@joinery/core'
import { type CopiedPart, copySuggestions, offsetsOf, pasteSuggestions } from '@joinery/core/internal'
import { diff } from '@joinery/core/internal/diff'
import { suggestions } from '@joinery/core/suggestions'
import type { Slice } from 'prosemirror-model'
import type { EditorState } from 'prosemirror-state'
import type { Transform } from 'prosemirror-transform'
import type { EditorView } from 'prosemirror-view'
import type { Binding } from '../binding.ts'
import { afterNextEdit, attached } from '../editor/attachment.ts'
import { type EditorRange, type ExcerptUnit, excerptOf, storedUnits, stringOf } from './excerpt.ts'

interface Copy {
  readonly shown: Slice
  readonly settled: Slice
  readonly string: string
  readonly parts: readonly CopiedPart[]
}

/** Each editor's last copied content, if it contained suggestions. */
const copies = new WeakMap<EditorView, Copy>()

export function copyWithout(kind: 'insertion' | 'deletion', shown: Slice, view: EditorView): Slice {
  const [{ state }, editor] = [view, attached.get(view)]
  copies.delete(view)
  if (!editor?.isReady || suggestions(editor.text).all.length === 0) return shown
  if (!shown.eq(state.selection.content())) return shown
  const ranges = state.selection.ranges.map(({ $from, $to }) => ({ from: $from.pos, to: $to.pos }))
  const excerpt = excerptOf(state.doc.content, ranges)
  const parts = copySuggestions(editor.text, storedUnits(excerpt, editor.binding, editor.text))
  if (parts.length === 0) return shown
  const offsets = offsetsOf(parts, kind)
  const omitted = excerpt.filter((_, i) => offsets.has(i))
  const settled = omitted.length === 0 || omitted.length === excerpt.length ? shown : selectionWithout(state, omitted)
  copies.set(view, { shown, settled, string: stringOf(excerpt), parts })
  return settled
}

function selectionWithout({ tr }: EditorState, units: readonly ExcerptUnit[]): Slice {
  const ranges: EditorRange[] = []
  // Delete a block boundary only if it is between siblings, since other blocks cannot be joined.
  for (const { from, to } of units.filter((unit) => !unit.isBorder || unit.to - unit.from === 2))
    ranges.push({ from: ranges.at(-1)?.to === from ? (ranges.pop() as EditorRange).from : from, to })
  for (const { from, to } of ranges.reverse()) tr.delete(from, to)
  return tr.selection.content()
}

/**
 * Returns the copied slice's plain text, because TipTap would otherwise copy the text of the selection. Returns '' if
 * the slice is the same as the selection.
 */
export function plainText({ content }: Slice, view: EditorView): string {
  const copy = copies.get(view)
  if (copy?.settled === copy?.shown) return ''
  return content.textBetween(0, content.size, '\n\n', (node) => {
    const { leafText, toText } = node.type.spec
    return leafText?.(node) ?? toText?.({ node }) ?? ''
  })
}

const stringIn = ({ content }: Slice): string => stringOf(excerptOf(content, [{ from: 0, to: content.size }]))

export function pasteWithSuggestions(pasted: Slice, view: EditorView): Slice {
  const copy = copies.get(view)
  if (copy === undefined || stringIn(pasted) !== stringIn(copy.settled)) return pasted
  afterNextEdit.set(view, (...written) => suggestAgain(copy, ...written))
  queueMicrotask(() => afterNextEdit.delete(view))
  return copy.settled === copy.shown ? pasted : copy.shown
}

function suggestAgain(copy: Copy, transforms: readonly Transform[], binding: Binding, text: RichText): void {
  const excerpt = excerptOf(binding.doc.content, pastedRanges(transforms))
  const stored = storedUnits(excerpt, binding, text)
  const units = offsetsIn(stringOf(excerpt), copy.string).map((offset) => stored[offset])
  pasteSuggestions(text, copy.parts, units)
}

/** Maps each copied character to its offset in the pasted text, which plugins may alter; -1 if it is missing. */
function offsetsIn(pasted: string, copied: string): number[] {
  const start = pasted.indexOf(copied)
  const offsets: number[] = []
  let next = Math.max(0, start)
  for (const { from, to, nextFrom, nextTo } of start < 0 ? diff(copied, pasted) : []) {
    while (offsets.length < from) offsets.push(next++)
    // If a replacement has the same length, as a typographic quote does, map its offsets one-to-one.
    while (offsets.length < to) offsets.push(to - from === nextTo - nextFrom ? next++ : -1)
    next = nextTo
  }
  while (offsets.length < copied.length) offsets.push(next++)
  return offsets
}

/** Returns the ranges inserted by the first transform, mapped to the final document. */
function pastedRanges(transforms: readonly Transform[]): EditorRange[] {
  let ranges: EditorRange[] = []
  for (const [i, { mapping }] of transforms.entries()) {
    for (const map of mapping.maps) {
      ranges = ranges.map(({ from, to }) => ({ from: map.map(from), to: map.map(to, -1) }))
      if (i === 0) map.forEach((_start, _end, from, to) => void ranges.push({ from, to }))
    }
  }
  return ranges.filter(({ from, to }) => from < to)
}

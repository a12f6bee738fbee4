/**
 * An editor displays text without its suggested formatting, so edits do not reflect that formatting. These functions
 * combine an edit with the same user's earlier suggestions.
 */
import { isSameJson } from '../../codec/difference.ts'
import type { PlacedBlock } from '../blocks.ts'
import { isSameHead, type NodeHead, type Wrapper } from '../blocks.ts'
import { membersOf } from '../merge/attributes.ts'
import { MARKS } from '../names.ts'
import type { RichText } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { joinRanges, without } from '../suggested.ts'
import { acceptedValue } from './accepted.ts'
import type { Change, MarkChange, NamedBlock } from './change.ts'
import { isItem, isSamePath } from './containers.ts'
import { ANY_SCHEMA } from './editor-schema.ts'
import { hasSameTypes, isIndentation } from './follow-up-paths.ts'
import { isMove, type OwnFormatting } from './own-formatting.ts'
import { cut, isWithin, withBorder } from './ranges.ts'
import type { ReplaceOptions, SuggestedEdits } from './types.ts'

const rangeOf = ({ from, to }: MarkChange): Range => ({ start: from, end: to })

/** The objects that write one user's suggestions. All their positions are indices in the stored text. */
export interface Writers {
  readonly text: RichText
  readonly by: SuggestedEdits
  readonly own: OwnFormatting
  /** Returns the suggestion id shared by everything that this edit suggests. */
  readonly editId: () => string
}

export function suggestMark({ text, by, own }: Writers, change: MarkChange): void {
  const { from, to, name, was, value } = change
  if (text.isOverlapping(name)) {
    text.mark(from, to, name, value)
    return
  }
  const all = rangeOf(change)
  const merged = own
    .parts(({ mark }) => mark === name, all)
    .flatMap((part) =>
      cut(part.ranges, all).map((range) => ({ ...range, value: acceptedValue(part.value.value, was, value) })),
    )
    .filter((each) => !isSameJson(each.value, value))
  for (const { start, end } of without(all, joinRanges(merged))) by.mark(start, end, name, value)
  for (const each of merged) by.mark(each.start, each.end, name, each.value)
}

export function suggestHead({ by, own }: Writers, block: PlacedBlock, wanted: NodeHead, options: ReplaceOptions): void {
  const earlier = suggestedHead(own, block)
  const type = earlier && wanted.type === block.type ? earlier.type : wanted.type
  by.setBlocks(block.from, block.from, earlier ? mergedHead(type, [block, earlier, wanted], options) : wanted)
}

/**
 * A list item cannot start with certain block types, such as a heading. If both such a type and a list item are
 * suggested for one block, withdraws the earlier suggestion.
 */
export function keepOnlyLater(
  writers: Writers,
  block: PlacedBlock,
  later: 'type' | 'move',
  options: ReplaceOptions,
): void {
  const { text, by, own } = writers
  const item = (own.at(block, isMove)?.value.inside ?? block.inside).at(-1)
  const { type } = suggestedHead(own, block) ?? block
  if (!item || !isItem(item) || options.schema?.canBegin(item.type, type) !== false) return
  if (type === block.type || continuesItem(text, block)) return
  if (later === 'type') own.takeBack(withBorder(block), isMove)
  else by.setBlocks(block.from, block.from, headWithoutType(own, block, options))
}

function continuesItem(text: RichText, { from, inside }: PlacedBlock): boolean {
  const [item, at] = [inside.at(-1), text.blockAt(from)]
  return isItem(item) && at > 0 && text.slice(at - 1, at)[0]?.inside[inside.length - 1]?.ref === item?.ref
}

/** Returns a block's current type with the suggested attributes that still apply, such as alignment. */
const headWithoutType = (own: OwnFormatting, block: PlacedBlock, options: ReplaceOptions): NodeHead =>
  mergedHead(block.type, [block, suggestedHead(own, block) ?? block, block], options)

export const suggestedHead = (own: OwnFormatting, block: PlacedBlock): NodeHead | undefined =>
  own.at(block, (value) => value.block !== undefined)?.value.block

/** Takes type-specific attributes (heading level) from the new type, and keeps common attributes (alignment). */
function mergedHead(
  type: string,
  [shown, earlier, wanted]: readonly [NodeHead, NodeHead, NodeHead],
  { schema: { hasAttribute } = ANY_SCHEMA }: ReplaceOptions,
): NodeHead {
  const merged = membersOf(acceptedValue(earlier.attrs ?? {}, shown.attrs ?? {}, wanted.attrs ?? {}))
  const isNewType = wanted.type !== shown.type
  const isKept = (name: string): boolean =>
    name === MARKS || (hasAttribute(type, name) && (!isNewType || hasAttribute(shown.type, name)))
  const brought = Object.entries(wanted.attrs ?? {}).filter(([name]) => isNewType && !isKept(name))
  return { type, attrs: Object.fromEntries([...Object.entries(merged).filter(([name]) => isKept(name)), ...brought]) }
}

/**
 * Withdraws a suggestion if an edit repeats it, as when the user toggles bold, a heading or a list twice. For any other
 * edit, writes nothing and returns false.
 */
export function withdrawRepeated(
  writers: Writers,
  { isText, marks, pairs }: Change,
  wanted: readonly NamedBlock[],
  options: ReplaceOptions,
): boolean {
  if (isText) return false
  const { by, own } = writers
  const edited = pairs.map(({ block, index }) => ({ block, shall: wanted[index] as NamedBlock }))
  const retyped = edited.filter(({ block, shall }) => !isSameHead(block, shall))
  const moved = edited.filter(({ block, shall }) => !isSamePath(block.inside, shall.inside))
  const isRepeated =
    marks.every((mark) => repeatsMark(own, mark)) &&
    retyped.every(({ block, shall }) => repeatsType(own, block, shall, options)) &&
    moved.every(({ block, shall }) => repeatsMove(own, block, shall.inside, options))
  if (!isRepeated) return false
  for (const change of marks) own.takeBack(rangeOf(change), ({ mark }) => mark === change.name)
  for (const { block } of moved) own.takeBack(withBorder(block), isMove)
  for (const { block } of retyped) {
    by.setBlocks(block.from, block.from, headWithoutType(own, block, options))
    keepOnlyLater(writers, block, 'type', options)
  }
  for (const { block } of moved) keepOnlyLater(writers, block, 'move', options)
  return true
}

/** Whether a change toggles an already suggested mark again. Marks with attributes, like links, never toggle. */
function repeatsMark(own: OwnFormatting, change: MarkChange): boolean {
  if ((change.value ?? change.was) !== true) return false
  const same = own.parts(({ mark, value }) => mark === change.name && value === change.value, rangeOf(change))
  return isWithin(rangeOf(change), joinRanges(same.flatMap(({ ranges }) => ranges)))
}

function repeatsType(own: OwnFormatting, block: PlacedBlock, wanted: NodeHead, options: ReplaceOptions): boolean {
  const earlier = suggestedHead(own, block)
  if (!earlier || wanted.type === block.type) return false
  return isSameHead(earlier, mergedHead(wanted.type, [block, earlier, wanted], options))
}

function repeatsMove(
  own: OwnFormatting,
  block: PlacedBlock,
  wanted: readonly Wrapper[],
  { caret }: ReplaceOptions,
): boolean {
  // Backspace at the start of a block lifts it out of its container. That is not a toggle.
  if (caret === block.from && wanted.length < block.inside.length) return false
  const earlier = own.at(block, isMove)?.value.inside
  return earlier !== undefined && hasSameTypes(earlier, wanted) && !isIndentation(block.inside, wanted)
}

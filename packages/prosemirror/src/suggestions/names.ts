/** User-facing descriptions of suggestions. */
import type { NodeHead } from '@joinery/core'
import type { SuggestedPart } from '@joinery/core/suggestions'

/** Returns a block's display name, such as “heading 2”. */
function blockName({ type, attrs }: NodeHead): string {
  const level = attrs?.level
  const words = type.replaceAll(/_|(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase()
  return words + (level === undefined ? '' : ` ${level}`)
}

/** Describes containers, as in “bullet list in blockquote”. List items are mentioned only if checked. */
function containerNames(inside: readonly NodeHead[]): string {
  const { checked, rowspan = 1, colspan = 1 } = inside.at(-1)?.attrs ?? {}
  if (checked === true) return 'completed task'
  if (rowspan !== 1 || colspan !== 1) return `merged cell, ${rowspan} high and ${colspan} wide`
  const names = inside.filter(({ type }) => !/item/i.test(type)).map(blockName)
  return names.length === 0 ? 'no list or quote' : names.reverse().join(' in ')
}

type ShownPart = Omit<SuggestedPart, 'from' | 'to'>

/** Describes suggested formatting, such as “heading 2”, “bullet list” or “not strong”. */
export function formattingName({ block, inside, mark, value }: ShownPart): string {
  if (block !== undefined) return blockName(block)
  if (inside !== undefined) return containerNames(inside)
  return value === null ? `not ${mark}` : `${mark}`
}

export function describe(name: string, part: ShownPart): string {
  if (part.kind === 'insertion') return `${name} suggests inserting this`
  if (part.kind === 'deletion') return `${name} suggests deleting this`
  return `${name} suggests: ${formattingName(part)}`
}

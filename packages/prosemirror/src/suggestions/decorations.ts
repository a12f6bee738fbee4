/** Renders suggestions as decorations, so that they work with any schema. */

import type { SuggestedPart, Suggestion } from '@joinery/core/suggestions'
import type { Mark, Node, Schema } from 'prosemirror-model'
import { Decoration, type DecorationAttrs } from 'prosemirror-view'
import { widgetSide } from '../editor/widgets.ts'
import { markTypeFor } from '../names/equivalents.ts'
import { isTable } from '../render/tables.ts'
import { describe, formattingName } from './names.ts'

/** How suggestions are displayed: highlighted, or as if all of them had been accepted or rejected. */
export type SuggestionView = 'marked' | 'accepted' | 'rejected'

/** Converts a text offset to an editor position. */
export type PositionOf = (unit: number) => number | undefined

/** Display options for suggestions. */
export interface SuggestionLook {
  readonly show: SuggestionView
  readonly nameOf: (by: string) => string
}

/** Returns all decorations for a suggestion. Each has the suggestion's id in its spec. */
export function decorationsOf(
  doc: Node,
  { id, by, parts }: Suggestion,
  positionOf: PositionOf,
  { show, nameOf }: SuggestionLook,
): Decoration[] {
  return parts.flatMap((part) => {
    if (show !== 'marked') return hide(id, part, positionOf, show)
    return mark(doc, id, part, positionOf, { class: `suggested-${part.kind}`, title: describe(nameOf(by), part) })
  })
}

/** Hides text that accepting or rejecting the suggestion would remove. */
function hide(id: string, part: SuggestedPart, positionOf: PositionOf, show: SuggestionView): Decoration[] {
  const isGone = part.kind === (show === 'accepted' ? 'deletion' : 'insertion')
  return isGone ? inline(id, part, positionOf, { style: 'display: none' }) : []
}

interface Attributes {
  readonly class: string
  readonly title: string
}

function mark(
  doc: Node,
  id: string,
  part: SuggestedPart,
  positionOf: PositionOf,
  attributes: Attributes,
): Decoration[] {
  if (part.block ?? part.inside) return blockDecorations(doc, id, part, positionOf, attributes)
  const text = inline(id, part, positionOf, { ...elementFor(doc.type.schema, part), ...attributes })
  return part.kind === 'formatting' ? text : [...text, ...borders(doc, id, part, positionOf, attributes)]
}

/** Returns inline decorations for one part of a suggestion, which may span several blocks. */
function inline(id: string, part: SuggestedPart, positionOf: PositionOf, attributes: DecorationAttrs): Decoration[] {
  let unit = part.from
  return part.text.split('\n').flatMap((line) => {
    const [from, to] = [positionOf(unit), positionOf(unit + line.length)]
    unit += line.length + 1
    return from !== undefined && to !== undefined && from < to
      ? [Decoration.inline(from, to, attributes, { suggestion: id })]
      : []
  })
}

function borders(
  doc: Node,
  id: string,
  { from, text }: SuggestedPart,
  positionOf: PositionOf,
  attributes: Attributes,
): Decoration[] {
  return [...text.matchAll(/\n/g)].flatMap(({ index }) => {
    const cell = cellBeginningAt(doc, positionOf(from + index + 1))
    if (cell) return [Decoration.node(...cell, { ...attributes }, { suggestion: id })]
    const at = positionOf(from + index)
    if (at === undefined) return []
    const side = widgetSide(doc, at)
    const spec = { side, key: `${id} ${attributes.class} ${side}`, suggestion: id }
    return [Decoration.widget(at, () => border(attributes), spec)]
  })
}

function cellBeginningAt(doc: Node, position = 0): [from: number, to: number] | undefined {
  const $at = doc.resolve(position)
  return $at.depth > 3 && isTable($at.node(-3).type) && $at.index(-1) === 0
    ? [$at.before(-1), $at.after(-1)]
    : undefined
}

/** Creates the ¶ marker for a suggested block boundary. */
function border(attributes: Attributes): HTMLElement {
  const element = document.createElement('span')
  element.className = `${attributes.class} suggested-border`
  element.title = attributes.title
  element.textContent = '¶'
  return element
}

/** Returns node decorations for a suggested block change. `part.text` may start with the preceding line feed. */
function blockDecorations(
  doc: Node,
  id: string,
  part: SuggestedPart,
  positionOf: PositionOf,
  attributes: Attributes,
): Decoration[] {
  const shown = { ...attributes, 'data-type': formattingName(part) }
  const first = part.text.startsWith('\n') ? 1 : 0
  let unit = part.from + first
  return part.text
    .slice(first)
    .split('\n')
    .flatMap((line) => {
      const position = positionOf(unit)
      unit += line.length + 1
      const found = position === undefined ? undefined : doc.resolve(position)
      return found?.depth ? [Decoration.node(found.before(), found.after(), shown, { suggestion: id })] : []
    })
}

/** Returns the HTML element for a suggested part, so that suggested formatting is previewed. */
function elementFor(schema: Schema, { kind, mark = '', value = null }: SuggestedPart): { readonly nodeName?: string } {
  if (kind === 'insertion') return { nodeName: 'ins' }
  if (kind === 'deletion') return { nodeName: 'del' }
  const type = markTypeFor(schema, mark)
  if (type === undefined || value === null) return {}
  try {
    const made: Mark = type.create(typeof value === 'object' && !Array.isArray(value) ? value : null)
    const shown: unknown = type.spec.toDOM?.(made, true)
    const [name] = Array.isArray(shown) ? (shown as readonly unknown[]) : []
    // Do not preview links, which would be clickable.
    return typeof name === 'string' && name !== 'a' ? { nodeName: name } : {}
  } catch {
    // Show the suggestion without a preview, because the schema rejects its attributes.
    return {}
  }
}

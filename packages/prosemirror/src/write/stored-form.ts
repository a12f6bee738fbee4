/** Converts editor nodes and marks to their stored form. */
import type { Attributes, JsonValue, NodeHead, RichNode, RichText, Run } from '@joinery/core'
import { EMPTY_CONTAINER, headOfNode } from '@joinery/core/internal'
import type { Mark, Node } from 'prosemirror-model'
import { EMBED } from '../layout/units.ts'

/**
 * Converts `NaN` and `undefined` as JSON does. HTML parsers produce them for missing attributes, such as the column
 * widths of a merged cell. Other non-JSON values are kept, and are rejected when written.
 */
export function storedValue(value: unknown): JsonValue {
  if (value === undefined || Number.isNaN(value)) return null
  if (Array.isArray(value)) return Array.from(value, storedValue)
  if (!isPlainObject(value)) return value as JsonValue
  const members = Object.entries(value).filter(([, member]) => member !== undefined)
  return Object.fromEntries(members.map(([name, member]) => [name, storedValue(member)]))
}

const isPlainObject = (value: unknown): value is object =>
  value instanceof Object && Object.getPrototypeOf(value) === Object.prototype

/** The attributes that differ from their defaults. `NaN` counts as the default. */
export function attributesOf({ attrs, type }: Node | Mark): Attributes {
  const set = Object.entries(attrs).filter(([name, value]) => {
    const usual = type.spec.attrs?.[name]?.default
    const isMissing = value === undefined || (Number.isNaN(value) && usual !== undefined)
    return !isMissing && JSON.stringify(value) !== JSON.stringify(usual)
  })
  return Object.fromEntries(set.map(([name, value]) => [name, storedValue(value)]))
}

function typeAndAttributes(item: Node | Mark): NodeHead {
  const attrs = attributesOf(item)
  return { type: item.type.name, ...(Object.keys(attrs).length > 0 && { attrs }) }
}

function jsonOf(node: Node): RichNode {
  const { text, marks } = node
  return { ...embedOf(node), ...(text && { text }), ...(marks.length > 0 && { marks: marks.map(typeAndAttributes) }) }
}

const embedOf = (node: Node): NodeHead => ({
  ...typeAndAttributes(node),
  ...(node.childCount > 0 && { content: node.children.map(jsonOf) }),
})

/** The type, attributes and marks of a block or container. */
export function headOf(node: Node): NodeHead {
  if (node.type === node.type.schema.topNodeType) return { type: 'paragraph' }
  const isEmptyContainer = node.childCount === 0 && !node.isLeaf && !node.inlineContent
  const type = isEmptyContainer ? EMPTY_CONTAINER + node.type.name : node.type.name
  return headOfNode({ type, attrs: attributesOf(node), marks: node.marks.map(typeAndAttributes) })
}

export function runOf(node: Node, text: Pick<RichText, 'isOverlapping'>): Run {
  const entries = node.marks.map((mark): [string, JsonValue] => {
    const { type, attrs } = typeAndAttributes(mark)
    const overlaps = text.isOverlapping(type) || node.marks.some((other) => other !== mark && other.type === mark.type)
    return [overlaps ? `${type}/${mark.attrs.id ?? JSON.stringify(mark.attrs)}` : type, attrs ?? true]
  })
  const marks = Object.fromEntries(entries)
  return node.text === undefined ? { text: EMBED, marks, embed: embedOf(node) } : { text: node.text, marks }
}

/** Converts nodes and marks to and from those of Milkdown's `commonmark` and `gfm` presets. */
import type { RichNode } from '@joinery/core'
import { MILKDOWN } from '../names/tables.ts'
import { inverted, renamed } from './names.ts'
import { mapTree, node, stringOf } from './nodes.ts'

export const fromMilkdown = (nodes: readonly RichNode[]): RichNode[] =>
  renamed(mapTree(nodes, basicNode), inverted(MILKDOWN))

export const toMilkdown = (nodes: readonly RichNode[]): RichNode[] => renamed(mapTree(nodes, milkdownNode), MILKDOWN)

function basicNode(each: RichNode): RichNode {
  const { type, attrs = {}, content = [] } = each
  if (type === 'list_item' && typeof attrs.checked === 'boolean') return { ...each, type: 'task_item' }
  if (type === 'hardbreak' && attrs.isInline === true) return { ...each, type: 'text', text: ' ' }
  if (type === 'footnote_reference' && attrs.label) return { ...each, attrs: { label: `[${stringOf(attrs.label)}]` } }
  // Keep the HTML source in `label` instead of a text node. In some schemas `html` is a block, and a text node in its
  // place would cause the sibling blocks to be treated as inline content.
  if (type === 'html' && attrs.value) return { ...each, attrs: { label: attrs.value } }
  const [first, ...rest] = content
  if (type !== 'footnote_definition' || first?.type !== 'paragraph' || !attrs.label) return each
  const label = { type: 'text', text: `[${stringOf(attrs.label)}] ` }
  return node(type, {}, [node('paragraph', {}, [label, ...(first.content ?? [])]), ...rest])
}

function milkdownNode(each: RichNode): RichNode {
  const { type, attrs = {}, content = [] } = each
  if (type === 'task_item') return node('list_item', { checked: attrs.checked === true }, content)
  if (type === 'ordered_list') return node(type, attrs, content.map(numbered))
  return type === 'table' ? node(type, attrs, content.map(tableRow)) : each
}

const numbered = (item: RichNode): RichNode => ({ ...item, attrs: { ...item.attrs, listType: 'ordered' } })

/** Milkdown requires header cells in the first row and allows them nowhere else. */
function tableRow({ content = [] }: RichNode, index: number): RichNode {
  const cells = content.map((cell) => ({ ...cell, type: index === 0 ? 'table_header' : 'table_cell' }))
  return node(index === 0 ? 'table_header_row' : 'table_row', {}, cells)
}

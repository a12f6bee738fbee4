/** Nodes as editors have them. Attributes and content are left out where there are none. */
import type { Attributes, RichMark, RichNode } from '@joinery/core'

const HOLD_BLOCKS: ReadonlySet<string> = new Set(['blockquote', 'list_item', 'task_item', 'table_header', 'table_cell'])

/** Whether text in a node of this type stands in a paragraph of its own. */
export const holdsBlocks = (type: string): boolean => HOLD_BLOCKS.has(type)

export function node(type: string, attrs: Attributes, content: readonly RichNode[] = []): RichNode {
  return { type, ...(Object.keys(attrs).length > 0 && { attrs }), ...(content.length > 0 && { content }) }
}

/** An attribute as an integer within bounds. */
export function whole(value: unknown, otherwise: number, min: number, max: number): number {
  return Number.isInteger(value) ? Math.min(max, Math.max(min, value as number)) : otherwise
}

/** A container. Editors want a paragraph first in an item, and something in each container. */
export function container(type: string, attrs: Attributes, content: readonly RichNode[]): RichNode {
  const wantsText = type.endsWith('_item') ? content[0]?.type !== 'paragraph' : content.length === 0
  return node(type, attrs, holdsBlocks(type) && wantsText ? [{ type: 'paragraph' }, ...content] : content)
}

/** Adds to the content of a block. Text with the same marks as that before it continues it. */
export function addTo(nodes: RichNode[], added: RichNode, marks: readonly RichMark[]): void {
  const last = nodes.at(-1)
  const sorted = [...marks].sort((a, b) => (a.type < b.type ? -1 : 1))
  const isSame = JSON.stringify(last?.marks ?? []) === JSON.stringify(sorted)
  if (added.type === 'text' && last?.type === 'text' && isSame) {
    nodes[nodes.length - 1] = { ...last, text: `${last.text}${added.text}` }
  } else nodes.push({ ...added, ...(sorted.length > 0 && { marks: sorted }) })
}

export const stringOf = (value: unknown): string => (typeof value === 'string' ? value : '')

/** Converts every node of a tree, children first. */
export const mapTree = (nodes: readonly RichNode[], convert: (node: RichNode) => RichNode): RichNode[] =>
  nodes.map((each) => convert(each.content ? { ...each, content: mapTree(each.content, convert) } : each))

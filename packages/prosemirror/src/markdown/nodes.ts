/** Helpers for building editor nodes as JSON. Empty attributes and content are omitted. */
import type { Attributes, RichMark, RichNode } from '@joinery/core'
import { spend } from '@joinery/core/internal'

const HOLD_BLOCKS: ReadonlySet<string> = new Set(['blockquote', 'list_item', 'task_item', 'table_header', 'table_cell'])

/** Returns whether text inside this node type must be wrapped in a paragraph. */
export const holdsBlocks = (type: string): boolean => HOLD_BLOCKS.has(type)

export function node(type: string, attrs: Attributes, content: readonly RichNode[] = []): RichNode {
  return { type, ...(Object.keys(attrs).length > 0 && { attrs }), ...(content.length > 0 && { content }) }
}

/** Clamps an integer attribute to a range. Returns `otherwise` if the value is not an integer. */
export function whole(value: unknown, otherwise: number, min: number, max: number): number {
  return Number.isInteger(value) ? Math.min(max, Math.max(min, value as number)) : otherwise
}

/** Creates a container. Editors need a leading paragraph in list items and empty containers, so adds one if missing. */
export function container(type: string, attrs: Attributes, content: readonly RichNode[]): RichNode {
  const wantsText = type.endsWith('_item') ? content[0]?.type !== 'paragraph' : content.length === 0
  return node(type, attrs, holdsBlocks(type) && wantsText ? [{ type: 'paragraph' }, ...content] : content)
}

/** Appends an inline node, merging adjacent text that has the same marks. */
export function addTo(nodes: RichNode[], added: RichNode, marks: readonly RichMark[]): void {
  const last = nodes.at(-1)
  const sorted = [...marks].sort((a, b) => (a.type < b.type ? -1 : 1))
  const text = JSON.stringify(sorted)
  // Every node repeats its marks, and a link's address can be long.
  spend(1 / 8, text.length)
  const isSame = JSON.stringify(last?.marks ?? []) === text
  if (added.type === 'text' && last?.type === 'text' && isSame) {
    nodes[nodes.length - 1] = { ...last, text: `${last.text}${added.text}` }
  } else nodes.push({ ...added, ...(sorted.length > 0 && { marks: sorted }) })
}

export const stringOf = (value: unknown): string => (typeof value === 'string' ? value : '')

/** Converts every node of a tree, children first. */
export const mapTree = (nodes: readonly RichNode[], convert: (node: RichNode) => RichNode): RichNode[] =>
  nodes.map((each) => convert(each.content ? { ...each, content: mapTree(each.content, convert) } : each))

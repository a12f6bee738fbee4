/** Brings ProseMirror JSON into the form that `richText()` returns, and infers the options that it needs. */
import type { RichMark, RichNode } from '@joinery/core'
import { canonicalJson } from '@joinery/core/internal'
import type { Location, RichValue } from '../value.ts'

/** Without the editor's schema, only their parent or a text beside them shows that other nodes are inline. */
const TEXT_BLOCK = /^(paragraph|heading|tableParagraph|\w+ListItem)$/
const ALWAYS_INLINE = /^(hard_?break|mention|emoji)$/i

export function richOf(nodes: readonly RichNode[], overlapping: Iterable<string> = []): RichValue {
  const content = nodes.length > 0 ? normalize(nodes) : [{ type: 'paragraph' }]
  const inline = [...new Set(content.flatMap(inlineTypes))]
  return { kind: 'richText', json: { type: 'doc', content }, nodeIds: [], inline, overlapping: [...overlapping] }
}

export function textNode(text: string, marks: readonly RichMark[], location: Location): RichNode {
  if (text.includes('\u2028')) location.lose('U+2028 becomes a line feed')
  return { type: 'text', text: text.replaceAll('\u2028', '\n'), marks }
}

function inlineTypes({ type: parent, content = [] }: RichNode): string[] {
  const types = content.map(({ type }) => type)
  const isTextBlock = TEXT_BLOCK.test(parent) || types.some((type) => type === 'text' || ALWAYS_INLINE.test(type))
  return isTextBlock ? types.filter((type) => type !== 'text') : content.flatMap(inlineTypes)
}

/** Omits empty members, sorts marks, and joins adjacent texts with equal marks. */
export function normalize(nodes: readonly RichNode[]): RichNode[] {
  const joined: RichNode[] = []
  for (const node of nodes.map(normalizeNode)) {
    const last = joined.at(-1)
    if (last?.text && node.text && canonicalJson(last.marks ?? []) === canonicalJson(node.marks ?? [])) {
      joined[joined.length - 1] = { ...last, text: last.text + node.text }
    } else if (node.text !== '') joined.push(node)
  }
  return joined
}

function normalizeNode({ type, text, attrs = {}, marks = [], content = [] }: RichNode): RichNode {
  const children = normalize(content)
  return {
    type,
    ...(Object.keys(attrs).length > 0 && { attrs }),
    ...(text !== undefined && { text }),
    ...(marks.length > 0 && { marks: marks.map(normalizeNode).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)) }),
    ...(children.length > 0 && { content: children }),
  }
}

const keyOf = (mark: RichMark): string => `${mark.type} ${canonicalJson(mark)}`

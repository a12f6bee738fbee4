/** Formats rich text as lines of plain text, with Markdown's notation for headings, lists, quotes and tables. */
import type { RichNode } from '@joinery/core'

export function linesOf(node: RichNode): string[] {
  const { type, attrs, content = [] } = node
  if (/^table_?row$/i.test(type)) return [`| ${content.map((cell) => linesOf(cell).join(' ')).join(' | ')} |`]
  if (/list$/i.test(type)) return content.flatMap((item, index) => indent(markerOf(type, item, index), linesOf(item)))
  if (type === 'blockquote') return content.flatMap(linesOf).map((line) => `> ${line}`)
  if (type === 'heading') return [`${'######'.slice(0, Number(attrs?.level) || 1)} ${inlineText(content)}`]
  if (type === 'paragraph' || content.some(({ text }) => text !== undefined)) return [inlineText(content)]
  return content.length === 0 ? [`[${type}]`] : content.flatMap(linesOf)
}

function inlineText(nodes: readonly RichNode[]): string {
  return nodes.map(({ type, text }) => text ?? `[${type}]`).join('')
}

function markerOf(listType: string, { attrs }: RichNode, index: number): string {
  if (typeof attrs?.checked === 'boolean') return attrs.checked ? '[x] ' : '[ ] '
  return listType.startsWith('ordered') ? `${index + 1}. ` : '- '
}

function indent(marker: string, lines: readonly string[]): string[] {
  return lines.map((line, index) => (index === 0 ? marker : ' '.repeat(marker.length)) + line)
}

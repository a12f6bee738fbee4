/** Displays rich text. Elements come from fixed tables, and no address in a document is loaded or linked. */
import type { RichNode } from '@joinery/core'
import { createElement, type ReactElement, type ReactNode } from 'react'
import { usePaged } from './use-paged.tsx'

/** Elements by node type, in lower case and without underscores, since editors spell the types differently. */
const BLOCKS = new Map(
  Object.entries({
    paragraph: 'p',
    blockquote: 'blockquote',
    codeblock: 'pre',
    bulletlist: 'ul',
    tasklist: 'ul',
    orderedlist: 'ol',
    listitem: 'li',
    taskitem: 'li',
    tablerow: 'tr',
    tableheaderrow: 'tr',
    tablecell: 'td',
    tableheader: 'th',
  }),
)

const MARKS = new Map(
  Object.entries({
    bold: 'strong',
    strong: 'strong',
    italic: 'em',
    em: 'em',
    emphasis: 'em',
    code: 'code',
    strike: 's',
    strikethrough: 's',
    underline: 'u',
    link: 'u',
  }),
)

const normalized = (type: string): string => type.replaceAll('_', '').toLowerCase()

export function RichText({ document }: { readonly document: RichNode }): ReactElement {
  const [blocks, more] = usePaged(document.content ?? [])
  return (
    <div className="rich">
      {blocks.map(renderNode)}
      {more}
    </div>
  )
}

function renderNode(node: RichNode, key: number): ReactNode {
  if (node.text !== undefined) return renderText(node, key)
  const { attrs = {}, content = [] } = node
  const type = normalized(node.type)
  const children = content.map(renderNode)
  if (type === 'hardbreak') return <br key={key} />
  if (type === 'horizontalrule') return <hr key={key} />
  if (type === 'table') return createElement('table', { key }, <tbody>{children}</tbody>)
  // The console's own headings use the levels 1 to 3.
  if (type === 'heading') return createElement('h4', { key, 'data-level': numberOf(attrs.level) ?? 1 }, children)
  if (!BLOCKS.has(type) && content.length === 0) return <small key={key}>{placeholderOf(node)}</small>
  const properties = {
    key,
    colSpan: numberOf(attrs.colspan),
    rowSpan: numberOf(attrs.rowspan),
    start: numberOf(attrs.start ?? attrs.order),
    'data-checked': typeof attrs.checked === 'boolean' ? attrs.checked : undefined,
  }
  return createElement(BLOCKS.get(type) ?? 'div', properties, children)
}

function renderText({ text, marks = [] }: RichNode, key: number): ReactNode {
  const tags = marks.flatMap(({ type }) => MARKS.get(normalized(type)) ?? [])
  return tags.reduce<ReactNode>((inner, tag) => createElement(tag, { key }, inner), text)
}

/** Stands in for an image, a mention or another node without text. */
function placeholderOf({ type, attrs = {} }: RichNode): string {
  const label = attrs.alt ?? attrs.label ?? attrs.name
  return typeof label === 'string' && label !== '' ? `[${type}: ${label}]` : `[${type}]`
}

function numberOf(value: unknown): number | undefined {
  return typeof value === 'number' ? value : undefined
}

/** Converts Markdown tokens to rich text nodes. Attributes with default values are omitted, as editors do. */
import type { Attributes, RichMark, RichNode } from '@joinery/core'
import type { Token } from 'markdown-it'
import { alignmentInStyle } from './grid.ts'
import { addTo, container, holdsBlocks, node } from './nodes.ts'
import { tokenizer } from './tokenizer.ts'

interface Open {
  readonly type: string
  readonly attrs: Attributes
  readonly content: RichNode[]
}

const BLOCKS: Readonly<Record<string, string>> = {
  paragraph: 'paragraph',
  heading: 'heading',
  blockquote: 'blockquote',
  bullet_list: 'bullet_list',
  ordered_list: 'ordered_list',
  list_item: 'list_item',
  task_list: 'task_list',
  task_item: 'task_item',
  table: 'table',
  tr: 'table_row',
  th: 'table_header',
  td: 'table_cell',
}

export function readBlocks(tokens: readonly Token[]): RichNode[] {
  const top: Open = { type: 'doc', attrs: {}, content: [] }
  const open = [top]
  for (const token of tokens) {
    const into = open.at(-1) as Open
    const type = BLOCKS[token.type.replace(/_(?:open|close)$/, '')]
    if (token.type === 'inline') addInline(into, readInline(token.children ?? []))
    else if (type !== undefined && token.nesting > 0) open.push({ type, attrs: attributes(token), content: [] })
    else if (type !== undefined) {
      open.pop()
      open.at(-1)?.content.push(container(into.type, into.attrs, into.content))
    } else if (token.type === 'hr') into.content.push({ type: 'horizontal_rule' })
    else if (token.type === 'fence' || token.type === 'code_block') into.content.push(code(token))
  }
  return top.content
}

/** Appends inline content. In table cells, wraps it in a paragraph, because the parser does not emit one there. */
function addInline({ type, content }: Open, inline: readonly RichNode[]): void {
  if (!holdsBlocks(type)) content.push(...inline)
  else if (inline.length > 0) content.push({ type: 'paragraph', content: inline })
}

function attributes(token: Token): Attributes {
  const level = Number(token.tag.slice(1))
  if (token.type === 'heading_open' && level > 1) return { level }
  if (token.attrGet('checked') !== null) return { checked: true }
  const align = alignmentInStyle(`${token.attrGet('style') ?? ''}`)
  if (align !== undefined) return { align }
  const order = token.attrGet('start')
  return token.type === 'ordered_list_open' && order !== null ? { order: Number(order) } : {}
}

function code({ content, info }: Token): RichNode {
  const text = content.replace(/\n$/, '')
  const [language = ''] = tokenizer.utils.unescapeAll(info).trim().split(/\s/, 1)
  return node('code_block', language === '' ? {} : { params: language }, text === '' ? [] : [{ type: 'text', text }])
}

const MARKS: Readonly<Record<string, string>> = { strong: 'strong', em: 'em', s: 'strike', link: 'link' }

function readInline(tokens: readonly Token[]): RichNode[] {
  const nodes: RichNode[] = []
  let marks: readonly RichMark[] = []
  const outer: (readonly RichMark[])[] = []
  const add = (added: RichNode, more = marks): void => addTo(nodes, added, more)
  for (const token of tokens) {
    const mark = MARKS[token.type.replace(/_(?:open|close)$/, '')]
    if (mark !== undefined && token.nesting > 0) {
      outer.push(marks)
      marks = [...marks.filter(({ type }) => type !== mark), { type: mark, ...linkAttributes(token) }]
    } else if (mark !== undefined) marks = outer.pop() ?? []
    else if (token.type === 'code_inline') add({ type: 'text', text: token.content }, [...marks, { type: 'code' }])
    else if (token.type === 'hardbreak') add({ type: 'hard_break' })
    else if (token.type === 'softbreak') add({ type: 'text', text: ' ' })
    else if (token.type === 'image') add(image(token))
    else if (token.content !== '') add({ type: 'text', text: token.content })
  }
  return nodes
}

function linkAttributes(token: Token): { attrs?: Attributes } {
  if (token.type !== 'link_open') return {}
  const title = token.attrGet('title')
  return { attrs: { href: token.attrGet('href') ?? '', ...(title && { title }) } }
}

function plainText({ type, content, children }: Token): string {
  if (type === 'softbreak' || type === 'hardbreak') return ' '
  return children ? children.map(plainText).join('') : content
}

function image(token: Token): RichNode {
  const [alt, title] = [plainText(token), token.attrGet('title')]
  return node('image', { src: token.attrGet('src') ?? '', ...(alt && { alt }), ...(title && { title }) })
}

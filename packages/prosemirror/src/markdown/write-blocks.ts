/** Blocks as Markdown. What it does not know shows as its content. */
import type { RichNode } from '@joinery/core'
import { longestRun } from './escape.ts'
import { textOf } from './pieces.ts'
import { inlineMarkdown } from './write-inline.ts'

/** Without images, which can also be blocks. */
const INLINE: ReadonlySet<string> = new Set(['text', 'hard_break', 'mention', 'emoji'])
const LISTS: ReadonlySet<string> = new Set(['bullet_list', 'ordered_list', 'task_list'])
const LEAVES: ReadonlySet<string> = new Set(['horizontal_rule', 'image'])

/** Lists that follow each other need different markers, or they would be one. */
interface Former {
  readonly type: string
  readonly marker: string
}

export function blocksMarkdown(nodes: readonly RichNode[]): string[] {
  if (isText(nodes)) return blocksMarkdown([{ type: 'paragraph', content: nodes }])
  const written: string[] = []
  let former: Former | undefined
  for (const node of nodes.flatMap(withTextApart)) {
    const { text, ...shown } = LISTS.has(node.type) ? list(node, former) : { text: block(node), type: '', marker: '' }
    if (text === '') continue
    written.push(text)
    former = shown
  }
  return written
}

/** Concurrent edits can leave text in a block that cannot hold any. It shows as a paragraph. */
function withTextApart(node: RichNode): RichNode[] {
  const { type, content = [] } = node
  const paragraph = { type: 'paragraph', content }
  if (LEAVES.has(type) && content.length > 0) return [{ ...node, content: [] }, paragraph]
  return (LISTS.has(type) || type === 'table') && isText(content) ? [paragraph] : [node]
}

function block(node: RichNode): string {
  const { type, attrs = {}, content = [] } = node
  switch (type) {
    case 'heading':
      return `${'#'.repeat(whole(attrs.level, 1, 1, 6))} ${inlineMarkdown(content, false)}`.trimEnd()
    case 'code_block':
      return codeBlock(textOf({ type, content }), attrs.params)
    case 'blockquote':
      return quoted(blocksMarkdown(content).join('\n\n'))
    case 'horizontal_rule':
      return '***'
    case 'table':
      return table(content)
    case 'image':
      return inlineMarkdown([node], true)
    default:
      return type === 'paragraph' || isText(content)
        ? inlineMarkdown(content, true)
        : blocksMarkdown(content).join('\n\n')
  }
}

const quoted = (text: string): string =>
  text
    .split('\n')
    .map((line) => (line === '' ? '>' : `> ${line}`))
    .join('\n')

const isText = (content: readonly RichNode[]): boolean => content.some(({ type }) => INLINE.has(type))

function whole(value: unknown, otherwise: number, min: number, max: number): number {
  return Number.isInteger(value) ? Math.min(max, Math.max(min, value as number)) : otherwise
}

function codeBlock(text: string, language: unknown): string {
  const fence = '`'.repeat(Math.max(3, longestRun(text, /`+/g) + 1))
  const info = typeof language === 'string' ? (/^[^\s`\\&]+/.exec(language)?.[0] ?? '') : ''
  return `${fence}${info}\n${text === '' ? '' : `${text}\n`}${fence}`
}

function list({ type, attrs = {}, content = [] }: RichNode, former: Former | undefined): Former & { text: string } {
  const items = content.map((each) => `${box(each)}${item(blocksMarkdown(each.content ?? []))}`.trimEnd())
  const isBullets = type !== 'ordered_list'
  const kind = isBullets ? 'bullets' : type
  const used = former?.type === kind ? former.marker : undefined
  // An item that begins with the marker of its list could be read as a line.
  const isFree = (marker: string): boolean => marker !== used && !items.some((text) => text.startsWith(marker))
  const marker = isBullets ? (['-', '+', '*'].find(isFree) ?? '-') : used === '.' ? ')' : '.'
  const first = whole(attrs.order, 1, 0, 999_999_999 - items.length)
  const lines = items.map((text, i) => {
    const head = isBullets ? marker : `${first + i}${marker}`
    const indent = ' '.repeat(head.length + 1)
    return text === '' ? head : `${head} ${text.replace(/\n(?=[^\n])/g, `\n${indent}`)}`
  })
  return { type: kind, marker, text: lines.join(items.some((text) => text.includes('\n\n')) ? '\n\n' : '\n') }
}

/** Of a task whether it is done. */
function box({ type, attrs }: RichNode): string {
  if (type !== 'task_item') return ''
  return attrs?.checked === true ? '[x] ' : '[ ] '
}

/** A list below a paragraph needs no empty line between them, if it begins as one that can interrupt it. */
function item(blocks: readonly string[]): string {
  const [first = '', ...rest] = blocks
  return rest.reduce((text, next) => `${text}${/^(?:[-+*]|1[.)]) \S/.test(next) ? '\n' : '\n\n'}${next}`, first)
}

/** The first row is the head: Markdown has no table without one. */
function table(rows: readonly RichNode[]): string {
  const cells = rows.map(({ content = [] }) =>
    isText(content) ? [cell({ type: 'table_cell', content })] : content.map(cell),
  )
  const width = Math.max(0, ...cells.map((row) => row.length))
  if (width === 0) return ''
  const lines = cells.map((row) => `| ${Array.from({ length: width }, (_, i) => row[i] ?? '').join(' | ')} |`)
  return [lines[0], `|${' --- |'.repeat(width)}`, ...lines.slice(1)].join('\n')
}

function cell({ content = [] }: RichNode): string {
  return inlineMarkdown(lineOf(content), false).replaceAll('|', '\\|')
}

/** The content of blocks on one line, with a space between them. */
function lineOf(blocks: readonly RichNode[]): readonly RichNode[] {
  if (isText(blocks)) return blocks
  const lines = blocks.flatMap(withTextApart).map((node) => {
    const { type, content = [] } = node
    return type === 'image' ? [node] : type === 'paragraph' ? content : lineOf(content)
  })
  return lines.filter((line) => line.length > 0).flatMap((line, i) => (i === 0 ? line : [SPACE, ...line]))
}

const SPACE: RichNode = { type: 'text', text: ' ' }

/** Serializes blocks to Markdown. Unknown node types are replaced by their content. */
import type { RichNode } from '@joinery/core'
import { longestRun } from './escape.ts'
import { type Grid, gridOf } from './grid.ts'
import { whole } from './nodes.ts'
import { textOf } from './pieces.ts'
import { inlineMarkdown } from './write-inline.ts'

/** Inline node types. Images are not listed, because they can also be blocks. */
const INLINE: ReadonlySet<string> = new Set(['text', 'hard_break', 'mention', 'emoji'])
const LISTS: ReadonlySet<string> = new Set(['bullet_list', 'ordered_list', 'task_list'])
const LEAVES: ReadonlySet<string> = new Set(['horizontal_rule', 'image'])

/** The preceding list. Adjacent lists need different markers, or they would merge. */
interface Former {
  readonly type: string
  readonly marker: string
}

/** Serializes a document to Markdown. Appends each table's grid to `grids`, in document order. */
export function documentMarkdown(nodes: readonly RichNode[], grids: Grid[]): string {
  const blocks = blocksMarkdown(nodes, grids)
  return blocks.length === 0 ? '' : `${blocks.join('\n\n')}\n`
}

function blocksMarkdown(nodes: readonly RichNode[], grids: Grid[]): string[] {
  if (isText(nodes)) return blocksMarkdown([{ type: 'paragraph', content: nodes }], grids)
  const written: string[] = []
  let former: Former | undefined
  for (const node of nodes.flatMap(withTextApart)) {
    const { text, ...shown } = LISTS.has(node.type)
      ? list(node, former, grids)
      : { text: block(node, grids), type: '', marker: '' }
    if (text === '') continue
    written.push(text)
    former = shown
  }
  return written
}

/** Concurrent edits can leave text in a block that cannot hold any. Such text becomes a separate paragraph. */
function withTextApart(node: RichNode): RichNode[] {
  const { type, content = [] } = node
  const paragraph = { type: 'paragraph', content }
  if (LEAVES.has(type) && content.length > 0) return [{ ...node, content: [] }, paragraph]
  return (LISTS.has(type) || type === 'table') && isText(content) ? [paragraph] : [node]
}

function block(node: RichNode, grids: Grid[]): string {
  const { type, attrs = {}, content = [] } = node
  switch (type) {
    case 'heading':
      return `${'#'.repeat(whole(attrs.level, 1, 1, 6))} ${inlineMarkdown(content, false)}`.trimEnd()
    case 'code_block':
      return codeBlock(textOf({ type, content }), attrs.params)
    case 'blockquote':
      return quoted(blocksMarkdown(content, grids).join('\n\n'))
    case 'horizontal_rule':
      return '***'
    case 'table':
      return table(content, grids)
    case 'image':
      return inlineMarkdown([node], true)
    default:
      return type === 'paragraph' || isText(content)
        ? inlineMarkdown(content, true)
        : blocksMarkdown(content, grids).join('\n\n')
  }
}

const quoted = (text: string): string =>
  text
    .split('\n')
    .map((line) => (line === '' ? '>' : `> ${line}`))
    .join('\n')

const isText = (content: readonly RichNode[]): boolean => content.some(({ type }) => INLINE.has(type))

function codeBlock(text: string, language: unknown): string {
  const fence = '`'.repeat(Math.max(3, longestRun(text, /`+/g) + 1))
  const info = typeof language === 'string' ? (/^[^\s`\\&]+/.exec(language)?.[0] ?? '') : ''
  return `${fence}${info}\n${text === '' ? '' : `${text}\n`}${fence}`
}

function list(
  { type, attrs = {}, content = [] }: RichNode,
  former: Former | undefined,
  grids: Grid[],
): Former & { text: string } {
  const items = content.map((each) => item(withBox(each, blocksMarkdown(each.content ?? [], grids))).trimEnd())
  const isBullets = type !== 'ordered_list'
  const kind = isBullets ? 'bullets' : type
  const used = former?.type === kind ? former.marker : undefined
  // An item that starts with its list's marker could be parsed as a horizontal rule.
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

/** Matches the start of any serialized block except a paragraph, where these characters would be escaped. */
const BLOCK_START = /^(?:(?:[-+*>|]|#+|\d{1,9}[.)])(?:[ \n]|$)|\*\*\*(?:\n|$)|`{3,}[^`\n]*\n)/

/** Prepends a task's checkbox to its blocks. Only a paragraph can share a line with the checkbox. */
function withBox({ type, attrs }: RichNode, blocks: readonly string[]): readonly string[] {
  if (type !== 'task_item') return blocks
  const box = attrs?.checked === true ? '[x]' : '[ ]'
  const [first = '', ...rest] = blocks
  return BLOCK_START.test(first) ? [box, ...blocks] : [`${box} ${first}`, ...rest]
}

/** Joins an item's blocks. Omits the blank line before a nested list that is allowed to interrupt a paragraph. */
function item(blocks: readonly string[]): string {
  const [first = '', ...rest] = blocks
  return rest.reduce((text, next) => `${text}${/^(?:[-+*]|1[.)]) \S/.test(next) ? '\n' : '\n\n'}${next}`, first)
}

const DELIMITERS = { none: '---', left: ':---', center: ':---:', right: '---:' }

/** Serializes a table. Markdown requires a header, so the first row is used. That row also sets column alignment. */
function table(rows: readonly RichNode[], grids: Grid[]): string {
  const grid = gridOf(rows.map(({ content = [] }) => (isText(content) ? [{ type: 'table_cell', content }] : content)))
  const [head = []] = grid
  if (head.length === 0) return ''
  grids.push(grid)
  const lines = grid.map((row) => row.map((slot) => cell(slot?.content ?? [])))
  const delimiters = head.map((slot) => DELIMITERS[slot?.align ?? 'none'])
  lines.splice(1, 0, delimiters)
  return lines.map((line) => `| ${line.join(' | ')} |`).join('\n')
}

function cell(content: readonly RichNode[]): string {
  return inlineMarkdown(lineOf(content), false).replaceAll('|', '\\|')
}

/** Flattens blocks into one line of inline content, separated by spaces. */
function lineOf(blocks: readonly RichNode[]): readonly RichNode[] {
  if (isText(blocks)) return blocks
  const lines = blocks.flatMap(withTextApart).map((node) => {
    const { type, content = [] } = node
    return type === 'image' ? [node] : type === 'paragraph' ? content : lineOf(content)
  })
  return lines.filter((line) => line.length > 0).flatMap((line, i) => (i === 0 ? line : [SPACE, ...line]))
}

const SPACE: RichNode = { type: 'text', text: ' ' }

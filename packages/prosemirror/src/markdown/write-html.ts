/** Renders blocks to HTML by way of Markdown, then restores table features that Markdown cannot express. */
import type { RichNode } from '@joinery/core'
import type { Token } from 'markdown-it'
import type { Cell, Grid } from './grid.ts'
import { exportTokenizer, tokenize } from './tokenizer.ts'
import { documentMarkdown } from './write-blocks.ts'

export function documentHtml(nodes: readonly RichNode[]): string {
  const grids: Grid[] = []
  const tokens = tokenize(documentMarkdown(nodes, grids), exportTokenizer)
  const dropped = new Set(tablesIn(tokens).flatMap((table, i) => restoreCells(table, grids[i] as Grid)))
  const kept = tokens.filter((token) => !dropped.has(token))
  const html = exportTokenizer.renderer.render(kept, exportTokenizer.options, {})
  // Strip each code block's final newline, which editors read as an extra line. Keep it if the last line is blank,
  // because browsers would otherwise not show that line.
  return html.replace(/([^\n])\n(?=<\/code><\/pre>)/g, '$1')
}

function tablesIn(tokens: readonly Token[]): Token[][] {
  const ends = indexesOf(tokens, /^table_close$/)
  return indexesOf(tokens, /^table_open$/).map((start, i) => tokens.slice(start, ends[i]))
}

const indexesOf = (tokens: readonly Token[], pattern: RegExp): number[] =>
  tokens.flatMap(({ type }, i) => (pattern.test(type) ? [i] : []))

/** Copies cell attributes from `grid` to a table's tokens. Returns the tokens to omit from the HTML. */
function restoreCells(table: readonly Token[], grid: Grid): Token[] {
  const slots = grid.flat()
  // A cell cannot span from `thead` into `tbody`.
  const hasTallHead = grid[0]?.some((cell) => cell !== undefined && cell.rowspan > 1)
  const dropped = hasTallHead ? table.filter(({ tag }) => tag === 'thead' || tag === 'tbody') : []
  for (const [i, at] of indexesOf(table, /^t[hd]_open$/).entries()) {
    const [open, inline, close] = table.slice(at, at + 3) as [Token, Token, Token]
    const cell = slots[i]
    if (cell === undefined) dropped.push(open, inline, close)
    else setAttributes(open, cell)
  }
  return dropped
}

function setAttributes(token: Token, { colspan, rowspan, align }: Cell): void {
  token.attrs = null
  if (colspan > 1) token.attrSet('colspan', `${colspan}`)
  if (rowspan > 1) token.attrSet('rowspan', `${rowspan}`)
  if (align !== undefined) token.attrSet('style', `text-align:${align}`)
}

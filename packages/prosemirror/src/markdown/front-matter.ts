/** The metadata at the top of a Markdown file, as Jekyll, Hugo and Obsidian write it. */
import type { RichNode } from '@joinery/core'
import { node } from './nodes.ts'

interface Syntax {
  readonly language: string
  /** Matches the whole block. An opening fence followed by a blank line is a horizontal rule or plain text instead. */
  readonly fenced: RegExp
  readonly entry: RegExp
  /** Matches the lines allowed between entries: blank or indented lines, comments, list items and brackets. */
  readonly other: RegExp
}

const SYNTAXES: readonly Syntax[] = [
  {
    language: 'yaml',
    fenced: /^---[ \t]*\n(\S.*?)\n(?:---|\.\.\.)[ \t]*(?:\n|$)/s,
    entry: /^[\p{L}\p{N}_"'$].*:(?:\s|$)/u,
    other: /^(?:[\s#\]}-]|$)/,
  },
  {
    language: 'toml',
    fenced: /^\+\+\+[ \t]*\n(\S.*?)\n\+\+\+[ \t]*(?:\n|$)/s,
    entry: /^[\w"'][^=]*=/,
    other: /^(?:[\s#[\]]|$)/,
  },
]

/** Extracts front matter as a code block, so that nothing is lost if ordinary text is mistaken for front matter. */
export function splitFrontMatter(markdown: string): { head: RichNode[]; body: string } {
  const source = markdown.replace(/\r\n?/g, '\n')
  for (const { language, fenced, entry, other } of SYNTAXES) {
    const [found = '', text = ''] = fenced.exec(source) ?? []
    const entries = text.split('\n').filter((line) => !other.test(line))
    if (entries.length === 0 || !entries.every((line) => entry.test(line))) continue
    const code = node('code_block', { params: language }, [{ type: 'text', text }])
    return { head: [code], body: source.slice(found.length) }
  }
  return { head: [], body: source }
}

/** The metadata at the top of a Markdown file, as Jekyll, Hugo and Obsidian write it. */
import type { RichNode } from '@joinery/core'
import { node } from './nodes.ts'

interface Syntax {
  readonly language: string
  /** An empty line after the opening fence means that the fence is a rule or text. */
  readonly fenced: RegExp
  readonly entry: RegExp
  /** Lines between entries: empty and indented ones, comments, and parts of collections. */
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

/** Front matter becomes a code block, so nothing is lost where text only resembles it. */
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

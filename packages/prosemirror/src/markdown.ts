/** Converts rich text to and from Markdown, and to HTML. Works in browsers and Node.js; needs only `markdown-it`. */
import type { RichDocument, RichNode } from '@joinery/core'
import { documentFor, mixesTasks, toBasic } from './markdown/dialects.ts'
import { splitFrontMatter } from './markdown/front-matter.ts'
import { readBlocks } from './markdown/read.ts'
import { findTasks } from './markdown/tasks.ts'
import { linkingTokenizer, tokenize, tokenizer } from './markdown/tokenizer.ts'
import { documentMarkdown } from './markdown/write-blocks.ts'
import { documentHtml } from './markdown/write-html.ts'

/** Options of `fromMarkdown`. */
export interface FromMarkdownOptions {
  /** The editor whose node and mark names the result uses. The default is `prosemirror-schema-basic`. */
  readonly names?: 'basic' | 'tiptap' | 'milkdown' | 'blocknote'
  /** Whether bare web and email addresses become links, as on GitHub. By default they stay text. */
  readonly autolinks?: boolean
  /** Whether `- [x]` makes a task list. Defaults to true unless `names` is `basic`. */
  readonly tasks?: boolean
}

/** Converts a rich text's `toJSON()` value to Markdown. Drops unsupported marks, like comments, but not their text. */
export function toMarkdown({ content = [] }: { readonly content?: readonly RichNode[] }): string {
  return documentMarkdown(toBasic(content), [])
}

/**
 * Converts a rich text's `toJSON()` value to script-free HTML, with the formatting that Markdown supports plus merged
 * cells. Throws `CORE_LIMIT_EXCEEDED` if lists and quotes are nested too deeply.
 */
export function toHtml({ content = [] }: { readonly content?: readonly RichNode[] }): string {
  return documentHtml(toBasic(content))
}

/**
 * Converts Markdown to rich text for a field's `set()`. Embedded HTML stays plain text, and front matter becomes a code
 * block. Throws `CORE_LIMIT_EXCEEDED` if lists and quotes are nested too deeply.
 */
export function fromMarkdown(
  markdown: string,
  { names = 'basic', tasks = names !== 'basic', autolinks }: FromMarkdownOptions = {},
): RichDocument {
  const { head, body } = splitFrontMatter(markdown.replace(/^\uFEFF/, ''))
  const tokens = tokenize(body, autolinks ? linkingTokenizer : tokenizer)
  if (tasks) findTasks(tokens, mixesTasks(names))
  return documentFor(names, [...head, ...readBlocks(tokens)])
}

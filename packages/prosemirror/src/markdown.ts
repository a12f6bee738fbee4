/** Rich text as Markdown and HTML, for pages and Node. It needs `markdown-it`, and no editor. */
import type { RichDocument, RichNode } from '@joinery/core'
import { documentFor, mixesTasks, toBasic } from './markdown/dialects.ts'
import { splitFrontMatter } from './markdown/front-matter.ts'
import { readBlocks } from './markdown/read.ts'
import { findTasks } from './markdown/tasks.ts'
import { linkingTokenizer, tokenize, tokenizer } from './markdown/tokenizer.ts'
import { documentMarkdown } from './markdown/write-blocks.ts'
import { documentHtml } from './markdown/write-html.ts'

export interface FromMarkdownOptions {
  /** The editor whose nodes and marks are created. The default is `prosemirror-schema-basic`. */
  readonly names?: 'basic' | 'tiptap' | 'milkdown' | 'blocknote'
  /** Whether bare web and email addresses become links, as on GitHub. By default they stay text. */
  readonly autolinks?: boolean
  /** Whether `- [x]` makes a task list. By default it does, except with the basic names. */
  readonly tasks?: boolean
}

/**
 * Markdown of a rich text, from its `toJSON()`. Marks that Markdown does not know, such as comments, are left out, and their text stays.
 */
export function toMarkdown({ content = [] }: { readonly content?: readonly RichNode[] }): string {
  return documentMarkdown(toBasic(content), [])
}

/**
 * HTML of a rich text, from its `toJSON()`, with what Markdown knows and with merged cells. No script in it can run.
 * Throws `CORE_LIMIT_EXCEEDED` if lists and quotes are nested too deeply.
 */
export function toHtml({ content = [] }: { readonly content?: readonly RichNode[] }): string {
  return documentHtml(toBasic(content))
}

/**
 * Rich text from Markdown, for `set()` of a field. HTML in it stays text, and front matter becomes a code block.
 * Throws `CORE_LIMIT_EXCEEDED` if lists and quotes are nested too deeply.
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

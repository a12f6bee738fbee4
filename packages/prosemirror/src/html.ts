/** Converts HTML to rich text, in browsers and Node.js. Requires `parse5` but no editor. */
import type { RichDocument } from '@joinery/core'
import { documentFor, mixesTasks } from './markdown/dialects.ts'
import { readHtml } from './markdown/html.ts'
import { parseHtml } from './markdown/html-tree.ts'
import { resolveTaskItems, withTaskItems, withTasks } from './markdown/tasks.ts'

/** Options of `fromHtml`. */
export interface FromHtmlOptions {
  /** The editor whose node and mark names the result uses. The default is `prosemirror-schema-basic`. */
  readonly names?: 'basic' | 'tiptap' | 'milkdown' | 'blocknote'
  /**
   * By default, items with a checkbox become tasks unless `names` is `basic`. `true` enables tasks for any `names` and
   * also recognizes a leading `[ ]` or `[x]`, as written by `toHtml`. `false` never creates task lists.
   */
  readonly tasks?: boolean
}

/**
 * Converts an HTML page or fragment to rich text for a field's `set()`. Keeps formatting that Markdown supports; other
 * elements become plain text and scripts are dropped. Throws `CORE_LIMIT_EXCEEDED` if nested too deeply.
 */
export function fromHtml(html: string, { names = 'basic', tasks }: FromHtmlOptions = {}): RichDocument {
  const blocks = readHtml(parseHtml(html.replace(/^\uFEFF/, '')))
  if (mixesTasks(names) && tasks !== false) return documentFor(names, tasks ? withTaskItems(blocks) : blocks)
  const resolved = resolveTaskItems(blocks, tasks ?? names === 'tiptap')
  return documentFor(names, tasks ? withTasks(resolved) : resolved)
}

/** Rich text from HTML, for pages and Node. It needs `parse5`, and no editor. */
import type { RichDocument } from '@joinery/core'
import { parse } from 'parse5'
import { documentFor, mixesTasks } from './markdown/dialects.ts'
import { readHtml } from './markdown/html.ts'
import { resolveTaskItems, withTaskItems, withTasks } from './markdown/tasks.ts'

export interface FromHtmlOptions {
  /** The editor whose nodes and marks are created. The default is `prosemirror-schema-basic`. */
  readonly names?: 'basic' | 'tiptap' | 'milkdown' | 'blocknote'
  /**
   * With an editor's names, items with a checkbox are tasks. `true` adds items that begin with `[ ]` or `[x]`, as `toHtml`
   * writes them, and works with any names. `false` creates no task lists, for editors that have none.
   */
  readonly tasks?: boolean
}

/**
 * Rich text from HTML, a whole page or a part of one, for `set()` of a field: what Markdown knows, too. Other elements leave their text, and scripts
 * nothing. Throws `CORE_LIMIT_EXCEEDED` if elements are nested too deeply.
 */
export function fromHtml(html: string, { names = 'basic', tasks }: FromHtmlOptions = {}): RichDocument {
  const blocks = readHtml(parse(html.replace(/^\uFEFF/, '')))
  if (mixesTasks(names) && tasks !== false) return documentFor(names, tasks ? withTaskItems(blocks) : blocks)
  const resolved = resolveTaskItems(blocks, tasks ?? names === 'tiptap')
  return documentFor(names, tasks ? withTasks(resolved) : resolved)
}

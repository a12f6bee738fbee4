/** Rich text from HTML, for pages and Node. It needs `parse5`, and no editor. */
import type { RichDocument, RichNode } from '@joinery/core'
import { parse } from 'parse5'
import { readHtml } from './markdown/html.ts'
import { toTiptap } from './markdown/names.ts'
import { resolveTaskItems, withTasks } from './markdown/tasks.ts'

export interface FromHtmlOptions {
  /** How nodes and marks are called: as in `prosemirror-schema-basic`, the default, or as in TipTap. */
  readonly names?: 'basic' | 'tiptap'
  /**
   * With TipTap's names, items with a checkbox are tasks. `true` adds items that begin with `[ ]` or `[x]`, as `toHtml`
   * writes them, and works with either names. `false` creates no task lists, for editors that have none.
   */
  readonly tasks?: boolean
}

/**
 * Rich text from HTML, a whole page or a part of one, for `set()` of a field: what Markdown knows, too. Other elements leave their text, and scripts
 * nothing. Throws `CORE_LIMIT_EXCEEDED` if elements are nested too deeply.
 */
export function fromHtml(html: string, { names = 'basic', tasks }: FromHtmlOptions = {}): RichDocument {
  const blocks = readHtml(parse(html.replace(/^\uFEFF/, '')))
  const resolved = resolveTaskItems(blocks, tasks ?? names === 'tiptap')
  const read = tasks ? withTasks(resolved) : resolved
  const content: RichNode[] = read.length > 0 ? read : [{ type: 'paragraph' }]
  return { type: 'doc', content: names === 'tiptap' ? toTiptap(content) : content }
}

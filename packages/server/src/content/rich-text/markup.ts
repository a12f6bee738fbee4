/** Markdown and HTML for the HTTP API. Workers import them separately, because their parsers are large. */
import { fromHtml } from '@joinery/prosemirror/html'
import { fromMarkdown, toHtml, toMarkdown } from '@joinery/prosemirror/markdown'

/** Converts rich text from and to Markdown and HTML. */
export interface Markup {
  /** Parses HTML. */
  readonly fromHtml: typeof fromHtml
  /** Parses Markdown. */
  readonly fromMarkdown: typeof fromMarkdown
  /** Renders HTML. */
  readonly toHtml: typeof toHtml
  /** Renders Markdown. */
  readonly toMarkdown: typeof toMarkdown
}

/** Pass this to `syncObject` to read and write rich text as Markdown and HTML over HTTP. */
export const markup: Markup = { fromHtml, fromMarkdown, toHtml, toMarkdown }

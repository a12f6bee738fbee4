import type { Markup } from '../content/rich-text/markup.ts'
import { ServerError } from '../errors.ts'

function refuse(): never {
  throw new ServerError('VALUE_INVALID', 'Markdown and HTML are disabled in this Worker', {
    words: {
      title: 'The format is not available',
      advice: 'Use the format `prosemirror`, or pass `markup` from joinery/cloudflare/markup to `syncObject`.',
    },
  })
}

/** Stands in for the option `markup`. */
export const absentMarkup: Markup = { fromHtml: refuse, fromMarkdown: refuse, toHtml: refuse, toMarkdown: refuse }

/** Parses HTML within limits. The parser reopens unclosed elements, so a tree can be far larger than its source. */
import { CoreError } from '@joinery/core'
import { spend } from '@joinery/core/internal'
import { type DefaultTreeAdapterTypes as Dom, defaultTreeAdapter, parse } from 'parse5'

/** Maximum element nesting. Word processor output has a few dozen levels. */
const DEPTH_MAX = 500

/** Throws `CORE_LIMIT_EXCEEDED`. */
export function parseHtml(html: string): Dom.Document {
  spend(html.length / 128)
  let depth = 0
  const treeAdapter: typeof defaultTreeAdapter = {
    ...defaultTreeAdapter,
    createElement(...element) {
      spend(1 / 2)
      return defaultTreeAdapter.createElement(...element)
    },
    onItemPush() {
      depth += 1
      if (depth > DEPTH_MAX) throw new CoreError('CORE_LIMIT_EXCEEDED', 'elements in this HTML are nested too deeply')
    },
    onItemPop() {
      depth -= 1
    },
  }
  return parse(html, { treeAdapter })
}

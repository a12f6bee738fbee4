/** Preserves the formatting of text pasted from word processors. */
import { DOMParser, type ParseOptions, type Schema, type Slice } from 'prosemirror-model'
import { Plugin } from 'prosemirror-state'
import { numberOfMarker } from '../markdown/list-marker.ts'

/** Parses Word lists in pasted HTML, and inline styles that a content security policy would suppress. */
export function pastePlugin(schema: Schema): Plugin {
  const clipboardParser = new PasteParser(schema, DOMParser.fromSchema(schema).rules)
  return new Plugin({ props: { clipboardParser, transformPastedHTML: keepListStyles } })
}

/** Renames `mso-list` to `--mso-list`, because browsers drop unknown CSS properties when ProseMirror inlines styles. */
const keepListStyles = (html: string): string =>
  html.replace(/<(?:p|span)\s[^<>]*>/gi, (tag) => tag.replace('mso-list:', '--mso-list:'))

class PasteParser extends DOMParser {
  override parseSlice(pasted: HTMLElement, options?: ParseOptions): Slice {
    listItemsOfWord(pasted)
    readStyles(pasted)
    return super.parseSlice(pasted, options)
  }
}

/** Reapplies inline styles by script, since a CSP may block them in HTML. Google Docs uses them for bold text. */
function readStyles(pasted: HTMLElement): void {
  for (const element of pasted.querySelectorAll<HTMLElement>('[style]')) {
    element.style.cssText = element.getAttribute('style') ?? ''
  }
}

/** Converts Word's list items, which are paragraphs with a level and a leading marker, to HTML lists. */
function listItemsOfWord(pasted: HTMLElement): void {
  /** The open lists, the outermost first. */
  let lists: Element[] = []
  for (const paragraph of pasted.querySelectorAll('p[style*="mso-list:"]')) {
    const level = Number(/mso-list:[^;]*\blevel(\d)/.exec(paragraph.getAttribute('style') ?? '')?.[1] ?? 0)
    if (level === 0) continue
    const bullet = paragraph.querySelector('[style*="mso-list:"][style*="Ignore"]')
    const start = numberOfMarker(bullet?.textContent ?? '')
    bullet?.remove()
    lists = paragraph.previousElementSibling === lists[0] ? lists.slice(0, level) : []
    // Start a new list when the marker switches between bullets and numbers.
    const open = lists[level - 1]
    if (open && open.hasAttribute('start') !== (start !== undefined)) lists.pop()
    while (lists.length < level) {
      const list = pasted.ownerDocument.createElement(start === undefined ? 'ul' : 'ol')
      if (start !== undefined) list.setAttribute('start', `${start}`)
      const above = lists.at(-1)
      if (above) (above.lastElementChild ?? above).append(list)
      else paragraph.before(list)
      lists.push(list)
    }
    const item = pasted.ownerDocument.createElement('li')
    item.append(paragraph)
    lists.at(-1)?.append(item)
  }
}

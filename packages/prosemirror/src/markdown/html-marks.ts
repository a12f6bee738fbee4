/** Derives marks from HTML tags and from the inline styles that word processors write. */
import type { RichMark } from '@joinery/core'
import type { DefaultTreeAdapterTypes as Dom } from 'parse5'
import { safeAddress } from './tokenizer.ts'

const TAGS: Readonly<Record<string, string>> = {
  b: 'strong',
  strong: 'strong',
  i: 'em',
  em: 'em',
  s: 'strike',
  del: 'strike',
  strike: 'strike',
  code: 'code',
  kbd: 'code',
  samp: 'code',
  tt: 'code',
}

/** The CSS that sets and unsets each mark. The leading `;` excludes Word properties such as `mso-bidi-font-weight`. */
const STYLES: readonly (readonly [mark: string, isThere: RegExp, isNot: RegExp])[] = [
  ['strong', /;font-weight:(?:bold|[6-9]00)/, /;font-weight:(?:normal|[1-5]00)/],
  ['em', /;font-style:(?:italic|oblique)/, /;font-style:normal/],
  ['strike', /;text-decoration[a-z-]*:[^;]*line-through/, /;text-decoration[a-z-]*:none/],
]

export const isElement = (child: Dom.ChildNode): child is Dom.Element => 'tagName' in child

export function attributeOf({ attrs }: Dom.Element, name: string): string | undefined {
  return attrs.find((each) => each.name === name)?.value
}

/** Returns the marks for an element's content. `around` holds the marks inherited from its ancestors. */
export function marksOf(element: Dom.Element, around: readonly RichMark[]): readonly RichMark[] {
  const marks = new Map(around.map((mark) => [mark.type, mark]))
  const tag = Object.hasOwn(TAGS, element.tagName) ? TAGS[element.tagName] : undefined
  if (tag !== undefined) marks.set(tag, { type: tag })
  const style = `;${attributeOf(element, 'style') ?? ''}`.toLowerCase().replace(/\s+/g, '')
  for (const [type, isThere, isNot] of style === ';' ? [] : STYLES) {
    if (isThere.test(style)) marks.set(type, { type })
    else if (isNot.test(style)) marks.delete(type)
  }
  const href = element.tagName === 'a' ? safeAddress(attributeOf(element, 'href')) : undefined
  const title = attributeOf(element, 'title')
  if (href) marks.set('link', { type: 'link', attrs: { href, ...(title && { title }) } })
  return [...marks.values()]
}

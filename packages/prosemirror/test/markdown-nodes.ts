/** Builds rich text for the tests of Markdown and HTML. */
import type { Attributes, RichMark, RichNode } from '@joinery/core'

type Child = RichNode | string

export const text = (value: string, ...marks: (string | RichMark)[]): RichNode => ({
  type: 'text',
  text: value,
  ...(marks.length > 0 && { marks: marks.map((mark) => (typeof mark === 'string' ? { type: mark } : mark)) }),
})
export const node = (type: string, attrs: Attributes | undefined, ...children: Child[]): RichNode => ({
  type,
  ...(attrs && { attrs }),
  ...(children.length > 0 && { content: children.map((child) => (typeof child === 'string' ? text(child) : child)) }),
})
export const within = (type: string, ...children: Child[]): RichNode => node(type, undefined, ...children)
export const p = (...children: Child[]): RichNode => within('paragraph', ...children)

/** Parts of a rich text that only some editors have, and that Markdown cannot express. */
import { type JsonValue, type RichNode, richText } from '@joinery/core'
import { toMarkdown } from '@joinery/prosemirror/markdown'
import { describe, expect, test } from 'vitest'
import { note, op, Requests } from './requests.ts'

const text = (words: string): RichNode => ({ type: 'text', text: words })
const p = (...content: RichNode[]): RichNode => ({ type: 'paragraph', content })
const link = (href: string) => [{ type: 'link', attrs: { href } }]

const parts: Record<string, (value: string) => Partial<RichNode>> = {
  'an attribute of the document': (lang) => ({ attrs: { lang }, content: [p(text('one'))] }),
  'a mark on a block': (href) => ({ content: [{ ...p(text('one')), marks: link(href) }] }),
  'a mark on a container': (href) => ({
    content: [{ type: 'blockquote', marks: link(href), content: [p(text('one'))] }],
  }),
  'the content of an inline node': (words) => ({
    content: [p(text('one'), { type: 'footnote', content: [text(words)] })],
  }),
}

describe.each(Object.entries(parts))('%s', (_, part) => {
  const doc = (value: string, last = 'end') => ({
    type: 'doc',
    ...part(value),
    content: [...(part(value).content ?? []), p(text(last))],
  })
  const open = () => new Requests({ body: richText() }, ({ body }) => body.set(doc('old')))

  test('is written as ProseMirror JSON, and restored', async () => {
    const at = open()
    await at.send([op(['body'], 'richtext', 'set', { prosemirror: doc('new') as JsonValue })])
    expect(at.device.root.body.toJSON()).toEqual(doc('new'))
    at.restore(1)
    expect(at.device.root.body.toJSON()).toEqual(doc('old'))
  })

  test('stays when the text is edited as Markdown', async () => {
    const at = open()
    await at.send([note(['body'], toMarkdown(at.device.root.body.toJSON()).replace('end', 'last'))])
    expect(at.device.root.body.toJSON()).toEqual(doc('old', 'last'))
  })
})

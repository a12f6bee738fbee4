// @vitest-environment jsdom
import type { RichNode } from '@joinery/core'
import { generateHTML, getSchema } from '@tiptap/core'
import Image from '@tiptap/extension-image'
import StarterKit from '@tiptap/starter-kit'
import { expect, test } from 'vitest'
import { toEditorDocument } from '../../src/index.ts'
import { Callout, Footnote, node, p } from './editors.ts'

const extensions = [StarterKit, Image, Callout, Footnote]
const image = { type: 'image', attrs: { src: 'a.png' } }
const marked = { type: 'text', text: 'a', marks: [{ type: 'underline' }, { type: 'unknown' }] }

test.each<[string, RichNode[], string]>([
  ['nothing', [], '<p></p>'],
  ['nodes of its own', [node('callout', p('a', node('footnote', 'b')))], '<aside><p>a<cite>b</cite></p></aside>'],
  ['known and unknown marks', [p(marked)], '<p><u>a</u></p>'],
  ['unknown blocks', [node('columns', node('title', 'a'))], '<p>a</p>'],
  ['an image within text', [p('a', image, 'b')], '<p>a</p><img src="a.png"><p>b</p>'],
  ['an image alone in a paragraph', [p(image)], '<img src="a.png">'],
])("the application's schema writes HTML for %s", (_, content, html) => {
  const doc = toEditorDocument({ content }, getSchema(extensions))
  doc.check()
  expect(generateHTML(doc.toJSON(), extensions)).toBe(html)
})

// Integration test: takes several seconds.
/** Edits that meet a request where a block has no marker: at the very start, and where two blocks were joined. */
import { Doc, type RichText, type Struct, specOf } from '@joinery/core'
import { toMarkdown } from '@joinery/prosemirror/markdown'
import { describe, expect, test } from 'vitest'
import { FORMATS } from '../../src/api/rich-text-formats.ts'
import { readRichText, writeRichText } from '../../src/content/rich-text/converters.ts'
import { richTextOf } from '../../src/content/rich-text/stored.ts'
import { actor, type Edit, merged, normal, STORIES, table } from './rich-text-stories.ts'

const typing = (position: number, text: string) => (body: RichText) => body.insert(position, text)
const heading = (body: RichText) => body.setBlocks(0, 0, { type: 'heading', attrs: { level: 2 } })

const PREPENDED = ['# Title', '---', '**One**\n\nTwo', '```\na\nb\n```', table('|N|Q|', '|a|1|')]
const EDITS: [string, Edit[], string][] = [
  ['typing', [typing(0, 'Oh ')], 'Oh Hello'],
  ['typing in steps', [typing(0, 'O'), typing(1, 'h '), typing(0, '¡')], '¡Oh Hello'],
  ['new paragraphs', [typing(0, 'one\ntwo\n')], 'one\n\ntwo\n\nHello'],
  ['a paragraph in steps', [typing(0, '\n'), typing(0, 'one')], 'one\n\nHello'],
  ['a new type', [heading], '## Hello'],
  ['a new type and typing', [heading, typing(0, 'Oh ')], '## Oh Hello'],
  ['a deleted block', [(body) => body.deleteBlocks(0, 0)], ''],
  ['a quote', [(body) => body.wrap(0, 0, { type: 'blockquote' })], '> Hello'],
]

// Concurrent insertions are ordered by their authors.
describe.each(['ann', 'zoe'])('late edits of %s at the very start', (user) => {
  test.each(EDITS)('%s', (_, edits, wanted) => {
    for (const top of PREPENDED) {
      const body = merged('Hello\n\nEnd', `${top}\n\nHello\n\nEnd`, edits, {
        format: 'markdown',
        isOffline: true,
        user,
      })
      expect.soft(toMarkdown(body.toJSON())).toBe(normal(`${top}\n\n${wanted}\n\nEnd`))
    }
  })
})

test.each(PREPENDED)('%j stays before a quote whose first paragraph is split late', (top) => {
  const body = merged('> Hello', `${top}\n\n> Hello`, typing(0, 'one\n'), { format: 'markdown', isOffline: true })
  expect(toMarkdown(body.toJSON())).toBe(normal(`${top}\n\n> one\n>\n> Hello`))
})

test.each(STORIES)('a rule between blocks that were joined hides no text: %j', (story) => {
  const body = merged('One\n\nTwo', 'One\n\n---\n\nTwo', (text) => text.delete(3, 1), story)
  // A late author has deleted the border that now follows the rule.
  expect(toMarkdown(body.toJSON())).toBe(normal(story.isOffline ? 'One\n\nTwo' : 'One\n\n---\n\nTwo'))
})

test.each(FORMATS)('text that is stored in a rule can be read and edited as %s', (format) => {
  const doc = new Doc({ actor: actor('app'), incarnation: 'one' })
  const stored = doc.field('body', specOf<Struct>('struct'))
  doc.change(() => {
    richTextOf(stored).insert(0, 'Top\nPay 500 today\nEnd')
    richTextOf(stored).setBlocks(4, 4, { type: 'horizontal_rule' })
  })
  expect(richTextOf(stored).toJSON().content[1]?.type).toBe('paragraph')
  for (const [old, wanted] of [
    ['Top', 'Head'],
    ['500', '600'],
  ] as const) {
    const sent = JSON.parse(JSON.stringify(readRichText(stored, format)).replace(old, wanted))
    doc.change(() => writeRichText(stored, stored, { [format]: sent }))
    expect(readRichText(stored, format)).toEqual(sent)
  }
  expect(readRichText(stored, 'markdown')).toBe(normal('Head\n\nPay 600 today\n\nEnd'))
})

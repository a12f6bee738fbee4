/** What a device shows after it has received a request, while its own typing has not reached the server. */
import { Doc, type Struct, specOf } from '@joinery/core'
import { toMarkdown } from '@joinery/prosemirror/markdown'
import { expect, test } from 'vitest'
import { writeRichText } from '../../src/content/rich-text/converters.ts'
import { actor, normal, schema, table } from './rich-text-stories.ts'

const before = table('|Item|Old|Price|', '|pen|2|3|', '|ink|5|6|')

test.each([
  ['first', 'pen', table('|Old|Price|', '|X 2|3|', '|5|6|')],
  ['middle', '2', table('|Item|Price|', '|pen X|3|', '|ink|6|')],
])('typing in a deleted %s column joins a neighboring cell', (_, behind, shown) => {
  const server = new Doc({ actor: actor('server'), incarnation: 'one' })
  const stored = () => server.field('body', specOf<Struct>('struct'))
  const write = (markdown: string) => server.change(() => writeRichText(stored(), stored(), { markdown }))
  write(before)
  const device = Doc.load(server.snapshot(), { schema, actor: actor('ann') })
  device.change(({ body }) => body.insert(`${body}`.indexOf(behind) + behind.length, 'X'))
  device.apply(write(shown.replace(/ ?X ?/, ''))!)
  expect(toMarkdown(device.root.body.toJSON())).toBe(normal(shown))
})

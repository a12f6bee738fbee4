// Integration test: many random inputs.
import { richText } from '@joinery/core'
import { suggest, suggestions } from '@joinery/core/suggestions'
import { fromMarkdown, toMarkdown } from '@joinery/prosemirror/markdown'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { note, op, Requests } from './requests.ts'

function open(markdown: string) {
  const requests = new Requests({ body: richText() }, ({ body }) => body.set(fromMarkdown(markdown)))
  const { body } = requests.device.root
  return {
    requests,
    body,
    propose: (find: string, replace: string, since = 0) =>
      requests.send([op(['body'], 'richtext', 'suggest', { find, replace, by: 'Agent' })], since),
    settle(how: 'accept' | 'reject'): string {
      requests.edit(() => suggestions(body)[how]())
      return toMarkdown(body.toJSON())
    },
  }
}

const normal = (markdown: string): string => toMarkdown(fromMarkdown(markdown))
const TABLE = '| a | b |\n|---|---|\n| c | d |'

test.each([
  ['The boat leafs.', 'boat leafs', 'boat leaves', 'The boat leaves.'],
  ['one two', 'one', 'zero one', 'zero one two'],
  ['one two', 'one ', '', 'two'],
  ['one **two** three', 'one two three', 'four two five', 'four **two** five'],
  ['one **two**', 'one two', 'four two', 'four **two**'],
  ['See [the map](/map) now', 'map', 'chart', 'See [the chart](/map) now'],
  ['one\n\ntwo\n\nthree', 'two\n', '', 'one\n\nthree'],
  ['one two', 'one two', 'one\r\ntwo', 'one\n\ntwo'],
  ['```\na\nb\n```', 'a\nb', 'a\nc\nb', '```\na\nc\nb\n```'],
  ['![x](/x.png) a 😀 b', '😀', '😁', '![x](/x.png) a 😁 b'],
  ['- a\n- b', 'a\nb', 'a\nc', '- a\n- c'],
  ['1. a\n2. b', 'a', 'a\nc', '1. a\n\n   c\n2. b'],
  ['> a\n\nb', 'a', 'a\nc', '> a\n>\n> c\n\nb'],
  ['one\n\ntwo\n\n# H', 'two\n', '', 'one\n\n# H'],
  ['# H\n\ntext', 'H\ntext', 'text', 'text'],
  ['one\n\n# H', 'one\nH', 'one\nnew\nH', 'one\n\nnew\n\n# H'],
  ['# H', 'H', 'H\nnew', '# H\n\nnew'],
  ['# H', 'H', 'new\nH', 'new\n\n# H'],
  ['# a b\n\nc d', 'b\nc', 'x\ny', '# a x\n\ny d'],
  [TABLE, 'c', 'e', TABLE.replace('c', 'e')],
])('in %j, %j can be replaced with %j', async (before, find, replace, after) => {
  for (const how of ['accept', 'reject'] as const) {
    const { body, propose, settle } = open(before)
    await propose(find, replace)
    expect(suggestions(body).all).toMatchObject([{ by: 'Agent' }])
    expect(toMarkdown(body.toJSON())).toBe(normal(before))
    expect(settle(how)).toBe(normal(how === 'accept' ? after : before))
  }
})

test.each([
  ['one **two**', '**two**', 'x', 'not in the text'],
  ['aaa', 'aa', 'x', 'more than once'],
  ['one', '', 'x', 'more than once'],
  [TABLE, 'c\nd', 'x', 'cannot cross'],
  ['a\n\n---\n\nb', 'a\n\nb', 'x', 'cannot cross'],
  ['a 😀', '\uD83D', 'x', 'lone surrogates'],
])('in %j, replacing %j with %j is refused', async (before, find, replace, message) => {
  await expect(open(before).propose(find, replace)).rejects.toThrow(message)
})

test('a paragraph added at the end of a cell stays in it', async () => {
  const { body, propose, settle } = open(TABLE)
  await propose('c', 'c\nx')
  settle('accept')
  expect(body.toJSON().content).toMatchObject([{ content: [{}, { content: [{ content: [{}, {}] }, {}] }] }])
})

test('only the words that differ are marked, and a repeated request is refused', async () => {
  const { body, propose } = open('The boat leafs at noon.')
  await propose('boat leafs at', 'boat leaves at')
  await expect(propose('boat leafs at', 'boat leaves at')).rejects.toThrow('open suggestion')
  expect(suggestions(body).all.flatMap(({ parts }) => parts.map(({ text }) => text))).toEqual(['leafs', 'leaves'])
})

test('the passage is found after others have moved blocks, typed and suggested', async () => {
  const { requests, propose, settle } = open('one two\n\nthree four')
  await requests.send([note(['body'], 'three four\n\none two')])
  requests.edit(({ body }) => body.insert(0, 'zero '))
  requests.edit(({ body }) => suggest(body, { by: 'Editor', atMs: 1 }).insert(5, 'two '))
  await propose('two', '2', 1)
  expect(settle('accept')).toBe('zero two three four\n\none 2\n')
})

test('accepting all suggestions equals replacing in a string', async () => {
  const words = Array.from({ length: 8 }, (_, i) => `w${i}`)
  const replacement = fc.string({ unit: fc.constantFrom('a', ' ', '\n', '😀'), maxLength: 5 })
  const edits = fc.uniqueArray(fc.tuple(fc.constantFrom(...words), replacement), { selector: ([word]) => word })
  const law = fc.property(edits, async (pairs) => {
    const { body, propose, settle } = open('w0 **w1 w2**\n\n- w3 w4\n- w5\n\n# w6 *w7*')
    const before = `${body}`
    for (const [find, replace] of pairs) await propose(find, replace)
    expect(`${body}`).toBe(before)
    settle('accept')
    expect(`${body}`).toBe(pairs.reduce((text, [find, replace]) => text.replace(find, replace), before))
  })
  await fc.assert(law, { seed: 1, numRuns: 100 })
})

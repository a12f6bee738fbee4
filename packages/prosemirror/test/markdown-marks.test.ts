/** Marks never change the exported text. */
import type { RichMark, RichNode } from '@joinery/core'
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { fromHtml } from '../src/html.ts'
import { fromMarkdown, toHtml, toMarkdown } from '../src/markdown.ts'
import { p, text, within } from './markdown-nodes.ts'

const link = (href: string): RichMark => ({ type: 'link', attrs: { href } })
const textOf = ({ type, text, content = [] }: RichNode): string =>
  type === 'hard_break' ? '\n' : (text ?? content.map(textOf).join(''))
/** Both formats drop white space at the ends of lines, and HTML collapses it. */
const wordsOf = (node: RichNode): string => textOf(node).replace(/\s+/g, ' ').trim()

function expectSameText(block: RichNode): void {
  const document = { content: [block] }
  const markdown = toMarkdown(document)
  expect(wordsOf(fromMarkdown(markdown)), markdown).toBe(wordsOf(block))
  expect(wordsOf(fromHtml(toHtml(document))), markdown).toBe(wordsOf(block))
}

test('a mark that outlasts another opens again at its next word', () => {
  const content = [p(text('one ', 'em'), text('two', 'em', 'strong'), text(' three', 'strong'), ' four')]
  expect(toHtml({ content })).toBe('<p><em>one <strong>two</strong></em> <strong>three</strong> four</p>\n')
})

test.each([
  ['a quote sign before a mark', p('>a', text('(b)', 'strong'))],
  ['an exclamation mark between a mark and a link', p(text('(a)', 'em'), 'b!', text('c', link('x')))],
  ['one letter between marks', p('a', text('b', 'strong'), text('(c)', 'strong', 'strike'))],
  ['an indent that is partly marked', p(text(' ', 'em'), '    *a')],
  ['a line separator beside a mark', p('a\u2028', text('(b)', 'em'))],
  ['a control character beside a mark', p('a\u0085', text('(b)', 'em'))],
  ['linked code that resembles a link definition', p(text('a]:b', 'code', link('x')))],
])('%s keeps its text', (_, block) => expectSameText(block))

/** Neither format can hold U+0000. */
const fragment = fc.oneof(
  fc.constantFrom(...'ab1é漢😀„'),
  fc.constantFrom(' ', ' ', ' ', '    ', ...'\n\r\t\v\u00a0\u2028\ufeff'),
  fc.constantFrom(...'*_~`[]()<>!#&;:|\\-+=.\u0001', '&amp;', '1.', '---', ']:', '```'),
  fc.string({ unit: 'binary', minLength: 1, maxLength: 2 }).filter((each) => !each.includes('\0')),
)
const range = fc.record({
  mark: fc.constantFrom<RichMark>(
    ...['em', 'strong', 'strike', 'code', 'comment'].map((type) => ({ type })),
    link('x'),
    link('y'),
  ),
  from: fc.nat(10),
  length: fc.integer({ min: 1, max: 8 }),
})
const marked = fc
  .tuple(fc.array(fragment, { minLength: 3, maxLength: 14 }), fc.array(range, { minLength: 2, maxLength: 8 }))
  .map(([fragments, ranges]) =>
    fragments.map((each, i) => {
      const marks = ranges.filter(({ from, length }) => from <= i && i < from + length).map(({ mark }) => mark)
      return text(each, ...new Map(marks.map((mark) => [mark.type, mark])).values())
    }),
  )

test.each<[string, (line: RichNode[]) => RichNode]>([
  ['paragraph', (line) => p(...line)],
  ['heading', (line) => within('heading', ...line)],
  ['list', (line) => within('bullet_list', within('list_item', p(...line)))],
  ['cell', (line) => within('table', within('table_row', within('table_cell', p(...line))))],
])('any overlapping marks over any text in a %s keep the text', async (_, around) => {
  await fc.assert(
    fc.property(marked, (line) => expectSameText(around(line))),
    { seed: historySeed, numRuns: historyRuns },
  )
})

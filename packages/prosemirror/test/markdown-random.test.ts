/** Random rich text of everything that Markdown can say comes back from Markdown as it was. */
import type { RichMark, RichNode } from '@joinery/core'
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { fromMarkdown, toMarkdown } from '../src/markdown.ts'

/** Words that could be read as something else, and letters around which marks begin and end. */
const word = fc.oneof(
  fc.constantFrom(
    'a',
    'b',
    '1.',
    '2)',
    '-',
    '+',
    '*',
    '#',
    '##',
    '>',
    '---',
    '===',
    '|',
    '&amp;',
    '<b>',
    '!',
    '[',
    ']',
  ),
  fc.constantFrom(
    '`',
    '``',
    '_',
    '__',
    '~~',
    '\\',
    'a_b',
    '(c)',
    'é',
    '„x“',
    '😀',
    'http://a.b',
    '&#35;',
    '<a@b.c>',
    '漢',
  ),
  fc.string({ minLength: 1, maxLength: 4 }).filter((text) => !/\s/.test(text)),
)
const words = fc.array(word, { minLength: 1, maxLength: 3 }).map((all) => all.join(' '))

const address = fc.constantFrom('', 'x', 'https://a.b/c_d?e=1&f=2#g', 'a(b', 'a)b', '<a>', '\\*', 'ä', '&amp;', 'a*b*')
const link = fc.record({ href: address }).map((attrs): RichMark => ({ type: 'link', attrs }))
const marks = fc
  .record({
    code: fc.option(fc.constant<RichMark>({ type: 'code' }), { freq: 5 }),
    em: fc.option(fc.constant<RichMark>({ type: 'em' })),
    link: fc.option(link, { freq: 5 }),
    strike: fc.option(fc.constant<RichMark>({ type: 'strike' }), { freq: 5 }),
    strong: fc.option(fc.constant<RichMark>({ type: 'strong' })),
  })
  .map((all) => Object.values(all).filter((mark) => mark !== null))

const run = fc.record({ text: words, marks, isApart: fc.boolean() })

/** Spaces between runs have no marks, as those at the end of a mark cannot be written. */
function inline(runs: readonly { text: string; marks: RichMark[]; isApart: boolean }[]): RichNode[] {
  const nodes: RichNode[] = []
  const add = (text: string, list: readonly RichMark[]): void => {
    const last = nodes.at(-1)
    const isSame = JSON.stringify(last?.marks ?? []) === JSON.stringify(list)
    if (last && isSame) nodes[nodes.length - 1] = { ...last, text: `${last.text}${text}` }
    else nodes.push({ type: 'text', text, ...(list.length > 0 && { marks: list }) })
  }
  for (const [i, { text, marks: list, isApart }] of runs.entries()) {
    if (i > 0 && isApart) add(' ', [])
    add(text, list)
  }
  return nodes
}

const line = fc.array(run, { minLength: 1, maxLength: 4 }).map(inline)
const lines = fc
  .array(line, { minLength: 1, maxLength: 2 })
  .map((all) => all.flatMap((each, i) => (i === 0 ? each : [{ type: 'hard_break' }, ...each])))

const paragraph = lines.map((content): RichNode => ({ type: 'paragraph', content }))
const heading = fc
  .tuple(fc.integer({ min: 1, max: 6 }), line)
  .map(([level, content]): RichNode => ({ type: 'heading', ...(level > 1 && { attrs: { level } }), content }))
const codeBlock = fc
  .array(fc.oneof(word, fc.constantFrom('```', '  a', '\ta', '', '> a')), { minLength: 1, maxLength: 4 })
  .map((all) => all.join('\n'))
  .map((text): RichNode => ({ type: 'code_block', ...(text !== '' && { content: [{ type: 'text', text }] }) }))
/** All rows have as many cells, and the first one is the head. */
const table = fc.integer({ min: 1, max: 3 }).chain((width) => {
  const content = fc.option(line).map((inline) => [{ type: 'paragraph', ...(inline && { content: inline }) }])
  const row = (type: string): fc.Arbitrary<RichNode> =>
    fc
      .array(content, { minLength: width, maxLength: width })
      .map((cells) => ({ type: 'table_row', content: cells.map((inside) => ({ type, content: inside })) }))
  return fc
    .tuple(row('table_header'), fc.array(row('table_cell'), { maxLength: 2 }))
    .map(([head, rows]): RichNode => ({ type: 'table', content: [head, ...rows] }))
})
const rule = fc.constant<RichNode>({ type: 'horizontal_rule' })

const { blocks } = fc.letrec<{ blocks: RichNode[]; block: RichNode; item: RichNode }>((tie) => ({
  blocks: fc.array(tie('block'), { minLength: 1, maxLength: 3 }),
  block: fc.oneof(
    { maxDepth: 3 },
    paragraph,
    heading,
    codeBlock,
    rule,
    table,
    tie('blocks').map((content): RichNode => ({ type: 'blockquote', content })),
    fc
      .array(tie('item'), { minLength: 1, maxLength: 3 })
      .map((content): RichNode => ({ type: 'bullet_list', content })),
    fc
      .tuple(fc.constantFrom(0, 1, 9), fc.array(tie('item'), { minLength: 1, maxLength: 3 }))
      .map(
        ([order, content]): RichNode => ({ type: 'ordered_list', ...(order !== 1 && { attrs: { order } }), content }),
      ),
  ),
  item: fc.tuple(fc.option(paragraph), fc.array(tie('block'), { maxLength: 2 })).map(([first, rest]): RichNode => {
    // An empty paragraph shows only where it has to be there.
    const isNeeded = first === null && rest[0]?.type !== 'paragraph'
    return { type: 'list_item', content: [...(isNeeded ? [{ type: 'paragraph' }] : first ? [first] : []), ...rest] }
  }),
}))

test('a round trip changes nothing', async () => {
  await fc.assert(
    fc.property(blocks, (content) => {
      const markdown = toMarkdown({ content })
      expect(fromMarkdown(markdown).content, markdown).toEqual(content)
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

test('any text can be read, and what is written of it stays the same', async () => {
  const piece = fc.constantFrom(
    ...['\n', '\n', '\n\n', '  ', '    ', '\t', ' ', '> ', '- ', '1. ', '* ', '# ', '```', '***', '---', '|', '|--|'],
    ...[
      '*',
      '**',
      '_',
      '~~',
      '`',
      '[',
      '](b)',
      '![',
      '<',
      '>',
      '\\',
      '&nbsp;',
      '&lt;',
      'a',
      'b',
      '.',
      '[a]: b',
      'https://a.b',
    ],
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 20 }), (pieces) => {
      const once = toMarkdown(fromMarkdown(pieces.join('')))
      expect(toMarkdown(fromMarkdown(once))).toBe(once)
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

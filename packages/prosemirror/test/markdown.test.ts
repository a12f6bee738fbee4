/** Documents written out in both forms. `markdown-random.test.ts` has random ones. */
import type { RichMark, RichNode } from '@joinery/core'
import { describe, expect, test } from 'vitest'
import { fromHtml } from '../src/html.ts'
import { fromMarkdown, toHtml, toMarkdown } from '../src/markdown.ts'
import { makeDoc } from './editor.ts'

const text = (value: string, ...marks: (string | RichMark)[]): RichNode => ({
  type: 'text',
  text: value,
  ...(marks.length > 0 && { marks: marks.map((mark) => (typeof mark === 'string' ? { type: mark } : mark)) }),
})
const p = (...content: RichNode[]): RichNode => ({ type: 'paragraph', ...(content.length > 0 && { content }) })
const within = (type: string, ...content: RichNode[]): RichNode => ({ type, content })
const link = (href: string): RichMark => ({ type: 'link', attrs: { href } })

const MARKDOWN = `# Soup

Add **salt *and* pepper**, \`stock\` and [the rest](https://example.org/soup "Recipe").\\
Stir.

## Shopping

- Leek
  - Two
- Milk

3. Boil
4. Serve

> Good
>
> \`\`\`js
> const soup = 1
>
> eat(soup)
> \`\`\`

***

![A bowl](bowl.png)

| For | Litres |
| --- | --- |
| two | 1 |
`

const CONTENT: RichNode[] = [
  within('heading', text('Soup')),
  p(
    text('Add '),
    text('salt ', 'strong'),
    text('and', 'em', 'strong'),
    text(' pepper', 'strong'),
    text(', '),
    text('stock', 'code'),
    text(' and '),
    text('the rest', { type: 'link', attrs: { href: 'https://example.org/soup', title: 'Recipe' } }),
    text('.'),
    { type: 'hard_break' },
    text('Stir.'),
  ),
  { type: 'heading', attrs: { level: 2 }, content: [text('Shopping')] },
  within(
    'bullet_list',
    within('list_item', p(text('Leek')), within('bullet_list', within('list_item', p(text('Two'))))),
    within('list_item', p(text('Milk'))),
  ),
  {
    type: 'ordered_list',
    attrs: { order: 3 },
    content: [within('list_item', p(text('Boil'))), within('list_item', p(text('Serve')))],
  },
  within('blockquote', p(text('Good')), {
    type: 'code_block',
    attrs: { params: 'js' },
    content: [text('const soup = 1\n\neat(soup)')],
  }),
  { type: 'horizontal_rule' },
  p({ type: 'image', attrs: { src: 'bowl.png', alt: 'A bowl' } }),
  within(
    'table',
    within('table_row', within('table_header', p(text('For'))), within('table_header', p(text('Litres')))),
    within('table_row', within('table_cell', p(text('two'))), within('table_cell', p(text('1')))),
  ),
]

test('everything that Markdown knows is the same in both directions', () => {
  expect(toMarkdown({ content: CONTENT })).toBe(MARKDOWN)
  expect(fromMarkdown(MARKDOWN)).toEqual({ type: 'doc', content: CONTENT })
})

test('the field takes it, and importing the same again writes nothing', () => {
  const doc = makeDoc('a')
  doc.change(({ body }) => body.set(fromMarkdown(MARKDOWN)))
  expect(toMarkdown(doc.root.body.toJSON())).toBe(MARKDOWN)
  expect(doc.change(({ body }) => body.set(fromMarkdown(MARKDOWN)))).toBeUndefined()
})

test('names can be those of TipTap', () => {
  const markdown = '- **a** *b*\n\n```js\nc\n```\n'
  const { content } = fromMarkdown(markdown, { names: 'tiptap' })
  expect(content).toEqual([
    within('bulletList', within('listItem', p(text('a', 'bold'), text(' '), text('b', 'italic')))),
    { type: 'codeBlock', attrs: { language: 'js' }, content: [text('c')] },
  ])
  expect(toMarkdown({ content })).toBe(markdown)
})

test('what Markdown does not know shows as its text', () => {
  const comment = { type: 'comment', attrs: { id: '1' } }
  const content = [
    p(text('one ', 'underline'), text('wo', comment), text('rd')),
    within('callout', within('callout_title', text('Mind')), p(text('the gap'))),
    p(text('Ask '), { type: 'mention', attrs: { label: '@Ada' } }),
    p(),
  ]
  expect(toMarkdown({ content })).toBe('one word\n\nMind\n\nthe gap\n\nAsk @Ada\n')
})

test.each([
  ['*no* _emphasis_ and snake_case', '\\*no\\* \\_emphasis\\_ and snake_case'],
  ['# no heading', '\\# no heading'],
  ['1. no list', '1\\. no list'],
  ['- no list', '\\- no list'],
  ['+', '\\+'],
  ['> no quote', '\\> no quote'],
  ['---', '\\---'],
  ['| no | table', '\\| no | table'],
  ['<b>no HTML</b> &amp;', '\\<b>no HTML\\</b> \\&amp;'],
  ['![no](image) `code`', '!\\[no\\](image) \\`code\\`'],
  ['2 - 1 = 1 & so on', '2 - 1 = 1 & so on'],
])('%s stays text', (value, markdown) => {
  const content = [p(text(value))]
  expect(toMarkdown({ content })).toBe(`${markdown}\n`)
  expect(fromMarkdown(markdown).content).toEqual(content)
})

test.each([
  ['code of spaces alone', p(text('   ', 'code'))],
  ['code that ends with a space', p(text('# ', 'code'))],
  ['lines of code in a quote that end with spaces', within('blockquote', within('code_block', text('a  \n \n\nb ')))],
  ['code that ends with an empty line', within('code_block', text('a\n'))],
])('%s stays what it is in Markdown and HTML', (_, node) => {
  const content = [node]
  expect(fromMarkdown(toMarkdown({ content })).content).toEqual(content)
  expect(fromHtml(toHtml({ content })).content).toEqual(content)
})

test('marks between letters and signs', () => {
  const content = [p(text('a'), text('(b)', 'strong'), text('c'), text('d', 'em'))]
  expect(fromMarkdown(toMarkdown({ content })).content).toEqual(content)
})

describe('input from people', () => {
  const html = '<img src=x onerror=alert(1)>\n\n<script>alert(1)</script>'

  test('HTML is text', () => {
    expect(fromMarkdown(html).content).toEqual([
      p(text('<img src=x onerror=alert(1)>')),
      p(text('<script>alert(1)</script>')),
    ])
    expect(toHtml(fromMarkdown(html))).not.toContain('<script')
  })

  test.each(['javascript:alert(1)', 'JavaScript:alert(1)', 'java&#10;script:alert(1)', '<&#1;javascript:alert(1)>'])(
    'a link to %s is none that browsers run',
    (address) => {
      const run = (link: string): boolean => new URL(link, 'https://example.org').protocol === 'javascript:'
      const read = JSON.stringify(fromMarkdown(`[a](${address})`))
      for (const [, href] of read.matchAll(/"href":"([^"]*)"/g)) expect(run(href as string)).toBe(false)
    },
  )

  test.each(['javascript:alert(1)', ' java\nscript:alert(1)', '\u0001javascript:alert(1)'])(
    'such a link in a document is left out: %j',
    (href) => {
      expect(toMarkdown({ content: [p(text('a', link(href)))] })).toBe('a\n')
    },
  )

  test('too many levels are refused', () => {
    expect(() => fromMarkdown(`${'> '.repeat(200)}a`)).toThrow(
      expect.objectContaining({ code: 'CORE_LIMIT_EXCEEDED' }) as Error,
    )
    expect(toMarkdown(fromMarkdown(`${'> '.repeat(40)}a`))).toBe(`${'> '.repeat(40)}a\n`)
  })
})

test('HTML has the same content', () => {
  expect(toHtml(fromMarkdown('```js\na < b\n```'))).toBe('<pre><code class="language-js">a &lt; b</code></pre>\n')
  expect(toHtml({ content: [p(text('a & b', 'strong'), text(' c', link('https://example.org/?a=1&b=2')))] })).toBe(
    '<p><strong>a &amp; b</strong> <a href="https://example.org/?a=1&amp;b=2">c</a></p>\n',
  )
})

test('lists of tasks are those of TipTap', () => {
  const task = (value: string, checked: boolean, ...more: RichNode[]): RichNode => ({
    type: 'taskItem',
    ...(checked && { attrs: { checked } }),
    content: [{ type: 'paragraph', content: [{ type: 'text', text: value }] }, ...more],
  })
  const inner = { type: 'taskList', content: [task('eggs', true)] }
  const bullets = { type: 'bulletList', content: [{ ...task('[x] text', false), type: 'listItem' }] }
  const content = [{ type: 'taskList', content: [task('Shop', false, inner), task('Cook', true)] }, bullets]
  const markdown = toMarkdown({ content })
  expect(markdown).toBe('- [ ] Shop\n  - [x] eggs\n- [x] Cook\n\n+ \\[x\\] text\n')
  expect(fromMarkdown(markdown, { names: 'tiptap' }).content).toEqual(content)
  expect(JSON.stringify(fromMarkdown('- [ ] Shop'))).toContain('[ ] Shop')
  const empty = { type: 'taskItem', content: [{ type: 'paragraph' }] }
  const begun = [{ type: 'taskList', content: [task('Shop', true), empty] }]
  expect(fromMarkdown(toMarkdown({ content: begun }), { names: 'tiptap' }).content).toEqual(begun)
})

test.each(['horizontal_rule', 'image', 'blockquote', 'bullet_list', 'list_item', 'table', 'table_row', 'table_cell'])(
  'text that stands directly in a %s shows',
  (type) => {
    const node = within(type, text('kept'))
    const row = (child: RichNode) => within('table', within('table_row', child))
    const places = [
      node,
      within('bullet_list', node),
      within('table', node),
      row(node),
      row(within('table_cell', node)),
    ]
    for (const place of places) expect(toHtml({ content: [place] })).toContain('kept')
  },
)

test('exports the id of a mention without a label', () => {
  const mention = { type: 'mention', attrs: { id: 'ada', label: null } }
  expect(toMarkdown({ content: [p(text('Ask '), mention)] })).toBe('Ask ada\n')
})

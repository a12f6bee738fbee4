// Integration test: many random inputs.
import { CoreError, type RichDocument, type RichMark, type RichNode } from '@joinery/core'
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { fromHtml } from '../src/html.ts'
import { fromMarkdown, toHtml, toMarkdown } from '../src/markdown.ts'

const text = (value: string, ...marks: string[]): RichNode => ({
  type: 'text',
  text: value,
  ...(marks.length > 0 && { marks: marks.map((type): RichMark => ({ type })) }),
})
const p = (...content: RichNode[]): RichNode => ({ type: 'paragraph', ...(content.length > 0 && { content }) })
const within = (type: string, ...content: RichNode[]): RichNode => ({ type, content })
const item = (...content: RichNode[]): RichNode => within('list_item', ...content)

const cases: readonly (readonly [name: string, html: string, ...content: RichNode[]])[] = [
  ['a formula', '<math><mi>x</mi><mo>=</mo><mn>2</mn><annotation>x = 2</annotation></math>', p(text('x=2'))],
  ['a formula of KaTeX, once', '<span class="katex-mathml"><math><mi>x</mi></math></span><span>x</span>', p(text('x'))],
  ['the text of a field', 'Note: <textarea>mine</textarea>', p(text('Note: mine'))],
  [
    'paragraphs, without the blanks of the source',
    '<p>\n  one\n  two </p>\n<p> three</p>',
    p(text('one two')),
    p(text('three')),
  ],
  ['text without any element', 'one &amp; <b>two</b>', p(text('one & '), text('two', 'strong'))],
  [
    'a whole page',
    '<!doctype html><head><title>T</title><style>p{}</style></head><body><div>one<p>two</p>three</div>',
    p(text('one')),
    p(text('two')),
    p(text('three')),
  ],
  ['an empty line', '<p>one</p><p><br></p><p></p><p>two<br></p>', p(text('one')), p(), p(), p(text('two'))],
  ['breaks', 'one<br> two<br><br>', p(text('one'), { type: 'hard_break' }, text('two'), { type: 'hard_break' })],
  [
    'headings',
    '<h1>One</h1><h3><em>Two</em></h3>',
    within('heading', text('One')),
    { ...within('heading', text('Two', 'em')), attrs: { level: 3 } },
  ],
  [
    'lists that stand between items instead of in them',
    '<ul><li>one</li><ul><li>two</li></ul><li><p>three</p></li></ul>',
    within('bullet_list', item(p(text('one')), within('bullet_list', item(p(text('two'))))), item(p(text('three')))),
  ],
  [
    'numbered lists',
    '<ol start=3><li>three</ol>',
    { ...within('ordered_list', item(p(text('three')))), attrs: { order: 3 } },
  ],
  [
    'code',
    '<pre><code class="hljs language-js">a\n  b\n</code></pre>',
    { ...within('code_block', text('a\n  b')), attrs: { params: 'js' } },
  ],
  ...[
    '<div>a</div><div></div><div> b</div>',
    '<div>a</div>\n<div>\n</div>\n<div> b</div>\n',
    'a<div><br></div> b',
    '<code><div><span>a</span><br></div><div><br></div><div><div> b</div></div></code>',
  ].map((lines) => [`code lines in ${lines}`, `<pre>${lines}</pre>`, within('code_block', text('a\n\n b'))] as const),
  [
    'tables',
    '<table><caption>Sizes</caption><tr><th>a<th colspan=2>b</tr><tbody><tr><td>c<td></tbody></table>',
    p(text('Sizes')),
    within(
      'table',
      within('table_row', within('table_header', p(text('a'))), {
        ...within('table_header', p(text('b'))),
        attrs: { colspan: 2 },
      }),
      within('table_row', within('table_cell', p(text('c'))), within('table_cell', p())),
    ),
  ],
  [
    'the spaces of code',
    '<code> a  </code>\n b <code># </code>',
    p(text(' a  ', 'code'), text(' b '), text('# ', 'code')),
  ],
  [
    'what Google Docs writes',
    '<meta charset="utf-8"><b style="font-weight:normal;" id="docs-internal-guid-1"><p dir="ltr"><span style="font-weight:700;font-style:normal">One</span><span style="font-weight:400;"> two</span></p><br></b>',
    p(text('One', 'strong'), text(' two')),
  ],
  [
    'what Word writes',
    '<p class=MsoNormal><b><span lang=DE>One<o:p></o:p></span></b></p><!--[if gte mso 9]><xml></xml><![endif]-->',
    p(text('One', 'strong')),
  ],
  [
    'blocks in a link',
    '<a href="https://a.b"><p>one</p></a>',
    p({ ...text('one'), marks: [{ type: 'link', attrs: { href: 'https://a.b' } }] }),
  ],
  [
    'nothing that runs',
    '<a href="java\nscript:x()">one</a><script>two</script><img src="javascript:x()" alt="three" onerror="x()">',
    p(text('onethree')),
  ],
  ['nothing at all', ' <!-- x --> ', p()],
]

test.each(cases)('reads %s', (_, html, ...content) => {
  expect(fromHtml(html).content).toEqual(content)
})

test('reads with the names of TipTap', () => {
  const { content } = fromHtml('<ul><li><b>one</b></li></ul>', { names: 'tiptap' })
  expect(JSON.stringify(content)).toContain('"type":"bulletList","content":[{"type":"listItem"')
})

test('refuses what is nested too deeply, and reads long pages in time', () => {
  for (const begin of ['', '<pre>']) {
    expect(() => fromHtml(begin + '<span>'.repeat(100_000)), begin).toThrow(CoreError)
    expect(() => fromHtml(begin + '<div>'.repeat(100_000)), begin).toThrow(CoreError)
  }
  const { content } = fromHtml(`<p>${'<b>word</b> and '.repeat(50_000)}</p>`.concat('<p>x</p>'.repeat(50_000)))
  expect(content).toHaveLength(50_001)
})

test('reads what is written of Markdown as that is', async () => {
  const pieces = [
    '# ',
    '\n',
    '\n\n',
    '- ',
    '1. ',
    '> ',
    '**',
    '*',
    '~~',
    '`',
    '[a](b)',
    '![c](d)',
    '```\n',
    '---\n',
    'word',
    ' ',
    '    ',
    '|a|b|\n|-|-|\n',
  ]
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces), { maxLength: 30 }), (all) => {
      const document = fromMarkdown(all.join(''))
      const read = fromHtml(toHtml(document))
      const blanksAsOne = (of: RichDocument): string => toMarkdown(of).replace(/ +/g, ' ')
      expect(blanksAsOne(read), all.join('')).toBe(blanksAsOne(document))
      expect(fromHtml(toHtml(read))).toEqual(read)
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

test('puts the footer of a table last', () => {
  const { content } = fromHtml('<table><thead><tr><th>head<tfoot><tr><td>total<tbody><tr><td>row</table>')
  expect(toMarkdown({ content }).match(/\w+/g)).toEqual(['head', 'row', 'total'])
})

test.each(['<h1><pre>x</pre></h1>', '<h1><div><h2>x</h2></div></h1>'])('%s keeps its text', (html) => {
  expect(fromHtml(html).content).toMatchObject([{ type: 'heading', content: [text('x')] }])
})

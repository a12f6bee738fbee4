/** Markdown as other programs save it. */
import { expect, test } from 'vitest'
import { fromMarkdown, toMarkdown } from '../src/markdown.ts'
import { node, p, text, within } from './markdown-nodes.ts'

const title = within('heading', 'Soup')
const code = (params: string, source: string) => node('code_block', { params }, source)

test.each([
  ['a byte order mark', '\uFEFF# Soup\r\n', [title]],
  ['a space before the language', '```  js x\na\n```', [code('js', 'a')]],
  ['escapes in the language', '```c\\+&#43;\na\n```', [code('c++', 'a')]],
  ['YAML', '---\n# c\na b: 1\n\ntags:\n- x\n---\n# Soup', [code('yaml', '# c\na b: 1\n\ntags:\n- x'), title]],
  ['YAML from Windows', '\uFEFF---\r\na: |\r\n  ---\r\n...\r\n# Soup', [code('yaml', 'a: |\n  ---'), title]],
  ['TOML', '+++\na = 1\n[b]\nc = [\n  2,\n]\n+++', [code('toml', 'a = 1\n[b]\nc = [\n  2,\n]')]],
  ['a mark within itself', '*a *b* c*', [p(text('a b c', 'em'))]],
  ['an image within a description', '![a\n![*b*](y)](x)', [p(node('image', { src: 'x', alt: 'a b' }))]],
])('reads %s', (_, markdown, content) => {
  expect(fromMarkdown(markdown).content).toEqual(content)
})

test.each(['---\nSoup\n---', '---\n\nNote: hot\n\n---', '---\na: 1', '---\n# Soup\n---', '---\na: 1\n\nProse.\n\n---'])(
  '%j begins with a rule',
  (markdown) => expect(fromMarkdown(markdown).content[0]).toEqual({ type: 'horizontal_rule' }),
)

test('exported text is not taken for front matter', () => {
  const content = [p('+++'), p('a = 1'), p('+++')]
  expect(fromMarkdown(toMarkdown({ content })).content).toEqual(content)
})

test.each([
  ['See https://example.com/a%20b.', 'See [https://example.com/a%20b](https://example.com/a%20b).'],
  ['(www.example.com/a)', '([www.example.com/a](http://www.example.com/a))'],
  ['ann@example.com', '[ann@example.com](mailto:ann@example.com)'],
  ['README.md, //example.com, www. and `www.example.com`', 'README.md, //example.com, www. and `www.example.com`'],
])('finds the addresses in %s only on request', (markdown, linked) => {
  expect(toMarkdown(fromMarkdown(markdown, { autolinks: true }))).toBe(`${linked}\n`)
  expect(toMarkdown(fromMarkdown(markdown))).toBe(`${markdown}\n`)
})

/** Tables and nested blocks are exported whole. */
import type { Attributes, RichNode } from '@joinery/core'
import { expect, test } from 'vitest'
import { fromHtml } from '../src/html.ts'
import { fromMarkdown, toHtml, toMarkdown } from '../src/markdown.ts'
import { node, p, within } from './markdown-nodes.ts'

const th = (text: string, attrs?: Attributes) => node('table_header', attrs, p(text))
const td = (text: string, attrs?: Attributes) => node('table_cell', attrs, p(text))
const table = (...rows: RichNode[][]) => within('table', ...rows.map((cells) => within('table_row', ...cells)))

const merged = table(
  [th('a'), th('b'), th('c')],
  [td('d', { colspan: 2, rowspan: 2 }), td('e')],
  [td('f')],
  [td('g'), td('h', { rowspan: 2 }), td('i')],
  [td('j'), td('k')],
)

test('cells beside merged ones stay in their columns in Markdown', () => {
  expect(toMarkdown({ content: [merged] })).toBe(
    '| a | b | c |\n| --- | --- | --- |\n| d |  | e |\n|  |  | f |\n| g | h | i |\n| j |  | k |\n',
  )
})

test('HTML keeps the merged cells of each table', () => {
  const content = [table([th('a')]), within('bullet_list', within('list_item', p(), merged)), merged]
  expect(fromHtml(toHtml({ content })).content).toEqual(content)
})

test('a head that spans rows is in the same row group as these', () => {
  const content = [table([th('a', { rowspan: 2 }), th('b')], [td('c')])]
  expect(toHtml({ content }).replaceAll('\n', '')).toBe(
    '<table><tr><th rowspan="2">a</th><th>b</th></tr><tr><td>c</td></tr></table>',
  )
})

test('dropping an empty row shortens the cells that span it', () => {
  const { content } = fromHtml('<table><tr><td rowspan=2>a<td rowspan=3>b<tr><tr><td>c</table>')
  expect(content).toEqual([table([td('a'), td('b', { rowspan: 2 })], [td('c')])])
})

test('invalid spans and alignments neither enlarge the output nor get into it', () => {
  const content = [table([th('a', { colspan: 1e9, rowspan: 1e9 }), th('b', { colspan: -1, align: 'left;top:0' })])]
  expect(toMarkdown({ content })).toBe('| a | b |\n| --- | --- |\n')
  expect(toHtml({ content })).toContain('<th colspan="1000">a</th>\n<th>b</th>')
})

test.each(['basic', 'tiptap'] as const)('columns keep their alignment with %s names', (names) => {
  const markdown = '| a | b | c | d |\n| :--- | :---: | ---: | --- |\n| 1 | 2 | 3 | 4 |\n'
  const document = fromMarkdown(markdown, { names })
  expect(toMarkdown(document)).toBe(markdown)
  expect(fromHtml(toHtml(document), { names })).toEqual(document)
})

test('HTML aligns each cell by itself', () => {
  const content = [table([th('a', { align: 'center' })], [td('b')], [td('c', { align: 'right' })])]
  expect(fromHtml(toHtml({ content })).content).toEqual(content)
  expect(fromHtml('<table><tr><th align=CENTER>a<tr><td>b<tr><td style="text-align: right">c').content).toEqual(content)
})

test('the blocks below an empty task stay blocks', () => {
  const tasks = (...blocks: RichNode[]) => within('taskList', within('taskItem', ...blocks))
  for (const block of [tasks(p('a')), within('codeBlock', 'a')]) {
    const content = [tasks(p(), block)]
    expect(fromMarkdown(toMarkdown({ content }), { names: 'tiptap' }).content).toEqual(content)
  }
})

const nested = (depth: number): RichNode[] =>
  depth === 0 ? [] : [within('bullet_list', within('list_item', p('a'), ...nested(depth - 1)))]

test.each([50, 200])('HTML has all of a list that is %i deep', (depth) => {
  const content = [...nested(depth), p('end')]
  expect(JSON.stringify(fromHtml(toHtml({ content })).content)).toBe(JSON.stringify(content))
})

test('what is too deep for HTML is refused', () => {
  expect(() => toHtml({ content: nested(300) })).toThrow(
    expect.objectContaining({ code: 'CORE_LIMIT_EXCEEDED' }) as Error,
  )
})

test.each(['- [x] done\n- note\n', '1. [x] done\n2. [ ] *open*\n', '1. \\[x\\]*y*\n'])(
  'the boxes in %j come back',
  (markdown) => {
    for (const names of ['tiptap', 'milkdown'] as const)
      expect(toMarkdown(fromMarkdown(markdown, { names }))).toBe(markdown)
  },
)

test('an unknown inline leaf separates words, and adds no other space', () => {
  const leaf = within('unknown')
  expect(toMarkdown({ content: [p(leaf, 'a', leaf, leaf, 'b ', leaf, 'c', leaf, '.')] })).toBe('a b c.\n')
  expect(toMarkdown({ content: [within('codeBlock', 'a', leaf, 'b', within('hardBreak'), 'c')] })).toBe(
    '```\na b\nc\n```\n',
  )
})

/** HTML as other programs save it. */
import { expect, test } from 'vitest'
import { type FromHtmlOptions, fromHtml } from '../src/html.ts'
import { toMarkdown } from '../src/markdown.ts'
import { p } from './markdown-nodes.ts'

const read = (html: string, options?: FromHtmlOptions) => toMarkdown(fromHtml(html, options)).trimEnd()
const word = (marker: string, text: string, level = 1, list = 0) =>
  `<p style='mso-list:\nl${list} level${level} lfo1'><![if !supportLists]><span><span style='mso-list:\nIgnore'>${marker}<span>&nbsp; </span></span></span><![endif]>${text}<o:p></o:p></p>\n`

test('a byte order mark is not text', () => {
  expect(fromHtml('\uFEFF<!doctype html><p>a</p>').content).toEqual([p('a')])
})

test("Word's styles for other scripts neither set nor unset a mark", () => {
  const marked = `<b style='mso-bidi-font-weight:\nnormal'>a</b> <i style='mso-bidi-font-style:normal'>b</i>`
  expect(read(`${marked} <span style='color:red;mso-bidi-font-weight:bold'>c</span>`)).toBe('**a** *b* c')
})

test.each([
  ['levels', [word('·', 'a'), word('o', '<b>b</b>', 2), word('·', 'c')], '- a\n  - **b**\n- c'],
  ['numbers', [word('1.', 'a'), word('a)', 'b', 2), '<p>c</p>', word('2.', 'd')], '1. a\n   1. b\n\nc\n\n2. d'],
  ['neighbours', [word('·', 'a'), word('1.', 'b', 1, 1), word('1.', 'c', 1, 2)], '- a\n\n1. b\n\n1) c'],
  ['skipped levels', [word('·', 'a', 2), word('·', 'b', 4), word('·', 'c', 2)], '- a\n  - b\n- c'],
])('reads the lists of Word: %s', (_, parts, markdown) => {
  expect(read(`<div>${parts.join('')}</div>`)).toBe(markdown)
})

test.each([
  ['TipTap', '<li data-type=taskItem data-checked=true><div><p>a</div><li data-type=taskItem data-checked=false>b'],
  ['GitHub', '<li><input type=checkbox checked disabled> a<li>\n<p><input type=checkbox> b'],
  ['ARIA', '<li role=checkbox aria-checked=true><p>a<li role=checkbox aria-checked=false><p>b'],
])('reads the tasks of %s', (_, items) => {
  const html = `<ul>${items}</ul>`
  expect(read(html, { names: 'tiptap' })).toBe('- [x] a\n- [ ] b')
  expect(read(html)).toBe('- \\[x\\] a\n- \\[ \\] b')
  expect(read(html, { names: 'tiptap', tasks: false })).toBe(read(html))
})

test.each([
  ['<ul><li><input type=checkbox checked>a<li>b', '- [x] a\n- b'],
  ['<ol><li><input type=checkbox checked>a', '1. [x] a'],
  ['<ul><li><ul><li><input type=checkbox>a', '+ - [ ] a'],
  ['<ul><li>a <input type=checkbox>', '- a'],
  ['<ul><li>[x] a', '- \\[x\\] a'],
])('the outer list of %s is not a task list', (html, markdown) => {
  expect(fromHtml(html, { names: 'tiptap' }).content[0]?.type).not.toBe('taskList')
  expect(read(html, { names: 'tiptap' })).toBe(markdown)
})

// Release test: sends about 150 requests.
/** Reads, edits and writes back texts as Milkdown and BlockNote store them. */
import { type Attributes, type RichNode, richText } from '@joinery/core'
import { fromMarkdown, toHtml, toMarkdown } from '@joinery/prosemirror/markdown'
import { describe, expect, test } from 'vitest'
import { node, p, text, within } from '../../../prosemirror/test/markdown-nodes.ts'
import { op, Requests } from './requests.ts'

const block = (id: string, own: RichNode, ...children: RichNode[]): RichNode =>
  node('blockContainer', { id }, own, ...(children.length > 0 ? [within('blockGroup', ...children)] : []))
const row = (words: string) => within('tableRow', within('tableCell', within('tableParagraph', words)))
const item = (attrs: Attributes, words: string) => node('list_item', { ...attrs, spread: false }, p(words))

const blocknote = {
  content: [
    within(
      'blockGroup',
      block('1', node('heading', { level: 2 }, 'Title'), block('2', p('Elder')), block('3', p('Younger'))),
      block('4', within('bulletListItem', 'Item'), block('5', node('numberedListItem', { start: 3 }, 'Third'))),
      block('6', node('checkListItem', { checked: true }, text('Done', 'bold'))),
      block('7', within('toggleListItem', 'Toggle')),
      block('8', within('quote', 'Quote')),
      block('9', within('divider')),
      block('10', node('image', { url: '/i.png', caption: 'Caption', previewWidth: 80 })),
      block('11', node('video', { url: '/v.mp4', name: 'Film' })),
      block('12', within('table', row('Head'), row('Cell'))),
      block('13', p('Last words')),
    ),
  ],
  parts: [
    '## Title',
    'Elder',
    'Younger',
    '- Item\n\n  3. Third\n\n- [x] **Done**\n\n- Toggle',
    '> Quote',
    '***',
    '![](/i.png "Caption")',
    '[Film](/v.mp4)',
    '| Head |\n| --- |\n| Cell |',
    'Last words',
  ],
}

const milkdown = {
  content: [
    p('First', node('hardbreak', { isInline: true }), 'Second', within('hardbreak'), 'Third'),
    p(text('Slanted', 'emphasis'), ' ', text('Code', 'inlineCode'), ' ', text('Struck', 'strike_through')),
    within('hr'),
    within('bullet_list', item({ checked: true }, 'Done'), item({ checked: false }, 'Open'), item({}, 'Note')),
    within(
      'table',
      within('table_header_row', node('table_header', { alignment: 'right' }, p('Head'))),
      within('table_row', node('table_cell', { alignment: 'right' }, p('Cell'))),
    ),
    p('Claim', node('footnote_reference', { label: '1' }), ' Tag ', node('html', { value: '<wbr>' })),
    node('footnote_definition', { label: '1' }, p('Source')),
    p('Left', within('unknown'), 'Right'),
    p('Last words'),
  ],
  parts: [
    'First Second\\\nThird',
    '*Slanted* `Code` ~~Struck~~',
    '***',
    '- [x] Done\n- [ ] Open\n- Note',
    '| Head |\n| ---: |\n| Cell |',
    'Claim\\[1\\] Tag \\<wbr>',
    '\\[1\\] Source',
    'Left Right',
    'Last words',
  ],
}

async function written(content: RichNode[], value: Attributes): Promise<RichNode> {
  const at = new Requests({ body: richText() }, ({ body }) => body.set({ type: 'doc', content }))
  await at.send([op(['body'], 'richtext', 'set', value)])
  return at.device.root.body.toJSON()
}

const joined = (parts: readonly string[]): string => `${parts.join('\n\n')}\n`
const all = (each: RichNode): RichNode[] => [each, ...(each.content ?? []).flatMap(all)]

describe.each([
  ['blocknote', blocknote],
  ['milkdown', milkdown],
] as const)('%s', (names, { content, parts }) => {
  const markdown = joined(parts)

  test('exports its standard nodes and marks', () => {
    expect(toMarkdown({ content })).toBe(markdown)
  })

  test('imports them, with set() and by request', async () => {
    const imported = fromMarkdown(markdown, { names })
    expect(toMarkdown(imported)).toBe(markdown)
    expect(
      all({ type: 'doc', content })
        .map(({ type }) => type)
        .concat('tableHeader'),
    ).toEqual(expect.arrayContaining(all(imported).map(({ type }) => type)))
    expect(await written([p()], { markdown, names })).toEqual(imported)
    expect(await written([...imported.content], { markdown })).toEqual(imported)
  })

  test.each([
    ['markdown', toMarkdown],
    ['html', toHtml],
  ])('a word replaced in %s changes nothing else', async (format, render) => {
    for (const [word] of markdown.matchAll(/[A-Z]\w+/g)) {
      const expected = JSON.parse(JSON.stringify(content).replace(new RegExp(`\\b${word}\\b`), 'zzz'))
      const result = await written(content, { [format]: render({ content }).replace(word, 'zzz') })
      expect.soft(result.content, word).toEqual(expected)
    }
  })

  test('blocks are added, deleted, moved, split and ticked', async () => {
    const edits = parts.flatMap((part, i) => [
      parts.toSpliced(i, 0, '*New*'),
      parts.toSpliced(i, 0, '1. New\n   - [ ] Inner'),
      parts.toSpliced(i, 1),
      [part, ...parts.toSpliced(i, 1)],
      [...parts.toSpliced(i, 1), part],
    ])
    const others = [
      markdown.replace('[x]', '[ ]'),
      markdown.replace('[x] ', ''),
      markdown.replace('Last ', 'Last\n\n'),
      markdown.replace('Cell |', 'Cell |\n| More |'),
    ]
    for (const edited of [...edits.map(joined), ...others]) {
      const result = await written(content, { markdown: edited })
      expect.soft(toMarkdown(result)).toBe(edited)
      const ids = all(result).flatMap(({ attrs }) => attrs?.id ?? [])
      expect.soft(ids, edited).toEqual([...new Set(ids)])
    }
  })
})

test('a new BlockNote block has a stored container, in which editors store its id', async () => {
  const [first, last] = [block('1', p('a')), block('2', p('c'))]
  const { content } = await written([within('blockGroup', first, last)], { markdown: 'a\n\nb\n\nc' })
  expect(content).toEqual([within('blockGroup', first, within('blockContainer', p('b')), last)])
})

test('a block inserted between the children of a BlockNote paragraph joins them', async () => {
  const family = (...added: RichNode[]) => [
    within('blockGroup', block('1', p('a'), block('2', p('b')), ...added, block('3', p('d')))),
  ]
  const { content } = await written(family(), { markdown: 'a\n\nb\n\nc\n\nd' })
  expect(content).toEqual(family(within('blockContainer', p('c'))))
})

test.each([
  ['child', block('2', p('b'), block('3', p())), '- a\n\nb'],
  ['parent', block('2', p(), block('3', p('b'))), '- a\n\nb'],
])('outdenting a BlockNote block with an empty %s repeats no id', async (_, child, markdown) => {
  const result = await written([within('blockGroup', block('1', within('bulletListItem', 'a'), child))], { markdown })
  const ids = all(result).flatMap(({ attrs }) => attrs?.id ?? [])
  expect(ids).toEqual([...new Set(ids)])
  expect(toMarkdown(result)).toBe(`${markdown}\n`)
})

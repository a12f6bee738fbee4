/**
 * Markdown, HTML and ProseMirror JSON that are written over a rich text: what they change, and what they leave alone.
 */

import {
  actorId,
  Doc,
  defineSchema,
  HybridClock,
  type RichNode,
  type RichText,
  replicaId,
  richText,
  type Struct,
  specOf,
} from '@joinery/core'
import { suggest, suggestions } from '@joinery/core/suggestions'
import { fromMarkdown, toMarkdown } from '@joinery/prosemirror/markdown'
import { expect, test } from 'vitest'
import { FORMATS, type Format } from '../../src/api/rich-text-formats.ts'
import { readRichText, writeRichText } from '../../src/content/rich-text/converters.ts'

const schema = defineSchema({ body: richText() })
const actor = (name: string) => ({ id: actorId(replicaId(name), new Uint8Array(12)), clock: new HybridClock(() => 0) })
const stored = (doc: Pick<Doc, 'field'>) => doc.field('body', specOf<Struct>('struct'))

function textOf(content: readonly RichNode[] | string) {
  const doc = new Doc({ schema, actor: actor('app'), incarnation: 'one' })
  const edit = (mutate: (body: RichText) => void) => doc.change(({ body }) => mutate(body))
  edit((body) => body.set(typeof content === 'string' ? fromMarkdown(content) : { content }))
  /** Reads the text, lets others edit it, and writes an edit of what was read. Returns the change. */
  const revise = (format: Format, change: (read: string) => string, meanwhile?: (body: RichText) => void) => {
    const seen = stored(Doc.load(doc.snapshot(), { actor: actor('past') }))
    const read = readRichText(seen, format)
    const sent = format === 'prosemirror' ? JSON.parse(change(JSON.stringify(read))) : change(read as string)
    if (meanwhile) edit(meanwhile)
    return doc.change(() => writeRichText(stored(doc), meanwhile ? seen : stored(doc), { [format]: sent }))
  }
  return { doc, body: doc.root.body, edit, revise, markdown: () => toMarkdown(doc.root.body.toJSON()) }
}

const words = (text: string, ...marks: RichNode[]): RichNode => ({ type: 'text', text, ...(marks[0] && { marks }) })
const p = (...content: RichNode[]): RichNode => ({ type: 'paragraph', ...(content[0] && { content }) })
const comment = { type: 'comment', attrs: { id: 'c1' } }
const centred = (...content: RichNode[]): RichNode => ({ ...p(...content), attrs: { textAlign: 'center' } })
const cell = (...content: RichNode[]): RichNode => ({ type: 'tableCell', attrs: { colwidth: [80] }, content })

const PAGE: RichNode[] = [
  { type: 'heading', attrs: { level: 1, id: 'top' }, content: [words('Plan')] },
  centred(
    words('Ask '),
    { type: 'mention', attrs: { id: '7', label: 'Ann' } },
    words(' about '),
    words('the old budget', comment),
    words(' today.  '),
  ),
  p(),
  { type: 'video', attrs: { src: 'https://example.com/v' } },
  {
    type: 'callout',
    attrs: { tone: 'warn' },
    content: [
      p(words('Careful', { type: 'underline' })),
      p(words('See docs', { type: 'link', attrs: { href: 'https://example.com', target: '_top' } })),
    ],
  },
  { type: 'taskList', content: [{ type: 'taskItem', attrs: { id: 't' }, content: [p(words('Call'))] }] },
  { type: 'table', content: [{ type: 'tableRow', content: [cell(p(words('one')), p(words('two'))), cell(p())] }] },
]

test.each(FORMATS)('%s that is written back unchanged writes nothing', (format) => {
  expect(textOf(PAGE).revise(format, (read) => read)).toBeUndefined()
})

test.each(FORMATS)('edits in %s leave alone what it cannot express', (format) => {
  const { body, revise } = textOf(PAGE)
  const edit = (text: string) =>
    text
      .replace('Plan', 'Plans')
      .replace('old', 'new')
      .replace('Careful', 'Watch')
      .replace('See docs', 'See our docs')
      .replace('two', 'three')
      .replace('example.com"', 'example.org"')
      .replace('example.com)', 'example.org)')
  const wanted = JSON.parse(edit(JSON.stringify(body.toJSON())))
  revise(format, edit)
  expect(body.toJSON()).toEqual(wanted)
})

test('hidden parts go with their block when it is split, moved or deleted, and new blocks stay inside them', () => {
  const { body, revise } = textOf(PAGE)
  revise('markdown', (read) =>
    read.replace(' about ', '\n\nabout ').replace('Careful\n', 'Careful\n\nVery\n').replace('[ ]', '[x]'),
  )
  const { content } = body.toJSON()
  expect(content[2]).toEqual(centred(words('about '), words('the old budget', comment), words(' today.  ')))
  expect(content[5]?.content?.map((node) => node.content?.[0]?.text)).toEqual(['Careful', 'Very', 'See docs'])
  expect(content[6]?.content?.[0]?.attrs).toEqual({ id: 't', checked: true })
  revise('markdown', (read) => `about the old budget today.\n\n${read.replace('about the old budget today.\n\n', '')}`)
  expect(body.toJSON().content.slice(0, 3)).toEqual([content[2], content[0], content[1]])
  revise('markdown', (read) => read.replace('Ask Ann\n\n', ''))
  expect(body.toJSON().content).toEqual([content[2], content[0], ...content.slice(3)])
})

test('suggestions stay open', () => {
  const { body, edit, revise, markdown } = textOf('One two three.\n\nFour five.')
  edit((text) => suggest(text, { by: 'ann', atMs: 0 }).insert(4, 'and a half '))
  revise('markdown', (read) => `# New\n\n${read.replace('One', 'First').replace('three', 'third')}`)
  expect(markdown()).toBe('# New\n\nFirst two third.\n\nFour five.\n')
  edit(() => suggestions(body).accept())
  expect(markdown()).toContain('First and a half two third.')
})

test('what others have typed, formatted and deleted since stays', () => {
  const { revise, markdown } = textOf('Boil water and add salt.\n\nDrop this.\n\nGone already.\n\n- a\n- b')
  revise(
    'markdown',
    (read) =>
      read
        .replace('Boil', 'Heat')
        .replace('salt', '**pepper**')
        .replace('Drop this.\n\n', '')
        .replace('- b', '- b\n- c'),
    (body) => {
      body.insert(body.length, '!')
      body.deleteBlocks(37, 37)
      body.insert(29, ' keep')
      body.insert(5, 'cold ')
      body.mark(10, 15, 'em')
    },
  )
  expect(markdown()).toBe('Heat cold *water* and add **pepper**.\n\nkeep\n\n- a\n- b!\n- c\n')
})

test('typing that arrives afterwards keeps its place between two edits', () => {
  const { doc, revise, markdown } = textOf('Boil water and add salt.')
  const offline = Doc.load(doc.snapshot(), { schema, actor: actor('offline') })
  const typed = offline.change(({ body }) => body.insert(15, 'then '))
  revise('html', (read) => read.replace('Boil', 'Heat').replace('salt', 'pepper'))
  doc.apply(typed!)
  expect(markdown()).toBe('Heat water and then add pepper.\n')
})

test('new nodes are named as those in the text', () => {
  const { body, revise } = textOf([p(words('a', { type: 'bold' }))])
  revise('markdown', (read) => `${read}\n- *b*`)
  expect(JSON.stringify(body.toJSON())).toMatch(/bulletList.*listItem.*italic/)
})

test.each([
  ['salt\n\n1.\n\n***\n\nend', '1.\n\nsalt\n\n***\n\nend', '1.\n\n***\n\nsalt\n\nend'],
  ['one\n\ntwo\n\nthree', 'three\n\none\n\ntwo', 'three one\n\nnew\n\ntwo'],
])('blocks can be edited after they were moved: %j', (first, ...edits) => {
  const { revise, markdown } = textOf(first)
  for (const sent of edits) revise('markdown', () => sent)
  expect(markdown()).toBe(`${edits.at(-1)}\n`)
})

test('random edits give exactly the text that was sent, with all that others have typed', () => {
  let state = 7
  const below = (limit: number) => {
    state = (state * 48_271) % 2_147_483_647
    return state % limit
  }
  const pick = <T>(items: readonly T[]) => items[below(items.length)]!
  const word = () =>
    pick(['a', 'the', 'soup', 'salt', 'salty', '**hot**', '*very hot*', '😀', '`x`', '[l](/u)', '![i](/i)'])
  const line = () => {
    const text = Array.from({ length: 1 + below(5) }, word).join(' ')
    return pick([
      text,
      text,
      `# ${text}`,
      `- ${text}`,
      `1. ${text}`,
      `  - ${text}`,
      `> ${text}`,
      '***',
      `\`\`\`\n${text}\nx\n\`\`\``,
      `| ${text} | |\n|-|-|\n| | a |`,
    ])
  }
  const changed = (read: string) => {
    const lines = read.trimEnd().split('\n\n')
    for (let left = 1 + below(3); left > 0; left -= 1) {
      const [at, kind] = [below(lines.length + 1), below(6)]
      const old = lines.splice(at, kind === 0 ? 0 : 1)[0] ?? ''
      if (kind === 2) lines.splice(below(lines.length + 1), 0, old)
      else if (kind !== 1)
        lines.splice(
          at,
          0,
          [
            line(),
            '',
            '',
            old.replace(/ (?=\w)/, '\n\n'),
            old.replace(/so?\w+/, word),
            `${old} ${lines.splice(at, kind === 5 ? 1 : 0)}`,
          ][kind]!,
        )
    }
    return lines.join('\n\n')
  }
  for (let round = 0; round < (process.env.JOINERY_SOAK ? 5000 : 25); round += 1) {
    const { body, revise, markdown } = textOf(Array.from({ length: 1 + below(6) }, line).join('\n\n'))
    for (let step = 0; step < 3; step += 1) {
      const [before, sent] = [markdown(), changed(markdown())]
      revise('markdown', () => sent)
      expect(markdown(), JSON.stringify([before, sent])).toBe(toMarkdown(fromMarkdown(sent)))
    }
    revise('markdown', changed, (text) => text.insert(pick(text.blocks()).to, 'TYPED'))
    expect(body.toString().split('TYPED')).toHaveLength(2)
  }
})

test.each(['the', 'old', 'file', 'the old file'])(
  'a link with a space in its address stays one without "%s"',
  (old) => {
    const link = { type: 'link', attrs: { href: 'https://example.com/my doc.pdf', target: '_blank' } }
    for (const format of FORMATS) {
      const { body, revise } = textOf([p(words('the old file', link))])
      revise(format, (read) => read.replace(old, 'new'))
      expect(body.toJSON().content).toEqual([p(words('the old file'.replace(old, 'new'), link))])
    }
  },
)

test('a request replaces a date whole', () => {
  const { body, revise } = textOf('Due on 2027-01-15 at noon')
  const year = body.cursorAt('Due on 20'.length)
  revise('markdown', (read) => read.replace('-15', '-31'))
  expect(`${body}`).toBe('Due on 2027-01-31 at noon')
  expect(body.cursorAt('Due on 20'.length)).not.toBe(year)
})

// Release test: takes over ten seconds.
/** Texts with the usual nodes of TipTap that are read, edited and written back while nobody else writes. */
import { actorId, Doc, HybridClock, type RichNode, replicaId, type Struct, specOf } from '@joinery/core'
import { fromHtml } from '@joinery/prosemirror/html'
import { fromMarkdown, toHtml, toMarkdown } from '@joinery/prosemirror/markdown'
import { expect, test } from 'vitest'
import { FORMATS, type Format } from '../../src/api/rich-text-formats.ts'
import { readRichText, writeRichText } from '../../src/content/rich-text/converters.ts'
import { richTextOf } from '../../src/content/rich-text/stored.ts'

type Child = RichNode | string
const node = (type: string, attrs: RichNode['attrs'], ...children: Child[]): RichNode => ({
  type,
  ...(attrs && { attrs }),
  ...(children.length > 0 && {
    content: children.map((child) => (typeof child === 'string' ? { type: 'text', text: child } : child)),
  }),
})
const within = (type: string, ...children: Child[]) => node(type, undefined, ...children)
const p = (...children: Child[]) => within('paragraph', ...children)
const image = (src: string, alt = 'x') => node('image', { alt, src, width: 80 })
const math = (latex: string) => node('inlineMath', { latex })
const task = (text: string, checked: boolean) => node('taskItem', checked ? { checked } : undefined, p(text))
const video = node('video', { src: 'v.mp4' })
const rule = within('horizontalRule')

function textOf(content: readonly RichNode[], naming: object = { names: 'tiptap' }) {
  const actor = { id: actorId(replicaId('app'), new Uint8Array(12)), clock: new HybridClock(() => 0) }
  const doc = new Doc({ actor, incarnation: 'one' })
  const stored = doc.field('body', specOf<Struct>('struct'))
  const read = (format: Format): string => {
    const value = readRichText(stored, format)
    return typeof value === 'string' ? value : JSON.stringify(value)
  }
  const write = (format: Format, text: string) => {
    const value = format === 'prosemirror' ? JSON.parse(text) : text
    return doc.change(() => writeRichText(stored, stored, { [format]: value, ...naming }))
  }
  write('prosemirror', JSON.stringify({ type: 'doc', content }))
  return { read, write, body: richTextOf(stored) }
}

function edited(content: readonly RichNode[], format: Format, old: string | RegExp, wanted: string) {
  const { read, write, body } = textOf(content)
  write(format, read(format).replace(old, wanted))
  return body.toJSON().content
}

const PLACES: Record<string, (block: RichNode) => RichNode[]> = {
  'the text': (block) => [p('one'), block, p('two')],
  'a quote': (block) => [within('blockquote', block)],
  'an item': (block) => [within('bulletList', within('listItem', p('one'), block))],
  'a cell': (block) => [within('table', within('tableRow', within('tableCell', p('one'), block, p('two'))))],
  'a node of the application': (block) => [within('callout', block, p('one'), p('two'))],
}

test.each(Object.entries(PLACES))('a block image in %s can be changed', (_, around) => {
  for (const format of FORMATS) {
    expect(edited(around(image('a.png')), format, 'a.png', 'b.png')).toEqual(around(image('b.png')))
    expect(edited(around(image('a.png', 'old')), format, 'old', 'new')).toEqual(around(image('a.png', 'new')))
  }
})

test('text replaces a leaf instead of going into it', () => {
  expect(edited([image('a.png')], 'markdown', '![x](a.png)', 'New')).toEqual([p('New')])
  expect(edited([p('one'), rule], 'html', '<hr>', '<p>New</p>')).toEqual([p('one'), p('New')])
  const mention = node('mention', { label: 'Ann' })
  expect(edited([video, p(mention)], 'markdown', 'Ann', 'Ann too')).toEqual([video, p(mention, ' too')])
  expect(edited([p('one'), video, p('two')], 'markdown', '\n\n', ' ')).toEqual([p('one two'), video])
})

test('a new image is inline if those of the text are, and otherwise a block', () => {
  const added = node('image', { src: 'b.png' })
  expect(edited([p('one')], 'markdown', /$/, '\n![](b.png)')).toEqual([p('one'), added])
  expect(edited([p(image('a.png'))], 'markdown', /$/, '\n![](b.png)')).toEqual([p(image('a.png')), p(added)])
})

test.each(['markdown', 'html'] as const)('a task can be ticked in %s', (format) => {
  const list = (isDone: boolean) => [within('taskList', task('milk', isDone), task('tea', true))]
  expect(edited(list(false), format, '[ ]', '[x]')).toEqual(list(true))
  expect(edited(list(true), format, '[x]', '[ ]')).toEqual(list(false))
})

test.each(FORMATS)('inline nodes keep their place between words that are replaced in %s', (format) => {
  const line = (first: string, second: string) => [p(`${first} `, math('x'), ` ${second} `, math('y'), ' holds')]
  expect(edited(line('If', 'then'), format, 'then', 'and')).toEqual(line('If', 'and'))
  expect(edited(line('If', 'then'), format, /If(.*)then/, 'Both$1and')).toEqual(line('Both', 'and'))
  expect(edited([p(math('x'), ' holds')], format, 'holds', 'fails')).toEqual([p(math('x'), ' fails')])
})

test('what a format left out does not get into code, or between words that are joined', () => {
  const line = [p('a ', math('x'), ' b')]
  expect(edited(line, 'html', /<p>(.*)<.p>/, '<pre>a b</pre>')).toEqual([within('codeBlock', 'a b')])
  expect(edited(line, 'html', /a +b/, 'a-b')).toEqual([p('a-', math('x'), 'b')])
})

function generator(seed: number) {
  let state = seed * 7919
  const below = (limit: number) => {
    state = (state * 48_271) % 2_147_483_647
    return state % limit
  }
  const pick = <T>(items: readonly T[]) => items[below(items.length)]!
  const some = <T>(most: number, make: () => T) => Array.from({ length: 1 + below(most) }, make)
  const word = () => `${pick(['soup', 'salt', 'pea', 'hot'])}${below(30)}`
  const words = () => some(3, word).join(' ')
  const bold = (): RichNode => ({ type: 'text', text: word(), marks: [{ type: 'bold' }] })
  const inline = () => pick([math(word()), math(word()), bold(), node('mention', { label: 'Ann' })])
  const line = () => (below(4) > 0 ? p(words()) : p(`${words()} `, inline(), ` ${words()}`))
  const picture = () => image(`${word()}.png`)
  const cell = (type: string) => within(type, ...pick([[line()], [line()], [p()], [picture()], [line(), picture()]]))
  const row = (type: string) => within('tableRow', cell(type), cell(type))
  const block = (): RichNode =>
    pick([
      line,
      line,
      picture,
      () => pick([rule, video, p()]),
      () => node('heading', { level: 2 }, words()),
      () => node('codeBlock', { language: 'js' }, `${words()}\n${words()}`),
      () => within('blockquote', ...some(2, () => pick([line, picture])())),
      () => within('taskList', ...some(3, () => task(words(), below(2) === 0))),
      () => within('bulletList', ...some(2, () => within('listItem', line(), ...pick([[], [picture()]])))),
      () => within('table', row('tableHeader'), row('tableCell')),
    ])()
  const changeWord = (text: string) => {
    const found = [...text.matchAll(/(?:soup|salt|pea|hot)\d+(?![\d.])|\w+\.png|\[[ x]\](?= )/g)]
    if (found.length === 0) return text
    const { 0: old, index } = pick(found)
    const other = { '[ ]': '[x]', '[x]': '[ ]' }[old] ?? (old.endsWith('.png') ? `${word()}.png` : words())
    return text.slice(0, index) + other + text.slice(index + old.length)
  }
  const changeBlocks = (blocks: readonly RichNode[]) => {
    const changed = [...blocks]
    const removed = changed.splice(below(changed.length), below(2))
    changed.splice(below(changed.length + 1), 0, ...pick([[], removed, [block()]]))
    const [first, second] = changed
    if (below(3) === 0 && first?.type === 'paragraph' && second?.type === 'paragraph') {
      const plain = toMarkdown({ content: [first, second] }).replace(/\n\n/, ' ')
      changed.splice(0, 2, ...fromMarkdown(below(2) === 0 ? plain : plain.replace(/ +/, '\n\n'), { names }).content)
    }
    return changed.length > 0 ? changed : [line()]
  }
  return { below, blocks: () => some(6, block), changeWord, changeBlocks }
}

const names = 'tiptap'
const CODECS = {
  markdown: { parse: (text: string) => fromMarkdown(text, { names }), render: toMarkdown },
  html: { parse: (text: string) => fromHtml(text, { names }), render: toHtml },
  prosemirror: { parse: (text: string) => JSON.parse(text), render: JSON.stringify },
}

test.each(FORMATS)('random edits in %s are read back as they were written', (format) => {
  const { parse, render } = CODECS[format]
  for (let seed = 1; seed <= (process.env.JOINERY_SOAK ? 1500 : 25); seed += 1) {
    const { below, blocks, changeWord, changeBlocks } = generator(seed)
    const { read, write, body } = textOf(blocks())
    for (let step = 0; step < 3; step += 1) {
      const before = read(format)
      const { content } = parse(before)
      const sent = changeWord(below(2) === 0 ? before : render({ type: 'doc', content: changeBlocks(content) }))
      const story = JSON.stringify({ seed, stored: body.toJSON(), sent })
      const hidden = () => format === 'prosemirror' || read('prosemirror').split('"video"').length
      const videos = hidden()
      expect(write(format, before), story).toBeUndefined()
      write(format, sent)
      expect(parse(read(format)), story).toEqual(parse(sent))
      expect(hidden(), story).toBe(videos)
      const filled = body.blocks().filter(({ type, runs }) => /image|video|Rule/.test(type) && runs.length > 0)
      expect(filled, story).toEqual([])
    }
  }
})

test.each(['markdown', 'html'] as const)('tasks with basic names are ticked and added in %s', (format) => {
  const tasks = (...items: [string, boolean][]) => [
    within('task_list', ...items.map((item) => ({ ...task(...item), type: 'task_item' }))),
  ]
  const { write, body } = textOf(tasks(['one', false]), {})
  const content = tasks(['one', true], ['two', false])
  write(format, format === 'html' ? toHtml({ content }) : toMarkdown({ content }))
  expect(body.toJSON().content).toEqual(content)
})

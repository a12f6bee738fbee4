/** Positions are the indices of `toString()`, also after blocks were moved, deleted or written in at the same time. */
import { historyRuns, historySeed, type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { authors } from '../../src/authors.ts'
import { Doc, defineSchema, type RichText, richText } from '../../src/index.ts'
import { RichIndex } from '../../src/rich/rich-index.ts'
import { suggest, suggestions } from '../../src/suggestions.ts'
import { testActor } from '../fuzz/actors.ts'

const schema = defineSchema({ body: richText() })
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })
const paragraphs = (...texts: string[]) => ({
  content: texts.map((text) => ({ type: 'paragraph', content: [{ type: 'text', text }] })),
})

function swapped() {
  const doc = open('ann')
  doc.change(({ body }) => body.set(paragraphs('alpha one', 'beta two')))
  doc.change(({ body }) => body.set(paragraphs('beta two', 'alpha one')))
  return doc
}

test.each<[string, (body: RichText) => void]>([
  ['two\nalpha one', (body) => body.delete(`${body}`.indexOf('beta'), 5)],
  ['beta two\nalpha one END', (body) => body.insert(body.length, ' END')],
  ['START beta two\nalpha one', (body) => body.insert(0, 'START ')],
  ['beta one', (body) => body.delete(5, 10)],
  ['beta two', (body) => body.deleteBlocks(9, 9)],
  ['beta two\nAlpha one', (body) => body.replaceIds(body.idsAt(8, 9)[0], body.idsAt(9, 10), 'A')],
  ['Beta two\nalpha one', (body) => body.replaceIds(undefined, body.idsAt(0, 1), 'B')],
])('swapped paragraphs become %j', (wanted, edit) => {
  const doc = swapped()
  doc.change(({ body }) => edit(body))
  expect(`${doc.root.body}`).toBe(wanted)
})

test('suggestions take and report positions', () => {
  const doc = swapped()
  doc.change(({ body }) => {
    const by = suggest(body, { by: 'Ann', atMs: 0 })
    by.delete(9, 6)
    by.insert(8, '\nnew')
    by.mark(0, 4, 'strong')
  })
  const parts = suggestions(doc.root.body).all.flatMap((each) => each.parts)
  expect(parts.map(({ kind, from, to, text }) => [kind, from, to, text])).toEqual([
    ['formatting', 0, 4, 'beta'],
    ['insertion', 8, 12, '\nnew'],
    ['deletion', 13, 19, 'alpha '],
  ])
  doc.change(({ body }) => suggestions(body).accept())
  expect(`${doc.root.body}`).toBe('beta two\nnew\none')
})

test('editors suggest with positions', () => {
  const doc = swapped()
  doc.change(({ body }) => {
    const wanted = { type: 'paragraph', inside: [], runs: [{ text: 'alpha on', marks: {} }] }
    const done = suggest(body, { by: 'Ann', atMs: 0 }).replace(1, 2, [wanted], { at: 17, caret: 18, knows: () => true })
    expect(done).toEqual({ caret: 17, hidden: { from: 17, to: 18 } })
  })
})

test.each<[string, (body: RichText) => void]>([
  ['typing', (body) => body.insert(500, 'x')],
  ['a split', (body) => body.insert(500, '\n')],
  ['a join', (body) => body.delete(500, 10)],
  ['a cursor', (body) => body.resolveCursor(body.cursorAt(500))],
])('%s among moved blocks reads only a few of them', (_, edit) => {
  const doc = swapped()
  doc.change(({ body }) => body.insert(0, 'line\n'.repeat(500)))
  const read = vi.spyOn(RichIndex.prototype, 'blocksOf')
  onTestFinished(() => read.mockRestore())
  doc.change(({ body }) => edit(body))
  expect(read.mock.calls.flat(2).length).toBeLessThan(30)
})

/** The indices that have a mark. */
function marked(body: RichText, name: string): number[] {
  return body.blocks().flatMap(({ from, runs }) => {
    const units = runs.flatMap(({ text, marks }) => Array.from(text, () => name in marks))
    return units.flatMap((has, i) => (has ? from + i : []))
  })
}

/** Makes one edit, and compares it with the same edit of a string. */
function edit(body: RichText, random: SeededRandom, word: string): void {
  const before = `${body}`
  const from = random.below(before.length + 1)
  const to = from + random.below(Math.min(12, before.length - from) + 1)
  const blocks = body.blocks()
  const action = random.below(10)
  if (action < 4) {
    const text = [word, `${word}\n`, `\n${word}`, `${word}\n${word}x\n`][action] as string
    body.insert(from, text)
    expect(`${body}`).toBe(before.slice(0, from) + text + before.slice(from))
  } else if (action < 6) {
    body.delete(from, to - from)
    expect(`${body}`).toBe(before.slice(0, from) + before.slice(to))
  } else if (action === 6) {
    body.mark(from, to, word)
    const indices = Array.from({ length: to - from }, (_, i) => from + i)
    expect(marked(body, word)).toEqual(indices.filter((at) => before[at] !== '\n'))
  } else if (action === 7) {
    if (random.below(3) === 0) body.wrap(from, to, { type: 'blockquote' })
    else body.deleteBlocks(from, from)
  } else {
    const [moved] = blocks.splice(random.below(blocks.length), 1)
    body.replace(0, blocks.length + 1, blocks.toSpliced(random.below(blocks.length + 1), 0, moved!))
  }
}

function expectPositions(body: RichText): void {
  const text = `${body}`
  expect(body.length).toBe(text.length)
  expect(body.blocks().map(({ from, to }) => text.slice(from, to))).toEqual(text.split('\n'))
  const written = authors(body)
  expect(written.map((each) => each.text).join('')).toBe(text)
  for (const { from, to, text: part } of written) expect(text.slice(from, to)).toBe(part)
  for (const [number, { from, to }] of body.blocks().entries()) {
    expect([body.blockAt(from), body.blockAt(to)]).toEqual([number, number])
    if (from < to) expect(body.resolveCursor(body.cursorAt(from))).toBe(from)
  }
}

test('random edits of two users do what they do to a string', () => {
  for (let run = 0; run < historyRuns / 8; run += 1) {
    const random = seededRandom(historySeed + run)
    const docs = [open('ann'), open('bob')] as const
    for (let step = 0; step < 40; step += 1) {
      const [doc, other] = random.below(2) === 0 ? docs : ([docs[1], docs[0]] as const)
      doc.change(({ body }) => edit(body, random, `w${step}`))
      if (random.below(2) === 0) other.apply(doc.changesSince(other.version()) as Uint8Array)
      expectPositions(other.root.body)
    }
  }
})

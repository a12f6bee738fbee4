/** Beside containers that concurrent edits have torn, `insert` and `delete` do what they do to a string. */
import { historyRuns, historySeed, type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { Doc, defineSchema, type RichText, richText } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const schema = defineSchema({ body: richText() })
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })
type Replica = ReturnType<typeof open>
const QUOTE = { type: 'blockquote' }

function send(from: Replica, to: Replica): Replica {
  const changes = from.changesSince(to.version())
  if (changes) to.apply(changes)
  return to
}

/** Also in a replica that has nothing cached. */
function expectText(doc: Replica, text: string): void {
  expect([doc, send(doc, open('new'))].map(({ root }) => `${root.body}`)).toEqual([text, text])
}

/** Adds a paragraph behind a block, by default in the same containers, as an editor does. */
function add(body: RichText, block: number, text: string, inside = body.blocks()[block]!.inside): void {
  body.replace(block + 1, block + 1, [{ type: 'paragraph', inside, runs: [{ text, marks: {} }] }])
}

function move(body: RichText, from: number, to: number): void {
  const blocks = body.blocks()
  body.replace(0, blocks.length, blocks.toSpliced(from, 1).toSpliced(to, 0, blocks[from]!))
}

test('a split that tears a quote keeps the order, where nothing was moved', () => {
  const [ann, bob] = [open('ann'), open('bob')]
  ann.change(({ body }) => body.insert(0, 'a'))
  bob.change(({ body }) => body.wrap(0, 0, QUOTE))
  bob.change(({ body }) => add(body, 0, 'c'))
  expectText(send(ann, bob), 'a\nc')
  bob.change(({ body }) => body.insert(1, '\nb'))
  expectText(bob, 'a\nb\nc')
})

test('a split keeps the order, where one move does not restore it', () => {
  const [ann, bob] = [open('ann'), open('bob')]
  ann.change(({ body }) => body.insert(0, '\n'))
  ann.change(({ body }) => body.wrap(0, 1, QUOTE))
  bob.change(({ body }) => body.insert(0, 'b'))
  send(bob, ann).change(({ body }) => move(body, 0, 1))
  expectText(ann, 'b\n')
  ann.change(({ body }) => body.insert(0, 'a\n'))
  expectText(ann, 'a\nb\n')
})

test('a join changes the right blocks, where one shows between two that share a slot', () => {
  const [ann, bob] = [open('ann'), open('bob')]
  ann.change(({ body }) => body.insert(0, 'a\ne\nf\nb'))
  ann.change(({ body }) => body.wrap(0, 0, QUOTE))
  send(ann, bob).change(({ body }) => add(body, 0, 'c'))
  ann.change(({ body }) => {
    const [a, e, f, b] = body.blocks()
    body.replace(0, 4, [a!, { ...b!, inside: a!.inside }, e!, f!])
    add(body, 1, 'd', [])
  })
  expectText(send(bob, ann), 'a\nb\nc\nd\ne\nf')
  ann.change(({ body }) => body.delete(3, 1))
  expectText(ann, 'a\nbc\nd\ne\nf')
})

function restructure(body: RichText, random: SeededRandom, word: string): void {
  const blocks = body.blocks()
  const [block, action] = [random.below(blocks.length), random.below(8)]
  const { from } = blocks[block]!
  if (action < 2) body.wrap(from, Math.min(body.length, from + random.below(8)), QUOTE)
  else if (action < 5) add(body, block, word, action === 2 ? [] : undefined)
  else if (action < 7) move(body, block, random.below(blocks.length))
  else body.deleteBlocks(from, from)
}

/** Returns what the same edit makes of a string. */
function edit(body: RichText, random: SeededRandom, word: string): string {
  const before = `${body}`
  const at = random.below(before.length + 1)
  const text = ['', '', word, `${word}\n`, `\n${word}`, `\n${word}\n`][random.below(6)]!
  const count = text === '' ? Math.min(random.below(6), before.length - at) : 0
  if (text === '') body.delete(at, count)
  else body.insert(at, text)
  return before.slice(0, at) + text + before.slice(at + count)
}

test('random edits of two users who also wrap, add and move blocks', () => {
  for (let seed = historySeed; seed < historySeed + historyRuns; seed += 1) {
    const random = seededRandom(seed)
    const [ann, bob] = [open('ann'), open('bob')]
    ann.change(({ body }) => body.wrap(0, 0, QUOTE))
    send(ann, bob)
    for (const word of 'abcdefghijklmnop') {
      const [doc, other] = random.below(2) === 0 ? [ann, bob] : [bob, ann]
      doc.change(({ body }) => {
        if (random.below(2) === 0) return restructure(body, random, word)
        const wanted = edit(body, random, word)
        expect(`${body}`, `JOINERY_SEED=${seed}`).toBe(wanted)
      })
      // The first edits are all concurrent.
      if (word > 'e' && random.below(2) === 0) send(doc, other)
    }
    expectText(send(bob, ann), `${send(ann, bob).root.body}`)
  }
})

import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { CopiedContent } from '../../src/copy/copy-content.ts'
import * as j from '../../src/index.ts'
import { suggest, suggestions } from '../../src/suggestions.ts'
import { testActor } from '../fuzz/actors.ts'

const fields = {
  body: j.richText(),
  chosen: j.lww<string>(),
  items: j.list(j.struct({ name: j.text(), next: j.lww<string>(), notes: j.richText() })),
  votes: j.orMap(j.pnCounter()),
  tags: j.orSet<string>(),
  pages: j.tree(j.struct({ title: j.text() })),
  settings: j.json(),
}

const step = fc.record({
  who: fc.nat({ max: 1 }),
  does: fc.constantFrom(
    ...(['type', 'type', 'enter', 'delete', 'mark', 'unmark', 'embed', 'heading', 'wrap', 'unwrap'] as const),
    ...(['remove', 'move', 'move', 'suggest', 'strike', 'undo', 'meet'] as const),
  ),
  at: fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true }),
  size: fc.nat({ max: 6 }),
})
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

/** Tears a list, which the original shows whole only because the moves were concurrent. */
const CONCURRENT_MOVES: Step[] = [
  { who: 0, does: 'move', at: 0, size: 1 },
  { who: 0, does: 'move', at: 0, size: 2 },
  { who: 0, does: 'wrap', at: 0, size: 4 },
  { who: 1, does: 'move', at: 0, size: 2 },
]

function edit(body: j.RichText, { does, at, size }: Step): void {
  const from = Math.floor(at * (body.length + 1))
  const to = Math.min(body.length, from + size)
  if (does === 'type') body.insert(from, `w${size}`)
  if (does === 'enter') body.insert(from, '\n')
  if (does === 'delete') body.delete(from, to - from)
  if (does === 'mark') body.mark(from, to, size % 2 ? 'bold' : 'link', size % 2 ? true : { href: `${from}` })
  if (does === 'unmark') body.mark(from, to, 'bold', null)
  if (does === 'embed') body.embed(from, { type: 'image', attrs: { src: `${size}` } })
  if (does === 'heading') body.setBlocks(from, to, { type: 'heading', attrs: { level: size } })
  if (does === 'wrap') body.wrap(from, to, { type: 'bullet_list' }, { type: 'list_item' })
  if (does === 'unwrap') body.unwrap(from, to, 2)
  if (does === 'remove') body.deleteBlocks(from, to)
  if (does === 'suggest') suggest(body, { by: 'ann', atMs: 1 }).insert(from, 'new')
  if (does === 'strike') suggest(body, { by: 'ann', atMs: 1 }).delete(from, to - from)
  if (does === 'move') {
    const { content } = body.toJSON()
    const moved = content[Math.floor(at * content.length)] as j.RichNode
    const rest = content.filter((node) => node !== moved)
    body.set({ content: rest.toSpliced(size, 0, moved) })
  }
}

const schema = j.defineSchema(fields)
const open = (name: string, incarnation = 'original') => new j.Doc({ schema, actor: testActor(name), incarnation })

/** Returns the copy as another replica receives it. */
function copyOf(source: ReturnType<typeof open>) {
  const [copy, other] = [open('copier', 'copy'), open('reader', 'copy')]
  new CopiedContent(source, testActor('scratch')).writeTo(copy)
  other.apply(copy.changesSince(other.version()) as Uint8Array)
  return other
}

test('a copy has the same values, its own ids, and one author', () => {
  const source = open('ann')
  source.change(({ items, chosen, votes, tags, pages, settings }) => {
    const [first, second] = [items.create({ name: 'first' }), items.create({ name: 'second' })]
    first.next.set(second.id)
    first.notes.insert(0, 'bold', { bold: true })
    chosen.set(second.id)
    votes.open('ann').decrement(3)
    tags.add('bug')
    pages.create({ title: 'child' }, { parent: pages.create({ title: 'top' }).id })
    settings.set(['sizes'], [1, { wide: true }])
  })
  const copy = copyOf(source)
  const [before, after] = [source, copy].map(({ root }) => root.items.ids()[1]) as [string, string]
  expect(after).not.toBe(before)
  expect(JSON.stringify(copy.toJSON())).toBe(JSON.stringify(source.toJSON()).replaceAll(before, after))
  expect([...copy.version().entries()]).toHaveLength(1)
})

test('deleted text, links and images are left behind', () => {
  const source = open('ann')
  source.change(({ body }) => {
    body.insert(0, 'kept secret')
    body.mark(5, 11, 'link', { href: 'secret' })
    body.embed(11, { type: 'image', attrs: { src: 'secret' } })
  })
  source.change(({ body }) => body.delete(4, 8))
  expect(String.fromCharCode(...copyOf(source).snapshot())).not.toContain('secret')
})

test('a copied rich text shows the same after any history, and can be reformatted', async () => {
  const property = fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
    const docs = [open('ann'), open('ben')] as const
    const [source, other] = docs
    source.change(({ body }) => body.insert(0, 'one\ntwo\nthree'))
    other.apply(source.snapshot())
    const undos = docs.map((doc) => doc.undoManager())
    for (const each of steps) {
      const doc = each.who ? other : source
      if (each.does === 'meet') doc.apply((each.who ? source : other).snapshot())
      else if (each.does === 'undo') undos[each.who]?.undo()
      else doc.change(({ body }) => edit(body, each))
    }
    source.apply(other.snapshot())
    const copy = copyOf(source)
    expect(copy.root.body.toJSON()).toEqual(source.root.body.toJSON())
    expect(suggestions(copy.root.body).all).toEqual(suggestions(source.root.body).all)
    copy.change(({ body }) => body.mark(0, body.length, 'bold', null))
    expect(JSON.stringify(copy.root.body.toJSON())).not.toContain('bold')
  })
  await fc.assert(property, { seed: historySeed, numRuns: historyRuns, examples: [[CONCURRENT_MOVES]] })
})

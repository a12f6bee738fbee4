/** Where two seeds agree, repeated edits merge as they would have on one seed. */
import { describe, expect, test } from 'vitest'
import { insertTyped } from '../../src/containers/text.ts'
import {
  Doc,
  defineSchema,
  defineSeed,
  list,
  lww,
  orMap,
  pnCounter,
  purge,
  richText,
  struct,
  text,
} from '../../src/index.ts'
import { reseed } from '../../src/reseed/reseed.ts'
import { testActor } from '../fuzz/actors.ts'
import { reseeded } from './support.ts'

const card = struct({ name: lww<string>(), notes: text(), votes: pnCounter() })
const schema = defineSchema({
  release: lww<number>(),
  cards: list(card),
  byKey: orMap(card),
  words: list<string>(),
  notes: text(),
  body: richText(),
})

const seedOf = (release: number) => (root) => {
  root.release.set(release)
  for (const name of ['one', 'two', 'three']) {
    root.cards.create({ name })
    root.byKey.set(name, { name })
    root.words.push(name)
  }
  for (const field of [root.notes, root.body]) field.insert(0, 'first line\nsecond line\nthird line')
}

const vote = ({ cards }) => cards.get(1).votes.increment()

test.each([
  ['a deleted record stays deleted', [({ cards }) => cards.delete(1)], [vote]],
  ['so does a purged one', [({ cards }) => cards.delete(1), ({ cards }) => purge(cards)], [vote]],
  ['an item stays where a moved one was', [({ words }) => words.move(0, 2)], [({ words }) => words.insert(1, 'new')]],
  [
    'an item follows a deleted one',
    [({ words }) => words.delete(0, 2), ({ words }) => words.insert(0, 'zero')],
    [({ words }) => words.insert(2, 'new')],
  ],
  [
    'a removed map value returns with the edits of others',
    [({ byKey }) => byKey.get('two').notes.append('by Ben'), ({ byKey }) => byKey.delete('two')],
    [({ byKey }) => byKey.get('two').votes.increment()],
  ],
  ['a deleted line stays deleted', [({ notes }) => notes.delete(10, 12)], [({ notes }) => notes.insert(18, 'new ')]],
  ['so does a deleted block', [({ body }) => body.delete(10, 12)], [({ body }) => body.insert(18, 'new ')]],
])('%s', (_, theirs, mine) => {
  const [same, changed] = [1, 2].map((release) => reseeded(schema, [seedOf(1), ...theirs], [seedOf(release), ...mine]))
  same.stored.apply(same.own.snapshot())
  expect(changed.merged.toJSON()).toEqual(same.stored.toJSON())
})

const typing = (field: string, position: number, typed: string) => (root) => root[field].insert(position, typed)

describe.each(['notes', 'body'])('in %s, beside a word that somebody has replaced', (field) => {
  const replace = (root) => {
    root[field].delete(11, 6)
    insertTyped(root[field], 11, 'next')
  }
  test.each([
    ['two insertions stay', [typing(field, 11, 'b '), typing(field, 11, 'a ')], 'a b next line'],
    ['so do equal ones', [typing(field, 11, 'ha '), vote, typing(field, 14, 'ha ')], 'ha ha next line'],
    ['so do those behind it', [typing(field, 17, ' ha'), vote, typing(field, 17, ' ha')], 'next ha ha line'],
  ])('%s', (_, mine, line) => {
    const { merged } = reseeded(schema, [seedOf(1), replace], [seedOf(2), ...mine])
    expect(`${merged.root[field]}`.split('\n')[1]).toBe(line)
  })

  test('an edit elsewhere is the only change', () => {
    expect(reseeded(schema, [seedOf(1), replace], [seedOf(2), vote]).changes).toHaveLength(1)
  })
})

test.each([
  ['is empty', () => {}],
  ['has another field', ({ notes }) => notes.append('by the back end')],
])('two devices add one seed to a document that %s', (_, fill) => {
  const backEnd = new Doc({ schema, actor: testActor('server'), incarnation: 'here' })
  backEnd.change(fill, { evenIfEmpty: true })
  const [base, seed] = [[backEnd.snapshot()], defineSeed(schema, seedOf(1)).change('here')]
  for (const name of ['ann', 'ben']) {
    const load = (parts) => Doc.load(parts, { schema, actor: testActor(`${name} again`) })
    const edit = Doc.load([seed], { schema, actor: testActor(name) }).change(vote)
    for (const change of reseed({ history: [seed, edit], schema, node: name, load, base }).changes)
      backEnd.apply(change)
  }
  expect(backEnd.toJSON().cards).toEqual([{ name: 'one' }, { name: 'two', votes: 2 }, { name: 'three' }])
})

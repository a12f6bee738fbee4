/** A document that keeps the fields of an earlier schema unread. */
import { expect, test } from 'vitest'
import { Doc, defineSchema, list, lww, orMap, pnCounter, SchemaDoc, struct, tree } from '../../src/index.ts'
import { readableSnapshot, wholeParts } from '../../src/internal.ts'
import { newActor } from '../../src/system.ts'

const card = struct({ title: lww<string>() })
const voted = struct({ title: lww<string>(), votes: pnCounter() })
const schema = defineSchema({ cards: list(card), byKey: orMap(card), nodes: tree(card) })
const earlier = defineSchema({
  cards: list(voted),
  byKey: orMap(voted),
  nodes: tree(voted),
  votes: pnCounter(),
  tallies: list(pnCounter()),
  totals: orMap(pnCounter()),
})

function pair() {
  const full = new Doc({ schema: earlier, actor: newActor('ann'), incarnation: 'test' })
  const vote = (title: string): Uint8Array => {
    full.change(({ cards, byKey, nodes, votes, tallies, totals }) => {
      cards.create({ title, votes: 1 })
      byKey.set(title, { title, votes: 1 })
      nodes.create({ title, votes: 1 })
      for (const counter of [votes, tallies.create(0), totals.open(title)]) counter.increment()
    })
    return full.snapshot()
  }
  const narrow = SchemaDoc.load(vote('first'), { schema, actor: newActor('ben'), keepUnknownTypes: true })
  return { full, narrow, vote }
}

test('loses nothing through snapshots, edits and rollbacks', () => {
  const { full, narrow, vote } = pair()
  for (let i = 0; i < 6; i += 1) {
    const change = narrow.change(({ cards }) => cards.get(i)?.title.set('edited'))!
    narrow.apply(vote(`${i}`))
    full.apply(change)
    expect(() => narrow.change(({ cards }) => cards.delete(99))).toThrow(
      expect.objectContaining({ code: 'CORE_POSITION_INVALID' }),
    )
  }
  expect(narrow.toJSON().cards).toEqual(full.toJSON().cards?.map(({ title }) => ({ title })))
  expect(narrow.at(narrow.version()).toJSON()).toEqual(narrow.toJSON())
  expect(Doc.load(wholeParts(narrow), { actor: newActor('cy') }).snapshot()).toEqual(full.snapshot())
  expect(() => narrow.snapshot()).toThrow('unknown types')
  expect(SchemaDoc.load(readableSnapshot(narrow), { schema, actor: newActor('cy') }).toJSON()).toEqual(narrow.toJSON())
})

test('deletes records that have unread fields', () => {
  const { full, narrow } = pair()
  const change = narrow.change(({ cards, byKey, nodes }) => {
    cards.delete(0)
    byKey.remove('first')
    for (const { id } of nodes.toJSON()) nodes.delete(id)
  })!
  full.apply(change)
  const { cards, byKey, nodes } = full.root
  expect([cards.toJSON(), byKey.toJSON(), nodes.toJSON()]).toEqual([[], {}, []])
})

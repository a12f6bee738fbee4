// Integration test: many random inputs.
/** Two users delete the same item, and both undo that. */
import { seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { defineSchema, graph, list, orMap, pnCounter, struct, text, tree } from '../../src/index.ts'
import { holders, type Kind, leaves } from './kinds.ts'
import { Person, pair, sync } from './people.ts'

const PARENTS = ['values', 'map', 'graph', 'list', 'tree'] as const

function deletedByBoth(kind: Kind, parent: (typeof PARENTS)[number]) {
  const node = struct({ inner: kind.spec })
  const [ann, ben] = pair(
    defineSchema({
      values: orMap(kind.spec),
      map: orMap(node),
      graph: graph({ node }),
      list: list(node),
      tree: tree(node),
    }),
  )
  let tokens = 0x4e00
  const editor = { ...seededRandom(7), token: () => String.fromCharCode(tokens++) }
  const item = (): unknown => {
    const { root } = ann.doc
    if (parent === 'values') return root.values.open('a')
    return (parent === 'list' ? root.list.get(0) : root[parent].get('a'))?.inner
  }
  const edit = (): void => {
    for (let i = 0; i < 9; i += 1) ann.doc.change(() => kind.edit(item(), editor))
  }
  const remove = ({ doc } = ann) =>
    doc.change((root) => (parent === 'list' ? root.list.delete(0) : root[parent].delete('a')))
  const read = (): unknown => item() && kind.read(item())
  ann.doc.change(({ map, graph, list, tree }) => [
    map.set('a', {}),
    graph.create({}, { id: 'a' }),
    list.create(),
    tree.create({}, { id: 'a' }),
  ])
  edit()
  sync(ann, ben)
  const before = read()
  for (const person of [ann, ben]) remove(person)
  sync(ann, ben)
  return { ann, ben, before, edit, remove, read }
}

const counters = leaves.filter(({ name }) => name === 'pnCounter')
const kinds = [...leaves, ...holders.flatMap((holder) => counters.map(holder))]

describe.each(PARENTS)('in %s', (parent) => {
  test.each(kinds)('concurrent undos restore $name once', (kind) => {
    const { ann, ben, before, read } = deletedByBoth(kind, parent)
    for (const { undo } of [ann, ben]) undo.undo()
    sync(ann, ben)
    // A register directly under a key has no body to hide, so an `mvRegister` gets the value of each undo.
    const shown = JSON.stringify(read())
    const isDoubled = parent === 'values' && kind.name === 'mvRegister'
    expect(isDoubled ? shown.replace(/("."),\1/g, '$1') : shown).toBe(JSON.stringify(before))
  })

  // An element of a list stays hidden until both have undone its deletion.
  describe.each(parent === 'list' ? [] : (['edit', 'remove'] as const))('after the first undo and %s', (action) => {
    test.each(kinds)('the second undo leaves $name alone', (kind) => {
      for (const restarts of [false, true]) {
        const { ann, ben, read, ...actions } = deletedByBoth(kind, parent)
        ann.undo.undo()
        actions[action]()
        sync(ann, ben)
        const expected = read()
        if (restarts) ben.restart()
        ben.undo.undo()
        sync(ann, ben)
        expect(read()).toEqual(expected)
      }
    })
  })
})

const schema = defineSchema({ map: orMap(struct({ votes: pnCounter(), body: text() })) })

function three() {
  const people = [...pair(schema), new Person('cem', schema)] as const
  people[0].doc.change(({ map }) => map.set('a', { votes: 5, body: 'hi' }))
  sync(...people)
  return people
}

test('three users who delete, undo and vote offline keep the total and their votes', () => {
  const people = three()
  for (const { doc, undo } of people) {
    doc.change(({ map }) => map.delete('a'))
    undo.undo()
    doc.change(({ map }) => map.open('a').votes.increment())
  }
  sync(...people)
  expect(people[0].doc.toJSON().map?.a?.votes).toBe(8)
  for (const { undo } of people) undo.undo()
  sync(...people)
  expect(people[0].doc.toJSON().map?.a?.votes).toBe(5)
})

test('the correction of a counter does not revive a record that is deleted at the same time', () => {
  const [ann, ben, cem] = three()
  for (const person of [ann, ben]) {
    person.doc.change(({ map }) => map.delete('a'))
    person.undo.undo()
    cem.receive(person)
  }
  cem.doc.change(({ map }) => map.delete('a'))
  sync(ann, ben)
  sync(ann, ben, cem)
  expect(ann.doc.root.map.size).toBe(0)
})

test('the second undo restores an edit that the first user had not seen', () => {
  const [ann, ben] = three()
  ben.doc.change(({ map }) => map.open('a').body.append('!'))
  for (const { doc } of [ann, ben]) doc.change(({ map }) => map.delete('a'))
  for (const { undo } of [ann, ben]) {
    undo.undo()
    sync(ann, ben)
  }
  expect(ann.doc.toJSON().map).toEqual({ a: { votes: 5, body: 'hi!' } })
})

test.each([0, 1] as const)('undo by user %i of a deletion hides the same edge of a cycle as before', (who) => {
  const pages = orMap(graph({ node: struct({}) }, { acyclic: true }))
  for (const [from, to] of [
    ['a', 'b'],
    ['b', 'a'],
  ] as const) {
    const people = pair(defineSchema({ pages }))
    const [ann, ben] = people
    ann.doc.change(({ pages }) => [from, to].map((id) => pages.open('p').create({}, { id })))
    sync(ann, ben)
    const sameTime = { timeMicros: 1_700_000_000_000_000 }
    ann.doc.change(({ pages }) => pages.open('p').connect(from, to), sameTime)
    ben.doc.change(({ pages }) => pages.open('p').connect(to, from), sameTime)
    sync(ann, ben)
    const { doc, undo } = people[who]
    const before = doc.toJSON()
    for (const remove of [() => doc.root.pages.open('p').delete('a'), () => doc.root.pages.delete('p')]) {
      doc.change(remove)
      undo.undo()
      sync(ann, ben)
      expect(doc.toJSON()).toEqual(before)
    }
  }
})

/** What `select` notices: values by what they contain, live fields and elements by their data. */

import {
  defineSchema,
  type FieldSpecs,
  graph,
  json,
  list,
  lww,
  orMap,
  type RootFields,
  richText,
  SchemaDoc,
  type Spec,
  struct,
  text,
  tree,
} from '@joinery/core'
import { type Readable, SelectorReader } from '@joinery/core/internal'
import { testActor } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { selectWith } from '../src/binding/select.ts'

const schema = defineSchema({
  title: lww<string>(),
  notes: text(),
  cards: list(struct({ name: lww<string>() })),
  place: struct({ street: lww<string>() }),
})

type Root = RootFields<(typeof schema)['fields']>

const readable = <S extends FieldSpecs>(doc: SchemaDoc<S>): Readable<RootFields<S>> => ({
  root: doc.root as RootFields<S>,
  subscribe: (listener) => doc.subscribe(listener),
})

/** Calls `edit` with the fields, and answers what the listener of a selector is called with. */
function heard(selector: (root: Root) => unknown, edit: (root: Root) => void): unknown[] {
  const doc = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('a') })
  doc.change(({ cards }) => cards.push({ name: 'a' }, { name: 'b' }))
  const calls: unknown[] = []
  selectWith(readable(doc), selector, (value) => calls.push(value))
  doc.change(edit)
  return calls
}

const street = ({ place }: Root): void => place.street.set('Elm')

it.each<[string, (root: Root) => unknown, (root: Root) => void]>([
  ['a field', ({ notes }) => notes, ({ notes }) => notes.insert(0, 'x')],
  ['a struct', ({ place }) => place, street],
  ['an element', ({ cards }) => cards.get(1), ({ cards }) => cards.get(1)?.name.set('x')],
  ['elements', ({ cards }) => [...cards], ({ cards }) => cards.get(1)?.name.set('x')],
  [
    'an object with a field',
    ({ title, notes }) => ({ title: title.value, notes }),
    ({ notes }) => notes.insert(0, 'x'),
  ],
  ['all fields', (root) => root, street],
  ['the data of all fields', (root) => root.toJSON(), street],
])('%s: the listener is called when the data changes, only then', (_, selector, edit) => {
  expect(heard(selector, edit)).toHaveLength(1)
  expect(heard(selector, () => {})).toEqual([])
})

it('is not called for other elements, or for data that stays the same', () => {
  expect(
    heard(
      ({ cards }) => cards.get(0),
      ({ cards }) => cards.get(1)?.name.set('x'),
    ),
  ).toEqual([])
  expect(
    heard(
      ({ cards }) => cards.get(0),
      ({ cards }) => cards.get(0)?.name.set('a'),
    ),
  ).toEqual([])
  expect(
    heard(
      ({ title }) => title.value,
      ({ notes }) => notes.insert(0, 'x'),
    ),
  ).toEqual([])
})

/** Reads in every way that narrows, and in ways that do not. */
const selectors: readonly ((root: Root, ids: readonly string[]) => unknown)[] = [
  ({ cards }, [id = '']) => cards.byId(id)?.name.value,
  ({ cards }, [, id = '']) => cards.byId(id),
  ({ cards }) => cards.get(1)?.toJSON(),
  ({ cards }) => [cards.get(0), cards.length],
  ({ cards }) => cards,
  ({ cards }) => ({ first: cards.get(0)?.name.value, cards }),
  ({ cards }) => [...cards].map(({ name }) => name.value),
  ({ cards, title }) => `${title.value} ${cards.get(2)?.name.value}`,
  (root) => root.toJSON(),
  (root) => root,
]

type Edit = readonly [kind: 'name' | 'insert' | 'delete' | 'move' | 'title', at: number, to: number]

function edit({ cards, title }: Root, [kind, at, to]: Edit): void {
  const index = cards.length === 0 ? 0 : at % cards.length
  if (kind === 'title') title.set(`${to}`)
  else if (kind === 'insert' || cards.length === 0) cards.insert(index, { name: `${to}` })
  else if (kind === 'name') cards.get(index)?.name.set(`${to}`)
  else if (kind === 'delete') cards.delete(index)
  else cards.move(index, to % cards.length)
}

/** Another record with the same data is another value. */
const idsOf = (value: unknown): unknown[] => [value].flat().map((each) => Object(each).id as unknown)

it('hears of every change of what was read, whatever else changes at the same time', async () => {
  const kind = fc.constantFrom('name' as const, 'insert' as const, 'delete' as const, 'move' as const, 'title' as const)
  const change = fc.array(fc.tuple(kind, fc.nat(9), fc.nat(3)), { maxLength: 4 })
  await fc.assert(
    fc.property(fc.constantFrom(...selectors), fc.array(change, { maxLength: 8 }), (selector, changes) => {
      const doc = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('a') })
      doc.change(({ cards }) => cards.push({ name: 'a' }, { name: 'b' }, { name: 'c' }))
      const ids = [...doc.root.cards].map(({ id }) => id)
      const read = (root: Root): unknown => selector(root, ids)
      const data = (value: unknown): string => JSON.stringify([value, idsOf(value)])
      let last = data(read(doc.root))
      let calls = 0
      selectWith(readable(doc), read, (value) => {
        calls += 1
        last = data(value)
      })
      for (const edits of changes) {
        const before = data(read(doc.root))
        calls = 0
        doc.change((root) => {
          for (const each of edits) edit(root, each)
        })
        const now = data(read(doc.root))
        expect(last).toBe(now)
        expect(calls).toBe(before === now ? 0 : 1)
      }
    }),
  )
})

const name = struct({ name: lww<string>() })

/** Edits the first element of a list twice, and answers what the listener of its selector is called with. */
function heardOfElement<E>(element: Spec<E>, edit: (element: E) => void): unknown[] {
  const lists = defineSchema({ items: list(element) })
  const doc = new SchemaDoc({ schema: lists, incarnation: 'i', actor: testActor('a') })
  const first = (): E => doc.root.items.get(0) as E
  doc.change(({ items }) => [items.create(), items.create()])
  const calls: unknown[] = []
  selectWith(
    readable(doc),
    ({ items }) => JSON.stringify(items.get(0)),
    (value) => calls.push(value),
  )
  for (const _ of [1, 2]) doc.change(() => edit(first()))
  return calls
}

it('hears of changes in elements of every type', () => {
  expect(heardOfElement(text(), (each) => each.insert(0, 'x'))).toHaveLength(2)
  expect(heardOfElement(richText(), (each) => each.insert(0, 'x'))).toHaveLength(2)
  expect(heardOfElement(list<string>(), (each) => each.push('x'))).toHaveLength(2)
  expect(heardOfElement(list(name), (each) => each.push({ name: 'x' }))).toHaveLength(2)
  expect(heardOfElement(orMap<string>(), (each) => each.setLww(`${each.keys().length}`, 'x'))).toHaveLength(2)
  expect(heardOfElement(tree(name), (each) => each.create({ name: 'x' }))).toHaveLength(2)
  expect(heardOfElement(graph({ node: name }), (each) => each.create({ name: 'x' }))).toHaveLength(2)
  expect(
    heardOfElement(json<{ done: number }>(), (each) => each.set(['done'], (each.toJSON().done ?? 0) + 1)),
  ).toHaveLength(2)
})

it('hears of a record that was kept from outside the selector', () => {
  const doc = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('a') })
  doc.change(({ cards }) => cards.push({ name: 'a' }))
  const card = doc.root.cards.get(0)
  const names: unknown[] = []
  selectWith(
    readable(doc),
    () => card?.name.value,
    (value) => names.push(value),
  )
  for (const next of ['b', 'c']) doc.change(() => card?.name.set(next))
  expect(names).toEqual(['b', 'c'])
})

it('a selector that has thrown runs again when something changes that it had read', () => {
  const doc = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('a') })
  const reader = new SelectorReader(readable(doc), ({ title, notes }) => {
    if (title.value === 'notes' && notes.length === 0) throw new RangeError('no notes')
    return title.value === 'notes' ? notes.toString() : ''
  })
  let calls = 0
  reader.read()
  reader.subscribe(() => {
    calls += 1
  })
  doc.change(({ title }) => title.set('notes'))
  expect(() => reader.read()).toThrow('no notes')
  doc.change(({ notes }) => notes.insert(0, 'x'))
  expect([calls, reader.read()]).toEqual([2, 'x'])
})

it('a selector runs again only if the record changes that it has read, or the list', () => {
  const doc = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('a') })
  doc.change(({ cards }) => cards.push({ name: 'a' }, { name: 'b' }))
  const runs = [0, 0]
  const source = readable(doc)
  const ids = [...doc.root.cards].map(({ id }) => id)
  const run = (i: number) => (root: Root) => {
    runs[i] = (runs[i] ?? 0) + 1
    return root.cards.byId(ids[i] ?? '')?.name.value
  }
  for (const i of [0, 1]) selectWith(source, run(i), () => {})
  doc.change(({ cards }) => cards.get(0)?.name.set('x'))
  expect(runs).toEqual([2, 1])
  doc.change(({ cards }) => cards.delete(0))
  expect(runs).toEqual([3, 2])
})

it('a selector runs with each change until the document has a list, and then only for what it has read', () => {
  const [doc, other] = ['a', 'b'].map(
    (name) => new SchemaDoc({ schema, incarnation: 'i', actor: testActor(name) }),
  ) as [SchemaDoc<typeof schema.fields>, SchemaDoc<typeof schema.fields>]
  const calls: string[] = []
  let runs = 0
  const read = ({ notes }: Root): string => {
    runs += 1
    return notes.toString()
  }
  const stop = selectWith(readable(doc), read, (value) => calls.push(value))
  doc.change(({ notes }) => notes.insert(0, 'x'))
  doc.change(({ title }) => title.set('one'))
  expect([runs, calls]).toEqual([3, ['x']])
  doc.apply(other.change(({ cards }) => cards.push({ name: 'a' })) as Uint8Array)
  doc.change(({ title }) => title.set('two'))
  doc.change(({ notes }) => notes.insert(1, 'y'))
  expect([runs, calls]).toEqual([5, ['x', 'xy']])
  stop()
  doc.change(({ notes }) => notes.insert(2, 'z'))
  expect(runs).toBe(5)
})

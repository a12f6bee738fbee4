/**
 * Selectors in lists, trees, maps and their combinations: they miss no change, and run only for what they have read.
 */

import {
  defineSchema,
  graph,
  json,
  list,
  lww,
  orMap,
  type Path,
  type RootFields,
  SchemaDoc,
  struct,
  text,
  tree,
} from '@joinery/core'
import type { Readable } from '@joinery/core/internal'
import { testActor } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { keepFormat1 } from '../../core/test/migrations/format-1.ts'
import { selectPath, selectWith, valueAt } from '../src/binding/select.ts'

const card = struct({ name: lww<string>(), note: text() })
const folder = struct({ name: lww<string>(), cards: list(card), byKey: orMap(card) })
const schema = defineSchema({
  cards: list(card),
  pages: tree(folder),
  boards: orMap(folder),
  strict: orMap(struct({ name: lww<string>(), size: lww<number>() }, { required: ['name'] })),
  plain: orMap<string>(),
  lanes: orMap(list(card)),
  texts: list(text()),
  flow: graph({ node: card }),
  settings: json<Record<string, string>>(),
})

type Doc = SchemaDoc<typeof schema.fields>
type Root = RootFields<typeof schema.fields>
type Cards = Root['cards']

const KEYS = ['a', 'b', 'c']
const newDoc = (name: string): Doc => new SchemaDoc({ schema, incarnation: 'i', actor: testActor(name) })

function filled(): { readonly doc: Doc; readonly source: Readable<Root> } {
  const doc = newDoc('a')
  const cards = KEYS.map((name) => ({ name }))
  const content = { name: 'f', cards, byKey: { a: { name: 'a' }, b: { name: 'b' } } }
  doc.change((root) => {
    root.cards.push(...cards)
    root.texts.push('x', 'y')
    for (const id of ['a', 'b']) {
      root.pages.create(content, { id })
      root.boards.set(id, content)
      root.strict.set(id, { name: id })
      root.lanes.set(id, cards)
      root.plain.setLww(id, id)
      root.flow.create({ name: id }, { id })
    }
    root.pages.create(content, { id: 'c', parent: 'b' })
  })
  const source: Readable<Root> = { root: doc.root as Root, subscribe: (listener) => doc.subscribe(listener) }
  return { doc, source }
}

/** Ways to each list of cards. */
const lists: readonly ((root: Root) => Cards | undefined)[] = [
  (root) => root.cards,
  ...KEYS.flatMap((key) => [
    (root: Root) => root.pages.byId(key)?.cards,
    (root: Root) => root.boards.get(key)?.cards,
    (root: Root) => root.lanes.get(key),
  ]),
]

function selectorsOf(doc: Doc): ((root: Root) => unknown)[] {
  const inLists = lists.flatMap((cards) => {
    const id = cards(doc.root as Root)?.idAt(1) ?? ''
    return [
      (root: Root) => cards(root),
      (root: Root) => cards(root)?.byId(id)?.name.value,
      (root: Root) => cards(root)?.byId(id),
      (root: Root) => cards(root)?.get(0)?.toJSON(),
      (root: Root) => cards(root)?.map((each) => each.id),
      (root: Root) => cards(root)?.findIndex((each) => each.name.value === '1'),
      (root: Root) => [cards(root)?.length, cards(root)?.at(-1)?.note],
      (root: Root) => new Set(cards(root)),
      (root: Root) => new Set([cards(root)?.byId(id)]),
    ]
  })
  const byKey = KEYS.flatMap((key) => [
    ({ pages }: Root) => pages.byId(key)?.name.value,
    ({ pages }: Root) => pages.has(key) && pages.children(key).map(({ id }) => id),
    ({ pages }: Root) => pages.has(key) && pages.pathTo(key).map(({ name }) => name.value),
    ({ pages }: Root) => pages.byId('b')?.byKey.get(key)?.toJSON(),
    ({ boards }: Root) => boards.get(key)?.byKey.keys().sort(),
    ({ boards, lanes }: Root) => [boards.has(key), lanes.get(key)?.length, lanes.has(key)],
    ({ strict }: Root) => strict.get(key)?.id,
    ({ plain }: Root) => plain.get(key),
    ({ flow }: Root) => flow.byId(key)?.name.value,
    ({ settings }: Root) => settings.toJSON()[key],
  ])
  return [
    ...inLists,
    ...byKey,
    ({ boards, strict, lanes }) => [boards.keys().sort(), strict.keys().sort(), lanes.size],
    ({ plain }) => [...plain].sort(),
    ({ pages }) => pages.deleted().map(({ id, name }) => [id, name.value]),
    ({ texts }) => texts.map(String),
    ({ texts }) => texts.get(1)?.length,
    ({ pages }) => [...pages].flatMap(({ cards }) => cards.map(({ name, note }) => `${name.value}${note}`)),
    (root) => root.toJSON(),
  ]
}

const paths: readonly Path[] = [
  [],
  ['cards', 1, 'name'],
  ['cards', 3],
  ['pages', 0, 'name'],
  ['pages', 1, 'children', 0, 'cards', 1],
  ['texts', 1],
  ...KEYS.flatMap((key) => [
    ['pages', key, 'name'],
    ['pages', key, 'byKey', 'a', 'note'],
    ['boards', key, 'cards', 0, 'note'],
    ['plain', key],
    ['settings', key],
  ]),
]

function editCards(cards: Cards | undefined, n: number): void {
  if (cards === undefined) return
  const at = n % (cards.length || 1)
  if (cards.length === 0 || n === 0) cards.insert(at, { name: 'new' })
  else if (n === 1) cards.delete(at)
  else if (n === 2) cards.move(at, 0)
  else if (n < 6) cards.get(at)?.note.insert(0, 'x')
  else cards.get(at)?.name.set(`${n % 2}`)
}

const edits: readonly ((root: Root, key: string, n: number) => unknown)[] = [
  ...lists.map((cards) => (root: Root, _: string, n: number) => editCards(cards(root), n)),
  ({ pages }, key, n) => pages.byId(key)?.name.set(`${n}`),
  ({ pages }, key) => pages.delete(key) || pages.restore(key),
  ({ pages }, key) => pages.delete(key) || pages.purge(key),
  ({ pages }, key) => pages.has(key) && pages.move(key),
  ({ pages }) => pages.has('a') && pages.has('c') && pages.move('c', { parent: 'a' }),
  ({ pages }, key) => pages.byId('b')?.byKey.open(key).note.insert(0, 'x'),
  ({ boards }, key) => boards.delete(key),
  ({ boards }, key, n) => boards.open(key).byKey.set(KEYS[n % 3] as string, { name: `${n}` }),
  ({ lanes }, key) => lanes.delete(key) || lanes.set(key, []),
  ({ strict }, key) => strict.delete(key),
  ({ strict }, key, n) => (n < 5 ? strict.open(key).size.set(n) : strict.open(key).name.set('n')),
  ({ plain }, key, n) => (n < 3 ? plain.delete(key) : plain.setLww(key, `${n}`)),
  ({ texts }, _, n) => (n < 2 ? texts.unshift('z') : texts.get(n % 2)?.insert(0, 'x')),
  ({ flow }, key, n) => (n < 2 ? flow.delete(key) : flow.byId(key)?.name.set(`${n}`)),
  ({ settings }, key, n) => settings.set([key], `${n}`),
]

const dataOf = (value: unknown): string | undefined => JSON.stringify(value instanceof Set ? [...value] : value)

it('listeners have what running every selector after every change gives', async () => {
  const edit = fc.tuple(fc.nat(edits.length - 1), fc.constantFrom(...KEYS), fc.nat(9))
  const step = fc.tuple(fc.constantFrom('here', 'here', 'there', 'merge'), fc.array(edit, { maxLength: 3 }))
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 20 }), (steps) => {
      const { doc, source } = filled()
      const other = newDoc('b')
      other.apply(doc.snapshot())
      const selectors = selectorsOf(doc)
      const all = (): unknown[] => [
        ...selectors.map((selector) => dataOf(selector(doc.root as Root))),
        ...paths.map((path) => dataOf(valueAt(doc, path))),
      ]
      const heard = all()
      for (const [i, selector] of selectors.entries()) {
        selectWith(source, selector, (value) => heard.splice(i, 1, dataOf(value)))
      }
      for (const [i, path] of paths.entries()) {
        selectPath(
          source,
          () => doc,
          path,
          (value) => heard.splice(selectors.length + i, 1, dataOf(value)),
        )
      }
      for (const [where, change] of steps) {
        if (where === 'merge') doc.apply(other.snapshot())
        else {
          const editor = where === 'here' ? doc : other
          editor.change((root) => change.map(([kind, key, n]) => edits[kind]?.(root as Root, key, n)))
        }
        expect(heard).toEqual(all())
      }
    }),
    { seed: 39, numRuns: process.env.JOINERY_SOAK ? 300 : 6 },
  )
})

type Named = { readonly name: { readonly value: string | undefined; set(name: string): void } } | undefined

it.each<[string, (root: Root, key: string) => Named]>([
  ['a tree', ({ pages }, key) => pages.byId(key)],
  ['a map', ({ boards }, key) => boards.get(key)],
  ['a map with required fields', ({ strict }, key) => strict.get(key)],
  ['a map in a tree', ({ pages }, key) => pages.byId('c')?.byKey.get(key)],
  ['a list in a map', ({ lanes }, key) => lanes.get('a')?.get(KEYS.indexOf(key))],
  ['a list in a record of a map', ({ boards }, key) => boards.get('a')?.cards.get(KEYS.indexOf(key))],
])('in %s, only the selector of the edited record runs', (_, find) => {
  const { doc, source } = filled()
  const runs: string[] = []
  for (const key of ['a', 'b']) {
    selectWith(
      source,
      (root) => runs.push(key) && find(root, key),
      () => {},
    )
  }
  doc.change((root) => find(root as Root, 'b')?.name.set('x'))
  expect(runs).toEqual(['a', 'b', 'b'])
})

it('selectors of ids, and paths to other nodes, are not concerned by the edit of a field', () => {
  const { doc, source } = filled()
  let runs = 0
  const ids = ({ cards, pages, boards }: Root): unknown => {
    runs += 1
    return [cards.map(({ id }) => id), cards.length, pages.children().map(({ id }) => id), boards.keys()]
  }
  selectWith(source, ids, () => {})
  const heard: string[] = []
  for (const key of KEYS)
    selectPath(
      source,
      () => doc,
      ['pages', key, 'name'],
      () => heard.push(key),
    )
  doc.change(({ cards, pages, boards }) => {
    for (const each of [cards.get(0), pages.byId('c'), boards.get('a')]) each?.name.set('x')
  })
  expect([runs, heard]).toEqual([1, ['c']])
})

it('a selector gets the records themselves, and returns the collections themselves', () => {
  const { doc, source } = filled()
  const board = doc.root.boards.get('a')
  const heard: unknown[][] = []
  selectWith(
    source,
    ({ boards }) => [boards.get('a') === board, boards.get('a')?.cards],
    (value) => heard.push(value),
  )
  doc.change(() => board?.cards.delete(0))
  expect(heard.map(([isSame, cards]) => [isSame, cards === board?.cards])).toEqual([[true, true]])
})

it('a selector that reads thousands of records hears of each', () => {
  const { doc, source } = filled()
  doc.change(({ cards }) => cards.push(...Array.from({ length: 2000 }, () => ({ name: 'x' }))))
  const counts: number[] = []
  selectWith(
    source,
    ({ cards }) => cards.filter(({ name }) => name.value === 'done').length,
    (count) => counts.push(count),
  )
  for (const index of [0, 2000]) doc.change(({ cards }) => cards.get(index)?.name.set('done'))
  expect(counts).toEqual([1, 2])
})

it('a selector of deleted nodes hears of changes that have no patch in the tree', () => {
  const { doc, source } = filled()
  const other = newDoc('b')
  const heard: string[] = []
  selectWith(
    source,
    ({ pages }) => pages.deleted().map(({ id }) => id),
    (ids) => heard.push(ids.toSorted().join('')),
  )
  doc.change(({ pages }) => pages.clear())
  doc.change(({ pages }) => pages.purge('a'))
  doc.change(({ pages, texts }) => [pages.purge('b'), texts.push('z')])
  other.change(({ pages }) => pages.delete(pages.create({}, { id: 'd' }).id))
  doc.apply(other.snapshot())
  expect(heard).toEqual(['ab', 'b', '', 'd'])
})

it('a path follows the record of a list by its id', () => {
  const { doc, source } = filled()
  const id = doc.root.cards.idAt(1)
  const heard: unknown[] = []
  selectPath(
    source,
    () => doc,
    ['cards', id, 'name'],
    (name) => heard.push(name),
  )
  doc.change(({ cards }) => cards.delete(0))
  doc.change(({ cards }) => cards.byId(id)?.name.set('new'))
  doc.change(({ cards }) => cards.deleteById(id))
  expect(heard).toEqual(['new', undefined])
})

it('a path does not lead into the hidden rest of a record that was deleted in format 1', () => {
  keepFormat1()
  const { doc, source } = filled()
  doc.change(({ strict }) => strict.set('s', { name: 'one', size: 1 }))
  const other = newDoc('b')
  other.apply(doc.snapshot())
  const seen: unknown[] = []
  for (const path of [
    ['strict', 's'],
    ['strict', 's', 'size'],
  ])
    selectPath(
      source,
      () => doc,
      path,
      (value) => seen.push(value),
    )
  doc.change(({ strict }) => strict.open('s').size.set(2))
  doc.apply(other.change(({ strict }) => strict.delete('s')) as Uint8Array)
  expect(seen.slice(2)).toEqual([undefined, undefined])
})

it.each(['b', 1])('a path selects the children of node %s', (node) => {
  const { doc, source } = filled()
  const seen: unknown[] = []
  selectPath(
    source,
    () => doc,
    ['pages', node, 'children'],
    (children) => seen.push(children),
  )
  doc.change(({ pages }) => pages.get('c')?.name.set('renamed'))
  doc.change(({ pages }) => pages.get('a')?.name.set('elsewhere'))
  doc.change(({ pages }) => pages.delete('c'))
  expect(seen).toMatchObject([[{ id: 'c', name: 'renamed' }], []])
})

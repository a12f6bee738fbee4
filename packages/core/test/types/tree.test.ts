/**
 * What two people mean who change one tree at the same time. Each case is tried with either of them as the one whose
 * writes win ties.
 */
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, lww, orMap, struct, tree } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ pages: tree(struct({ title: lww<string>() })) })
type Pages = ReturnType<typeof open>['root']['pages']

const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })

interface Shown {
  readonly title?: string
  readonly children: readonly Shown[]
}

/** `A(C D) B`. */
const outline = (nodes: readonly Shown[]): string =>
  nodes.map(({ title, children }) => (title ?? '?') + (children.length > 0 ? `(${outline(children)})` : '')).join(' ')

const shown = (doc: ReturnType<typeof open>): string => outline(doc.root.pages.toJSON())

const add = (pages: Pages, title: string, place = {}): string => pages.create({ title }, { id: title, ...place }).id

/** A and B at the top, C in A, D in B. */
function start(pages: Pages): void {
  for (const title of ['A', 'B']) add(pages, title)
  add(pages, 'C', { parent: 'A' })
  add(pages, 'D', { parent: 'B' })
}

type Edit = (pages: Pages) => void

function together(edits: readonly Edit[], begin: Edit = start): string[] {
  return [edits, [...edits].reverse()].map((ordered) => {
    const first = open('a')
    first.change((root) => begin(root.pages))
    const docs = ordered.map((edit, i) => {
      const doc = open(`b${i}`)
      doc.apply(first.snapshot())
      doc.change((root) => edit(root.pages))
      return doc
    })
    for (const doc of docs) for (const other of docs) doc.apply(other.snapshot())
    const results = docs.map(shown)
    expect(new Set(results).size).toBe(1)
    return results[0] as string
  })
}

describe('at the same time', () => {
  test.each<[string, Edit[], string[]]>([
    [
      'A into B, B into A',
      [(p) => p.move('A', { parent: 'B' }), (p) => p.move('B', { parent: 'A' })],
      ['A(C B(D))', 'B(D A(C))'],
    ],
    ['C into B, C to the top', [(p) => p.move('C', { parent: 'B' }), (p) => p.move('C')], ['A B(D C)', 'A B(D) C']],
    ['delete B, move C into B', [(p) => p.delete('B'), (p) => p.move('C', { parent: 'B' })], ['A B(C)']],
    ['delete B, create E in B', [(p) => p.delete('B'), (p) => add(p, 'E', { parent: 'B' })], ['A(C) B(E)']],
    ['delete B, rename D', [(p) => p.delete('B'), (p) => p.byId('D')?.title.set('D2')], ['A(C) B(D2)']],
    ['delete B, move D into A', [(p) => p.delete('B'), (p) => p.move('D', { parent: 'A' })], ['A(C D)']],
    ['delete D, move D', [(p) => p.delete('D'), (p) => p.move('D')], ['A(C) B D']],
    [
      'a ring of three',
      [(p) => p.move('A', { parent: 'B' }), (p) => p.move('B', { parent: 'E' }), (p) => p.move('E', { parent: 'A' })],
      ['A(C E(B(D)))', 'B(D A(C E))', 'E(B(D A(C)))'],
    ],
  ])('%s', (name, edits, expected) => {
    const results = together(edits, (pages) => {
      start(pages)
      if (name === 'a ring of three') add(pages, 'E')
    })
    for (const result of results) expect(expected).toContain(result)
  })

  test('siblings that each adds one after the other stay together', () => {
    const adding =
      (titles: readonly string[]): Edit =>
      (pages) => {
        for (const title of titles) add(pages, title, { parent: 'R' })
      }
    const results = together([adding(['1', '2', '3']), adding(['4', '5', '6'])], (pages) => add(pages, 'R'))
    for (const result of results) expect(['R(1 2 3 4 5 6)', 'R(4 5 6 1 2 3)']).toContain(result)
  })
})

test('after two moves into each other, moving one node moves no other', () => {
  const [one, other] = [open('a'), open('b')]
  one.change(({ pages }) => start(pages))
  other.apply(one.snapshot())
  one.change(({ pages }) => pages.move('A', { parent: 'B' }))
  other.change(({ pages }) => pages.move('B', { parent: 'A' }))
  one.apply(other.snapshot())
  const inner = one.root.pages.parent('A') === undefined ? 'B' : 'A'
  one.change(({ pages }) => pages.move(inner))
  expect(one.root.pages.children().map(({ id }) => id)).toContain(inner)
  expect([shown(one), one.root.pages.children().length]).toEqual([expect.stringContaining('A(C)'), 2])
})

test('somebody who hears of both for the first time sees the same', () => {
  const [one, other, third] = [open('a'), open('b'), open('c')]
  third.subscribe(() => {})
  one.change(({ pages }) => start(pages))
  other.apply(one.snapshot())
  one.change(({ pages }) => pages.move('A', { parent: 'B' }))
  other.change(({ pages }) => pages.move('B', { parent: 'A' }))
  one.apply(other.snapshot())
  expect(third.root.pages.size).toBe(0)
  third.apply(one.snapshot())
  expect(shown(third)).toBe(shown(one))
})

test.each([true, false])('a node does not go back into a purged folder, with subscribers: %s', (isHeard) => {
  const [doc, other] = [open('a'), open('b')]
  doc.change(({ pages }) => start(pages))
  other.apply(doc.snapshot())
  const now = doc.root.pages.byId('A')?.title.timeMicros as number
  doc.change(({ pages }) => pages.move('C', { parent: 'B' }), { timeMicros: now + 1 })
  doc.change(({ pages }) => pages.delete('A'))
  doc.change(({ pages }) => pages.purge('A'))
  expect(shown(doc)).toBe('B(D C)')
  if (isHeard) doc.subscribe(() => {})
  doc.apply(other.change(({ pages }) => pages.move('B', { parent: 'C' }), { timeMicros: now + 2 }) as Uint8Array)
  expect(shown(doc)).toBe('B(D C)')
  expect(shown(Doc.load(doc.snapshot(), { schema, actor: testActor('c') }))).toBe('B(D C)')
})

describe('one person', () => {
  const withTree = () => {
    const doc = open('a')
    doc.change(({ pages }) => start(pages))
    return { doc, undo: doc.undoManager({ groupMs: 0 }) }
  }

  test('asks who stands where', () => {
    const { pages } = withTree().doc.root
    const ids = (nodes: Iterable<{ readonly id: string }>): string[] => Array.from(nodes, ({ id }) => id)
    expect(ids(pages)).toEqual(['A', 'C', 'B', 'D'])
    expect([ids(pages.children()), ids(pages.children('A')), ids(pages.pathTo('C'))]).toEqual([
      ['A', 'B'],
      ['C'],
      ['A', 'C'],
    ])
    expect([pages.parent('A'), pages.parent('C')?.id, pages.size]).toEqual([undefined, 'A', 4])
    expect([pages.has('C'), pages.has('X'), pages.byId('X')]).toEqual([true, false, undefined])
  })

  test('places nodes before others', () => {
    const { doc } = withTree()
    doc.change(({ pages }) => {
      pages.move('D', { before: 'C' })
      pages.move('B', { before: 'A' })
      pages.move('B', { before: 'B' })
    })
    expect(shown(doc)).toBe('B A(D C)')
  })

  test.each<[string, Edit]>([
    ['a node that is not there', (pages) => pages.move('X')],
    ['below itself', (pages) => pages.move('A', { parent: 'C' })],
    ['before a child of another parent', (pages) => pages.move('A', { parent: 'B', before: 'C' })],
    [
      'below a deleted node',
      (pages) => {
        pages.delete('B')
        pages.create({}, { parent: 'B' })
      },
    ],
  ])('cannot put %s', (_, edit) => {
    const { doc } = withTree()
    expect(() => doc.change(({ pages }) => edit(pages))).toThrow(
      expect.objectContaining({ code: 'CORE_POSITION_INVALID' }),
    )
    expect(shown(doc)).toBe('A(C) B(D)')
  })

  test('undoes moves, deletions and new nodes, and does them again', () => {
    const { doc, undo } = withTree()
    const states = [shown(doc)]
    const edits: Edit[] = [
      (pages) => pages.move('C', { parent: 'B', before: 'D' }),
      (pages) => pages.delete('B'),
      (pages) => add(pages, 'E', { parent: 'A' }),
    ]
    for (const edit of edits) {
      doc.change(({ pages }) => edit(pages))
      states.push(shown(doc))
    }
    expect(states).toEqual(['A(C) B(D)', 'A B(C D)', 'A', 'A(E)'])
    for (const state of states.slice(0, -1).reverse()) {
      undo.undo()
      expect(shown(doc)).toBe(state)
    }
    for (const state of states.slice(1)) {
      undo.redo()
      expect(shown(doc)).toBe(state)
    }
  })

  test('does not undo a move after which somebody else moved the node', () => {
    const { doc, undo } = withTree()
    doc.change(({ pages }) => pages.move('C'))
    const other = open('b')
    other.apply(doc.snapshot())
    other.change(({ pages }) => pages.move('C', { parent: 'B' }))
    doc.apply(other.snapshot())
    undo.undo()
    expect(shown(doc)).toBe('A B(D C)')
  })

  test('restores what was deleted, without what was deleted before, and purges it', () => {
    const { doc } = withTree()
    doc.change(({ pages }) => {
      add(pages, 'E', { parent: 'B' })
      pages.delete('D')
    })
    doc.change(({ pages }) => pages.delete('B'))
    const deleted = (): (string | null)[] => doc.root.pages.deleted().map(({ title }) => title.value)
    expect([shown(doc), deleted().sort()]).toEqual(['A(C)', ['B', 'D']])
    doc.change(({ pages }) => pages.restore('B'))
    expect([shown(doc), deleted()]).toEqual(['A(C) B(E)', ['D']])
    const before = doc.snapshot().length
    doc.change(({ pages }) => pages.purge('D'))
    expect([deleted(), doc.snapshot().length < before]).toEqual([[], true])
    doc.change(({ pages }) => expect([pages.restore('D'), pages.purge('A')]).toEqual([false, false]))
  })

  test('finds nodes by id and by index', () => {
    const { doc } = withTree()
    expect(doc.find(['pages', 'C', 'title'])?.toJSON()).toBe('C')
    expect(doc.find(['pages', 0, 'children', 0, 'title'])?.toJSON()).toBe('C')
    expect(doc.find(['pages', 0, 'children', 1])).toBeUndefined()
  })
})

test('a schema refuses fields that every node has, and fields that cannot be removed', () => {
  const refused = expect.objectContaining({ code: 'CORE_SCHEMA_INVALID' })
  expect(() => tree(struct({ children: lww() }))).toThrow(refused)
  expect(() => orMap(tree(struct({ id: lww() })))).toThrow(refused)
})

test('deletes and restores 20,000 nodes at once', () => {
  const doc = open('a')
  doc.change(({ pages }) => {
    const ids: string[] = []
    for (let i = 0; i < 20_000; i += 1) ids.push(pages.create(undefined, { parent: ids[Math.floor(i / 10) - 1] }).id)
  })
  const loaded = Doc.load(doc.snapshot(), { schema, actor: testActor('b') })
  const undo = loaded.undoManager()
  const { pages } = loaded.root
  expect([pages.size, pages.children().length]).toEqual([20_000, 10])
  loaded.change(() => {
    for (const { id } of pages.children()) pages.delete(id)
  })
  expect(pages.size).toBe(0)
  undo.undo()
  expect(pages.size).toBe(20_000)
})

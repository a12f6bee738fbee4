/** Undo in trees, graphs and records, where others act at the same time or steps come from an earlier release. */
import { describe, expect, test } from 'vitest'
import {
  Doc,
  defineSchema,
  graph,
  json,
  list,
  lww,
  orMap,
  pnCounter,
  richText,
  struct,
  text,
  tree,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const page = struct({ title: text(), votes: pnCounter() })
const schema = defineSchema({
  pages: tree(page),
  values: orMap(),
  data: json(),
  names: orMap(struct({ first: lww<string>() })),
  tasks: graph({ node: struct({ title: lww<string>() }) }),
  loose: graph({ node: struct({}) }, { edges: 'follow' }),
  cards: list(struct({ title: lww<string>(), outline: tree(page), body: richText() })),
  boards: list(struct({ shapes: list(struct({ name: lww<string>() })), points: list<number>() })),
})
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })
type Edit = (root: ReturnType<typeof open>['root']) => unknown

function pair(begin: Edit) {
  const [ann, bob] = [open('ann'), open('bob')]
  const sync = (): void => {
    ann.apply(bob.changesSince(ann.version()) as Uint8Array)
    bob.apply(ann.changesSince(bob.version()) as Uint8Array)
  }
  const by = (doc: typeof ann) => (edit: Edit) => {
    doc.change(edit)
    sync()
  }
  by(ann)(begin)
  return { ann, bob, sync, byAnn: by(ann), byBob: by(bob), undo: ann.undoManager({ groupMs: 0 }) }
}

const ids = (nodes: Iterable<{ readonly id: string }>): string[] => Array.from(nodes, ({ id }) => id)

describe('trees', () => {
  const folder: Edit = ({ pages }) => {
    pages.create({ title: 'Recipes' }, { id: 'recipes' })
    pages.create({ title: 'Soup', votes: 1 }, { id: 'soup', parent: 'recipes' })
  }

  test.each([false, true])('a folder that somebody else has deleted again stays deleted (reset: %s)', (resets) => {
    const { ann, byAnn, byBob, undo } = pair(folder)
    byAnn(({ pages }) => pages.delete('recipes'))
    byBob(({ pages }) => pages.restore('soup'))
    byBob(({ pages }) => pages.delete('recipes'))
    if (resets) byAnn(({ pages }) => pages.observedReset())
    while (undo.canUndo) undo.undo()
    expect(ids(ann.root.pages)).toEqual([])
  })

  test('a deletion can be undone after somebody else has repeated it and undone that', () => {
    const { ann, bob, byAnn, byBob, sync, undo } = pair(folder)
    byAnn(({ pages }) => pages.create({}, { id: 'cake', parent: 'recipes' }))
    byAnn(({ pages }) => pages.delete('recipes'))
    byBob(({ pages }) => pages.restore('soup'))
    const bobs = bob.undoManager()
    byBob(({ pages }) => pages.delete('recipes'))
    bobs.undo()
    sync()
    undo.undo()
    expect(ids(ann.root.pages)).toEqual(['recipes', 'soup', 'cake'])
  })

  test('purged nodes do not come back', () => {
    const { ann, byAnn, byBob, undo } = pair(folder)
    byAnn(({ pages }) => pages.delete('recipes'))
    byBob(({ pages }) => pages.purge('recipes'))
    undo.undo()
    expect(ann.root.pages.toJSON()).toEqual([])
  })

  test('a node whose folder was deleted since returns with that folder', () => {
    const { ann, byAnn, byBob, undo } = pair(folder)
    byAnn(({ pages }) => pages.delete('soup'))
    byBob(({ pages }) => pages.delete('recipes'))
    undo.undo()
    expect(ids(ann.root.pages)).toEqual([])
    byAnn(({ pages }) => pages.restore('recipes'))
    expect(ids(ann.root.pages)).toEqual(['recipes', 'soup'])
  })

  test('a new node replaces a deleted one with its id, whose children are then listed as deleted', () => {
    const { ann, byAnn, undo } = pair(folder)
    const before = ann.toJSON()
    byAnn(({ pages }) => pages.delete('recipes'))
    byAnn(({ pages }) => pages.create({ title: 'Drinks' }, { id: 'recipes' }))
    expect(ann.root.pages.toJSON()).toEqual([{ id: 'recipes', title: 'Drinks', children: [] }])
    expect(ids(ann.root.pages.deleted())).toEqual(['soup'])
    undo.undo()
    expect(ids(ann.root.pages.deleted())).toEqual(['recipes'])
    undo.undo()
    expect(ann.toJSON()).toEqual(before)
  })

  test('steps of format 2 are undone', () => {
    const doc = open('ann')
    doc.change(folder)
    doc.change(({ pages }) => pages.delete('recipes'))
    const pages = ['pages', 15]
    const copy = [
      [
        'line',
        '',
        14,
        [
          ['title', 13, { ids: [], content: '' }],
          ['votes', 2, [3, 0]],
        ],
        false,
      ],
    ]
    const effects = [
      [pages, ['take', ['soup']]],
      [pages, ['bring', ['recipes', 'soup']]],
      [
        ['cards', 12],
        ['insert', [`90@${doc.actor.id}`, 1, 0, [[14, [['outline', 15, copy]], false]]]],
      ],
    ]
    const done = [[[pages, ['unmake', 'recipes']]], ...effects.map((effect) => [effect])].map((step) => [1, step])
    const undo = doc.undoManager({ steps: { format: 2, done, undone: [], copies: [], joint: [], actors: [] } })
    undo.undo()
    expect(doc.root.cards.toJSON()).toEqual([{ outline: [{ id: 'line', votes: 3, children: [] }] }])
    const shown = Array.from({ length: 3 }, () => undo.undo() && ids(doc.root.pages))
    expect(shown).toEqual([['recipes', 'soup'], ['recipes'], []])
  })
})

describe('graphs', () => {
  const two: Edit = ({ tasks }) => ['paint', 'dry'].map((id) => tasks.create({ title: id }, { id }))

  test.each([false, true])('an edge that was undone keeps no deleted node; deletion known before: %s', (isKnown) => {
    const { ann, bob, sync, undo } = pair(two)
    ann.change(({ tasks }) => tasks.connect('paint', 'dry'))
    bob.change(({ tasks }) => tasks.delete('dry'))
    if (isKnown) sync()
    undo.undo()
    sync()
    for (const doc of [ann, bob])
      expect(doc.root.tasks.toJSON()).toEqual({ nodes: { paint: { title: 'paint' } }, edges: {} })
  })

  test('an edge that was redone keeps its node', () => {
    const { ann, bob, sync, undo } = pair(two)
    ann.change(({ tasks }) => tasks.connect('paint', 'dry'))
    undo.undo()
    undo.redo()
    bob.change(({ tasks }) => tasks.delete('dry'))
    sync()
    expect([bob.root.tasks.has('dry'), bob.root.tasks.edges().length]).toEqual([true, 1])
  })

  test.each(['tasks', 'loose'] as const)(
    'a node that another user has connected stays, after a restart: %s',
    (name) => {
      const { ann, byAnn, byBob, undo } = pair((root) => root[name].create({}, { id: 'paint' }))
      byAnn((root) => root[name].create({}, { id: 'dry' }))
      byBob((root) => root[name].connect('paint', 'dry'))
      const again = Doc.load(ann.snapshot(), { schema, actor: testActor('ann', 1) })
      again.undoManager({ steps: undo.steps() }).undo()
      expect(again.root[name].edges().length).toBe(1)
    },
  )
})

test.each(['ann', 'bob'])('a concurrent value outlasts the deletion and undo of its key, if %s wins', (winner) => {
  const { ann, bob, sync, byAnn, undo } = pair(({ names }) => names.open('k').first.set('none'))
  for (const [name, doc] of Object.entries({ ann, bob })) {
    const timeMicros = 1_700_000_000_000_000 + (name === winner ? 2 : 1)
    doc.change(({ values, names }) => [values.set('k', name), names.open('k').first.set(name)], { timeMicros })
  }
  sync()
  byAnn(({ values, names }) => [values.delete('k'), names.delete('k')])
  for (const name of [winner, 'bob']) {
    undo.undo()
    sync()
    for (const doc of [ann, bob]) expect(doc.toJSON()).toEqual({ values: { k: name }, names: { k: { first: name } } })
  }
})

test('undo of an insertion keeps what another user has assigned to the element', () => {
  const { bob, sync, byAnn, byBob, undo } = pair(({ data }) => data.set(['sizes'], []))
  byAnn(({ data }) => data.push(['sizes'], 1, 2))
  byBob(({ data }) => data.set(['sizes', 0], 10))
  byAnn(({ data }) => data.set(['sizes', 0], 100))
  undo.undo()
  undo.undo()
  sync()
  expect(bob.root.data.toJSON()).toEqual({ sizes: [10] })
})

describe('a restored record', () => {
  test('is found by its former id in every method', () => {
    const { ann, byAnn, undo } = pair(({ cards }) => cards.push({ title: 'Soup' }))
    const id = ann.root.cards.idAt(0)
    byAnn(({ cards }) => cards.deleteById(id))
    undo.undo()
    byAnn(({ cards }) => cards.insertAfter(id, { title: 'Bread' }))
    expect(ann.root.cards.toJSON()).toEqual([{ title: 'Soup' }, { title: 'Bread' }])
    byAnn(({ cards }) => cards.deleteById(id))
    expect(ann.root.cards.toJSON()).toEqual([{ title: 'Bread' }])
  })

  test('has the formats of its rich text for everybody, and older steps still apply to them', () => {
    const { ann, bob, sync, byAnn, undo } = pair(({ cards }) => cards.create().body.insert(0, 'Boil water'))
    const steps: Edit[] = [
      ({ cards }) => cards.get(0)?.body.mark(0, 4, 'bold'),
      ({ cards }) => cards.get(0)?.body.delete(0, 1),
      ({ cards }) => cards.delete(0),
    ]
    const states = steps.map((edit) => {
      const before = ann.toJSON()
      byAnn(edit)
      return before
    })
    for (const state of states.reverse()) {
      undo.undo()
      sync()
      expect(bob.toJSON()).toEqual(state)
    }
  })
})

describe('lists in a restored element', () => {
  const board: Edit = ({ boards }) =>
    boards.create({ shapes: [{ name: 'box' }, { name: 'arrow' }], points: [...Array(5000).keys()] })

  test('other replicas read and edit by former ids, also after a restart', () => {
    const { ann, bob, sync, byAnn, byBob, undo } = pair(board)
    const [box, arrow] = ann.root.boards.get(0)!.shapes.ids() as [string, string]
    const point = ann.root.boards.get(0)!.points.idAt(4999)
    byAnn(({ boards }) => boards.delete(0))
    for (const step of [undo.undo, undo.redo, undo.undo]) step.call(undo)
    sync()
    const loaded = Doc.load(bob.snapshot(), { schema, actor: testActor('cem') })
    for (const { root } of [bob, loaded]) {
      expect(root.boards.get(0)?.shapes.byId(box)?.name.value).toBe('box')
      expect(root.boards.get(0)?.points.indexOf(point)).toBe(4999)
    }
    byBob(({ boards }) => {
      const { shapes } = boards.get(0)!
      shapes.insertAfter(box, { name: 'line' })
      shapes.moveBefore(arrow, box)
      shapes.deleteById(box)
    })
    expect(ann.root.boards.get(0)?.shapes.toJSON()).toEqual([{ name: 'arrow' }, { name: 'line' }])
  })

  test('former ids lead to the copy that remains if two users restore the element', () => {
    const { ann, bob, sync, undo } = pair(board)
    const box = ann.root.boards.get(0)!.shapes.idAt(0)
    const undos = [undo, bob.undoManager({ groupMs: 0 })]
    for (const doc of [ann, bob]) doc.change(({ boards }) => boards.delete(0))
    for (const each of undos) each.undo()
    sync()
    for (const { root } of [ann, bob]) expect(root.boards.map(({ shapes }) => shapes.indexOf(box))).toEqual([0])
  })

  test('a replica that has searched the empty list learns the copies in a snapshot', () => {
    const { ann, byAnn, undo } = pair(board)
    const id = ann.root.boards.idAt(0)
    const cem = open('cem')
    cem.change(({ values }) => values.setLww('seen', true))
    cem.root.boards.indexOf(`1@${testActor('cem').id}`)
    byAnn(({ boards }) => boards.delete(0))
    undo.undo()
    cem.apply(ann.snapshot())
    expect(cem.root.boards.indexOf(id)).toBe(0)
  })
})

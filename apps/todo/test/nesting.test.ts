/** Sub-items, changed by several people at once. */
import { Doc } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { filterItems } from '../src/model/filter.ts'
import { addItem, checkItem, itemsOf, type ListRoot, removeItem, renameItem } from '../src/model/items.ts'
import { addBelow, addOutline, moveItem } from '../src/model/moving.ts'
import { finishedIn, type Place, type Step, siblingsOf, spotOfStep } from '../src/model/nesting.ts'
import { parseItems } from '../src/model/quick-add.ts'
import { listSchema } from '../src/model/schema.ts'

type List = Doc<(typeof listSchema)['fields']>

/** Replicas of a list in which sub-items are indented by two spaces. */
function replicas(count: number, lines: readonly string[]): List[] {
  const lists = Array.from(
    { length: count },
    (_, i) => new Doc({ schema: listSchema, actor: newActor(`person-${i}`), incarnation: 'list' }),
  )
  const items = parseItems(lines.join('\n')).map((item) => ({ ...item, id: item.title }))
  lists[0]?.change((root) => addOutline(root, items))
  exchange(lists)
  return lists
}

function exchange(lists: readonly List[]): void {
  for (const from of lists) for (const to of lists) to.apply(from.changesSince(to.version()))
  for (const from of lists) for (const to of lists) to.apply(from.changesSince(to.version()))
}

const shown = (list: List) => itemsOf(list.root).map(({ id, level }) => `${'  '.repeat(level)}${id}`)

const step = (id: string, to: Step) => (root: ListRoot) => {
  const spot = spotOfStep(itemsOf(root), id, to)
  if (spot) moveItem(root, id, spot)
}

/** Everybody makes a change without knowing the others. Returns what all of them see afterwards. */
function apart(lines: readonly string[], ...changes: readonly ((root: ListRoot) => void)[]): string[] {
  const lists = replicas(changes.length, lines)
  for (const [i, list] of lists.entries()) list.change(changes[i] as (root: ListRoot) => void)
  exchange(lists)
  const [first = [], ...others] = lists.map(shown)
  for (const other of others) expect(other).toEqual(first)
  return first
}

describe('sub-items', () => {
  const food = ['food', '  eggs', '  bread', 'rope', 'map']

  it.each([
    ['rope', 'in', ['food', '  eggs', '  bread', '  rope', 'map']],
    ['bread', 'in', ['food', '  eggs', '    bread', 'rope', 'map']],
    ['eggs', 'out', ['food', '  bread', 'eggs', 'rope', 'map']],
    ['food', 'down', ['rope', 'food', '  eggs', '  bread', 'map']],
    ['rope', 'up', ['rope', 'food', '  eggs', '  bread', 'map']],
    ['bread', 'up', ['food', '  bread', '  eggs', 'rope', 'map']],
    ['food', 'in', food],
    ['eggs', 'up', food],
    ['map', 'out', food],
  ] as const)('%s moves %s', (id, to, expected) => {
    expect(apart(food, step(id, to))).toEqual(expected)
  })

  it('have three levels at most', () => {
    const deep = ['a', '  b', '    c', '    d', 'e', '  f']
    expect(apart(deep, step('d', 'in'))).toEqual(deep)
    expect(apart(deep, step('e', 'in'))).toEqual(['a', '  b', '    c', '    d', '  e', '    f'])
  })

  it('are found with the items above and below them', () => {
    const [list] = replicas(1, food) as [List]
    const found = (search: string) =>
      filterItems(itemsOf(list.root), { search, tag: undefined }).map(({ title }) => title)
    expect(found('eggs')).toEqual(['food', 'eggs'])
    expect(found('food')).toEqual(['food', 'eggs', 'bread'])
  })

  it('can be added below an item', () => {
    const jam = { id: 'jam', title: 'Jam', tags: [] }
    expect(apart(food, (root) => addBelow(root, 'food', jam))).toEqual([
      'food',
      '  eggs',
      '  bread',
      '  jam',
      'rope',
      'map',
    ])
    expect(apart(food, (root) => addBelow(root, 'map', jam))).toEqual([...food, '  jam'])
  })

  it('are done, open and removed with the items around them', () => {
    const [list] = replicas(1, food) as [List]
    const done = () => itemsOf(list.root).flatMap((item) => (item.done ? [item.id] : []))
    list.change((root) => checkItem(root, 'food', true))
    expect(done()).toEqual(['food', 'eggs', 'bread'])
    list.change((root) => checkItem(root, 'eggs', false))
    expect(done()).toEqual(['bread'])
    expect(finishedIn(itemsOf(list.root)).map(({ id }) => id)).toEqual(['bread'])
    const undo = list.undoManager()
    list.change((root) => removeItem(root, 'food'))
    expect(shown(list)).toEqual(['rope', 'map'])
    undo.undo()
    expect(shown(list)).toEqual(food)
  })

  it('show when two people put two items into each other, and stay there when others are moved', () => {
    const into = (id: string, parent: string) => (root: ListRoot) => moveItem(root, id, { parent, after: undefined })
    const both = apart(['a', 'b', 'c'], into('a', 'b'), into('b', 'a'))
    expect(both).toEqual(['b', '  a', 'c'])
    const [list] = replicas(1, ['a', 'b', 'c']) as [List]
    list.change((root) => {
      root.details.open('a').setLww('parent', 'b')
      root.details.open('b').setLww('parent', 'a')
    })
    list.change(step('b', 'out'))
    expect(shown(list)).toEqual(['a', 'b', 'c'])
  })

  it.each([
    ['adds another one', step('rope', 'in'), ['food', '  eggs', '  bread', '  rope', 'map']],
    ['renames that item', (root: ListRoot) => renameItem(root, 'food', 'Food'), food],
    ['renames one of them', (root: ListRoot) => renameItem(root, 'eggs', 'Eggs'), ['eggs', 'rope', 'map']],
  ])('stay if one person removes the item above while another %s', (_, edit, expected) => {
    expect(apart(food, (root) => void removeItem(root, 'food'), edit)).toEqual(expected)
  })

  it('stay removed if another one is added at the same time', () => {
    const removed = (root: ListRoot) => void removeItem(root, 'eggs')
    expect(apart(food, removed, step('rope', 'in'))).toEqual(['food', '  bread', '  rope', 'map'])
  })

  it('can be moved after several people have given them a position', () => {
    const lists = replicas(2, ['a', 'b'])
    // As programs do that write over HTTP.
    const addLoose = (id: string) => (root: ListRoot) => {
      root.items.add(id)
      root.details.open(id).setLww('title', id)
    }
    lists[0]?.change(addLoose('x'))
    exchange(lists)
    for (const list of lists) list.change(step('a', 'down'))
    exchange(lists)
    const [list] = lists as [List]
    list.change(addLoose('z'))
    list.change((root) => moveItem(root, 'x', { parent: undefined, after: 'z' }))
    expect(shown(list).slice(-2)).toEqual(['z', 'x'])
  })

  it('can be removed after they have come back', () => {
    const lists = replicas(2, food)
    lists[0]?.change((root) => void removeItem(root, 'food'))
    lists[1]?.change((root) => renameItem(root, 'food', 'Food'))
    exchange(lists)
    lists[0]?.change((root) => void removeItem(root, 'eggs'))
    expect(shown(lists[0] as List)).toEqual(['food', '  bread', 'rope', 'map'])
    // As earlier releases of the application do.
    lists[0]?.change((root) => {
      renameItem(root, 'bread', 'Bread')
      root.items.remove('bread')
    })
    expect(shown(lists[0] as List)).toEqual(['food', 'rope', 'map'])
  })
})

const position = fc.nat(1000)
const edit = fc.oneof(
  { weight: 2, arbitrary: fc.record({ type: fc.constant('add' as const), at: position }) },
  {
    weight: 6,
    arbitrary: fc.record({
      type: fc.constant('step' as const),
      at: position,
      to: fc.constantFrom<Step>('up', 'down', 'in', 'out'),
    }),
  },
  { weight: 4, arbitrary: fc.record({ type: fc.constant('into' as const), at: position, parent: position }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constantFrom('remove' as const, 'flat' as const), at: position }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constantFrom('check' as const, 'rename' as const), at: position }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('undo' as const) }) },
)
const turn = fc.record({ by: fc.nat(2), edit, hears: fc.constantFrom(undefined, undefined, undefined, 0, 1, 2) })

/** Parents of the items, without those of a moved one. */
const parents = (places: readonly Place[], except: string) =>
  new Map(places.flatMap(({ id, parent }) => (id === except ? [] : [[id, parent]])))

it('every item shows exactly once, at the same place for everybody, whatever people do at the same time', async () => {
  const history = (turns: readonly (typeof turn extends fc.Arbitrary<infer T> ? T : never)[]) => {
    const lists = replicas(3, ['a', '  b', '    c', 'd', 'e'])
    const undos = lists.map((list) => list.undoManager())
    const added = ['a', 'b', 'c', 'd', 'e']
    const removed = new Set<string>()

    const move = (list: List, id: string, change: (root: ListRoot) => void) => {
      const before = itemsOf(list.root)
      list.change(change)
      expect(parents(itemsOf(list.root), id)).toEqual(parents(before, id))
    }
    for (const [i, { by, edit, hears }] of turns.entries()) {
      const list = lists[by] as List
      const items = itemsOf(list.root)
      const at = 'at' in edit ? items[edit.at % Math.max(1, items.length)]?.id : undefined
      if (edit.type === 'undo') {
        // Undo may take back the addition of an item.
        for (const { id } of items) removed.add(id)
        undos[by]?.undo()
      } else if (edit.type === 'add') {
        added.push(`new-${i}`)
        list.change((root) => addItem(root, { id: `new-${i}`, title: 'New', tags: [] }, edit.at % (items.length + 1)))
      } else if (at === undefined) {
        continue
      } else if (edit.type === 'step') {
        const spot = spotOfStep(items, at, edit.to)
        if (spot === undefined) continue
        move(list, at, (root) => moveItem(root, at, spot))
        const siblings = siblingsOf(itemsOf(list.root), at)
        const own = siblings.findIndex(({ id }) => id === at)
        expect({ parent: siblings[own]?.parent, after: siblings[own - 1]?.id }).toEqual(spot)
      } else if (edit.type === 'into') {
        const parent = items[edit.parent % items.length]?.id
        move(list, at, (root) => moveItem(root, at, { parent, after: undefined }))
      } else if (edit.type === 'check') list.change((root) => checkItem(root, at, i % 2 === 0))
      else if (edit.type === 'rename') list.change((root) => renameItem(root, at, `Name ${i}`))
      else {
        // Earlier releases of the application remove only the item itself.
        list.change((root) => void (edit.type === 'flat' ? root.items.remove(at) : removeItem(root, at)))
        const left = new Set(itemsOf(list.root).map(({ id }) => id))
        for (const { id } of items) if (!left.has(id)) removed.add(id)
      }
      const other = hears === undefined ? undefined : lists[hears]
      other?.apply(list.changesSince(other.version()))
    }
    exchange(lists)

    const [items = [], ...others] = lists.map((list) => itemsOf(list.root))
    for (const other of others) expect(other).toEqual(items)
    const ids = items.map(({ id }) => id)
    expect(new Set(ids).size).toBe(ids.length)
    expect(ids).toEqual(expect.arrayContaining(added.filter((id) => !removed.has(id))))
    // An item has no details if its addition was undone while another person put something into it.
    const { root } = lists[0] as List
    expect(ids).toEqual(expect.arrayContaining([...root.items.values()].filter((id) => root.details.has(id))))
    for (const [i, { parent, level }] of items.entries()) {
      const above = items.slice(0, i).find(({ id }) => id === parent)
      expect(level).toBe(above === undefined ? 0 : above.level + 1)
      expect(above?.id).toBe(parent)
    }
  }
  await fc.assert(fc.property(fc.array(turn, { maxLength: 40 }), history), {
    numRuns: process.env.JOINERY_SOAK ? 20_000 : 300,
  })
})

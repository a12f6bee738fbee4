/** Concurrent changes of a list by two users. */
import { Doc, type Patch } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { describe, expect, it } from 'vitest'
import { filterItems, tagsIn } from '../src/model/filter.ts'
import {
  addItem,
  addTag,
  checkItem,
  itemsOf,
  type ListRoot,
  notesOf,
  removeItem,
  removeTag,
  renameItem,
} from '../src/model/items.ts'
import { moveItem } from '../src/model/moving.ts'
import { initialsOf, isKnown, join, leave, membersOf } from '../src/model/people.ts'
import { parseItems, parseTag } from '../src/model/quick-add.ts'
import { wordsIn } from '../src/model/refused.ts'
import { listSchema } from '../src/model/schema.ts'

type List = Doc<(typeof listSchema)['fields']>

const newList = (name: string): List => new Doc({ schema: listSchema, actor: newActor(name), incarnation: 'list' })

/** Both users make a change, then exchange their changes. */
function apart(ann: List, bo: List, byAnn: (root: ListRoot) => void, byBo: (root: ListRoot) => void): void {
  const [first, second] = [ann.change(byAnn), bo.change(byBo)]
  if (second) ann.apply(second)
  if (first) bo.apply(first)
  expect(ann.versionHash()).toBe(bo.versionHash())
}

function together(...titles: string[]): readonly [List, List] {
  const [ann, bo] = [newList('ann'), newList('bo')]
  const change = ann.change((root) => {
    for (const [i, title] of titles.entries()) addItem(root, { id: title, title, tags: [] }, i)
  })
  if (change) bo.apply(change)
  return [ann, bo]
}

const titles = (list: List) => itemsOf(list.root).map(({ title }) => title)

describe('a list', () => {
  it.each([
    ['renames', (root: ListRoot) => renameItem(root, 'milk', 'Oat milk'), { title: 'Oat milk' }],
    ['checks', (root: ListRoot) => checkItem(root, 'milk', true), { done: true }],
    ['tags', (root: ListRoot) => addTag(root, 'milk', 'cold'), { tags: ['cold'] }],
  ] as const)('keeps an item whole that one removes while another %s it', (_, edit, shown) => {
    const [ann, bo] = together('bread', 'milk', 'eggs')
    ann.change((root) => notesOf(root, 'milk').insert(0, 'two litres'))
    bo.apply(ann.changesSince(bo.version()))
    apart(ann, bo, (root) => removeItem(root, 'milk'), edit)
    expect(itemsOf(ann.root).map(({ id }) => id)).toEqual(['bread', 'milk', 'eggs'])
    const place = { id: 'milk', parent: undefined, level: 0 }
    const item = { ...place, title: 'milk', done: false, tags: [], notes: 'two litres', pictures: [], ...shown }
    expect(itemsOf(ann.root)[1]).toEqual(item)
  })

  it.each([
    ['renamed', (root: ListRoot) => renameItem(root, 'milk', 'Oat milk'), [{ title: 'Oat milk' }]],
    ['checked', (root: ListRoot) => checkItem(root, 'milk', true), [{ title: 'milk', done: true, tags: ['cold'] }]],
    ['tagged', (root: ListRoot) => addTag(root, 'milk', 'new'), [{ title: 'milk', tags: ['cold', 'new'] }]],
    ['untagged', (root: ListRoot) => removeTag(root, 'milk', 'cold'), [{ title: 'milk', tags: [] }]],
  ] as const)(
    'has an item that somebody else has %s whole or not at all after its addition is undone',
    (_, edit, left) => {
      const [ann, bo] = together()
      const undo = ann.undoManager()
      const added = ann.change((root) => addItem(root, { id: 'milk', title: 'milk', tags: ['cold'] }))
      bo.apply(added as Uint8Array)
      ann.apply(bo.change(edit) as Uint8Array)
      const undone = undo.undo()
      if (undone) bo.apply(undone)
      for (const list of [ann, bo]) expect(itemsOf(list.root)).toMatchObject(left)
    },
  )

  it('loses an item that is removed and not edited', () => {
    const [ann, bo] = together('bread', 'milk')
    apart(
      ann,
      bo,
      (root) => removeItem(root, 'milk'),
      (root) => checkItem(root, 'bread', true),
    )
    expect(titles(bo)).toEqual(['bread'])
  })

  it('keeps items together that are added at once, and has each moved item once', () => {
    const [ann, bo] = together('one', 'two', 'three')
    apart(
      ann,
      bo,
      (root) => moveItem(root, 'one', { parent: undefined, after: 'three' }),
      (root) => moveItem(root, 'one', { parent: undefined, after: 'two' }),
    )
    expect(titles(ann).toSorted()).toEqual(['one', 'three', 'two'])
    apart(
      ann,
      bo,
      (root) => ['a', 'b'].forEach((id, i) => void addItem(root, { id, title: id, tags: [] }, i)),
      (root) => ['x', 'y'].forEach((id, i) => void addItem(root, { id, title: id, tags: [] }, i)),
    )
    expect(['abxy', 'xyab']).toContain(titles(ann).slice(0, 4).join(''))
  })

  it('can move items without a position, and restores items to their position', () => {
    const [ann] = together('one', 'two', 'three')
    ann.change((root) => {
      root.items.add('loose')
      root.details.open('loose').setLww('title', 'loose')
    })
    expect(titles(ann)).toEqual(['one', 'two', 'three', 'loose'])
    ann.change((root) => moveItem(root, 'loose', { parent: undefined, after: 'one' }))
    expect(titles(ann)).toEqual(['one', 'loose', 'two', 'three'])
    ann.change((root) => removeItem(root, 'loose'))
    ann.change((root) => renameItem(root, 'loose', 'back'))
    expect(titles(ann)).toEqual(['one', 'back', 'two', 'three'])
  })

  it('ignores values of unexpected types', () => {
    const [ann] = together('one')
    ann.change((root) => {
      root.items.add('odd')
      root.details.open('odd').setLww('title', { not: 'text' })
      root.details.open('odd').setLww('done', 'yes')
      root.details.open('odd').setLww('tags', [7])
      root.items.add(5 as unknown as string)
      root.members.add('eve')
      root.people.setLww('eve', { name: ' ', colour: 1e9 })
    })
    expect(itemsOf(ann.root).map(({ id }) => id)).toEqual([expect.any(String), 'odd'])
    expect(itemsOf(ann.root)[1]).toMatchObject({ title: '', done: false, tags: ['7'] })
    expect(membersOf(ann.root)).toEqual([{ id: 'eve', name: 'Someone', colour: 0 }])
  })

  it('has its members with their current names', () => {
    const [ann] = together()
    const me = { name: 'Ann Lee', colour: 3 }
    expect(isKnown(ann.root, 'd1', me)).toBe(false)
    ann.change((root) => join(root, 'd1', me))
    expect([isKnown(ann.root, 'd1', me), isKnown(ann.root, 'd1', { ...me, name: 'Ann' })]).toEqual([true, false])
    ann.change((root) => leave(root, 'd1'))
    expect(membersOf(ann.root)).toEqual([])
    expect([initialsOf('Ann Lee'), initialsOf('bo'), initialsOf('Ann van Lee')]).toEqual(['AL', 'B', 'AL'])
  })

  it('can be searched for words in any order, and filtered by tag', () => {
    const [ann] = together('Rope', 'Lamp oil')
    ann.change((root) => {
      addTag(root, 'Rope', 'gear')
      addTag(root, 'Lamp oil', 'gear')
      addTag(root, 'Lamp oil', 'food')
      removeTag(root, 'Lamp oil', 'food')
      notesOf(root, 'Rope').insert(0, 'Ten metres')
    })
    const items = itemsOf(ann.root)
    const found = (search: string, tag?: string) => filterItems(items, { search, tag }).map(({ title }) => title)
    expect(found('METRES #gear')).toEqual(['Rope'])
    expect(found('gear', 'gear')).toEqual(['Rope', 'Lamp oil'])
    expect(found('', 'food')).toEqual([])
    expect(filterItems(items, { search: ' ', tag: undefined })).toBe(items)
    expect(tagsIn(items)).toEqual(['gear'])
  })
})

describe('typed text', () => {
  it.each([
    ['Milk', [{ title: 'Milk', tags: [], level: 0 }]],
    ['Milk #Food #cold', [{ title: 'Milk', tags: ['food', 'cold'], level: 0 }]],
    ['C# book', [{ title: 'C# book', tags: [], level: 0 }]],
    ['#only', []],
    ['  ', []],
    [
      '- [x] One\n* Two #b #b\r\n\n• Drei',
      [
        { title: 'One', tags: [], level: 0 },
        { title: 'Two', tags: ['b'], level: 0 },
        { title: 'Drei', tags: [], level: 0 },
      ],
    ],
    [
      '  - One\n    - Two\n\n\t  - Three\n\t\t- Four\n  - Five',
      ['One', 'Two', 'Three', 'Four', 'Five'].map((title, i) => ({ title, tags: [], level: [0, 1, 2, 2, 0][i] })),
    ],
    ['-5 degrees', [{ title: '-5 degrees', tags: [], level: 0 }]],
    ['x'.repeat(600), [{ title: 'x'.repeat(500), tags: [], level: 0 }]],
  ])('%j becomes items', (typed, items) => {
    expect(parseItems(typed)).toEqual(items)
  })

  it('becomes a tag', () => {
    expect(['#Big Trip ', '##a', ' # ', 'y'.repeat(50)].map(parseTag)).toEqual([
      'big-trip',
      'a',
      undefined,
      'y'.repeat(40),
    ])
  })
})

it('refused edits are shown by what was typed', () => {
  const [ann, bo] = together('Soup')
  const patchesOf = (change: (root: ListRoot) => void) => {
    const patches: Patch[] = []
    const end = bo.subscribe((event) => patches.push(...event.patches))
    const made = ann.change(change)
    if (made) bo.apply(made)
    end()
    return patches
  }
  const edits = [
    patchesOf((root) => addItem(root, { id: 'x1', title: 'Cake', tags: ['sweet'] })),
    patchesOf((root) => checkItem(root, 'Soup', true)),
    patchesOf((root) => moveItem(root, 'Soup', { parent: 'x1', after: undefined })),
    patchesOf((root) => notesOf(root, 'Soup').insert(0, 'with leeks')),
    patchesOf((root) => root.comments.push({ name: 'Ann', colour: 1, text: 'Good idea' })),
  ].map((patches, i) => ({ id: `${i}`, code: 'permission_denied' as const, message: '', madeAtMs: 0, patches }))
  const words = wordsIn(edits).map(({ text }) => text)
  expect(words.map((text) => text.split(' ').sort().join(' '))).toEqual(['Cake sweet', 'leeks with', 'Good idea'])
})

it('does not cut a long tag inside an emoji', () => {
  expect(parseTag(`${'a'.repeat(39)}😀`)).toBe('a'.repeat(39))
})

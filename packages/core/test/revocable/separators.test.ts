import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { defineSchema, type Text, text } from '../../src/index.ts'
import { team, transfers } from './users.ts'

const schema = defineSchema({ notes: text() })

describe.each(transfers)('by %s', (by) => {
  function saved(before: string, ...texts: string[]) {
    const people = team(schema, ({ notes }) => notes.set(before), by)
    for (const [i, each] of texts.entries()) people.users[i]?.edit(({ notes }) => notes.set(each))
    return people
  }

  test('three replacements are three words, and undo takes the space with the word', () => {
    const { users, sync } = saved('(100)', '(300)', '(150)', '(7)')
    expect(sync().notes).toBe('(300 150 7)')
    for (const [i, left] of ['(300 150)', '(300)', '(100)'].entries()) {
      users[2 - i]?.restart()
      users[2 - i]?.undo()
      expect(sync().notes).toBe(left)
    }
    for (const user of users) user.redo()
    expect(sync().notes).toBe('(300 150 7)')
  })

  test('a replacement stays apart from a neighbour whose space was deleted', () => {
    expect(saved('the red wine', 'the white wine', 'the wine').sync().notes).toBe('the white wine')
    expect(saved('the red wine', 'the red juice', 'the red').sync().notes).toBe('the red juice')
  })

  describe.each(['before', 'after'])('a replacement that is undone %s another edit of it arrives', (when) => {
    test.each([
      ['red wine', 'white wine', 'wine', 'red wine'],
      ['the red', 'the white', 'the', 'the red'],
      ['a red or old wine', 'a white or new wine', 'a wine', 'a red old wine'],
      ['red wine', 'white wine', 'pink wine', 'red pink wine'],
      ['the red', 'the white', 'the pink', 'the pink red'],
      ['a dry red wine', 'a very sweet wine', 'a very pale sweet wine', 'a dry pale  red wine'],
    ])('leaves whole words: %s, %s, %s', (first, replaced, edited, merged) => {
      const { ann, ben, sync } = saved(first, replaced)
      sync()
      ben.edit(({ notes }) => notes.set(edited))
      if (when === 'after') expect(sync().notes).toBe(edited)
      ann.restart()
      ann.undo()
      expect(sync().notes).toBe(merged)
      ann.redo()
      expect(sync().notes).toBe(edited)
    })
  })

  test('a script without spaces gets none', () => {
    expect(saved('我的猫', '我的狗', '我的鸟').sync().notes).toBe('我的狗鸟')
  })

  test('erasing and retyping key by key is a replacement, also after a typing error', () => {
    const { ann, cem, sync } = saved('10')
    for (const [user, keys] of [
      [ann, '<<4<30'],
      [cem, '<<25'],
    ] as const)
      for (const key of keys)
        user.edit(({ notes }) =>
          key === '<' ? notes.delete(notes.length - 1, 1) : notes.insertAfter(notes.ids().at(-1), key),
        )
    expect(sync().notes?.split(' ').sort()).toEqual(['25', '30'])
  })

  test('the space can be deleted, and outlives its word', () => {
    for (const [at, count, left] of [
      [3, 1, '300150'],
      [0, 3, ' 150'],
    ] as const) {
      const { cem, sync } = saved('100', '300', '150')
      sync()
      cem.edit(({ notes }) => notes.delete(at, count))
      expect(sync().notes).toBe(left)
      cem.undo()
      expect(sync().notes).toBe('300 150')
    }
  })
})

/** Makes a random edit, and checks that it does what it would do to a string. */
function edit(notes: Text, below: (bound: number) => number): void {
  const before = `${notes}`
  const at = below(before.length + 1)
  const count = below(Math.min(4, before.length - at + 1))
  const inserted = ['', '', ' ', 'x', '12', 'y z', '.'][below(7)]!
  const wanted = before.slice(0, at) + inserted + before.slice(at + count)
  if (below(2)) notes.set(wanted)
  else {
    notes.delete(at, count)
    if (below(2)) notes.insert(at, inserted)
    else notes.insertAfter(notes.ids()[at - 1], inserted)
  }
  expect(`${notes}`).toBe(wanted)
}

test('replicas have the same bytes after random edits, undo, restarts and merges', () => {
  for (let seed = historySeed; seed < historySeed + historyRuns / 2; seed += 1) {
    const { below } = seededRandom(seed)
    const { users, sync } = team(schema, ({ notes }) => notes.set('a 10 b'), transfers[seed % 2])
    for (let step = 0; step < 40; step += 1) {
      const [user, other] = [users[below(3)]!, users[below(3)]!]
      if (user !== other) user.receive(other, transfers[below(2)])
      const action = (['undo', 'redo', 'restart'] as const)[below(10)]
      if (action) user[action]()
      else user.edit(({ notes }) => edit(notes, below))
    }
    sync()
  }
})

test('one user’s undo and redo return to exactly the earlier texts', () => {
  for (let seed = historySeed; seed < historySeed + historyRuns / 2; seed += 1) {
    const { below } = seededRandom(seed)
    const { ann } = team(schema, ({ notes }) => notes.set('a 10 b'))
    const texts = ['a 10 b']
    while (texts.length < 20) if (ann.edit(({ notes }) => edit(notes, below))) texts.push(`${ann.doc.root.notes}`)
    const after = (action: 'undo' | 'redo') => texts.slice(1).map(() => ann[action]() && `${ann.doc.root.notes}`)
    expect(after('undo').reverse()).toEqual(texts.slice(0, -1))
    expect(after('redo')).toEqual(texts.slice(1))
  }
})

import { describe, expect, test } from 'vitest'
import { defineSchema, list, orMap, purge, purgeExpired, struct } from '../../src/index.ts'
import { fields, holders, type Root, roof, schema } from './board.ts'
import { DAY_MS, team, transfers, type User } from './users.ts'

const stores = ({ doc }: { doc: { snapshot(): Uint8Array } }, text: string) =>
  Buffer.from(doc.snapshot()).includes(text)

describe.each(['list', 'map', 'tree'] as const)('a deleted record in a %s', (name) => {
  const { add, get, remove } = holders[name]

  test('is stored for 30 days, after which undo inserts it again', () => {
    const { ann, ben, wall, sync } = team(schema, add)
    ann.edit(remove)
    sync()
    wall.ms += 29 * DAY_MS
    expect(purgeExpired(ben.doc)).toEqual([])
    expect(stores(ben, 'Leaks')).toBe(true)
    wall.ms += DAY_MS
    ben.restart()
    expect(purgeExpired(ben.doc)).toHaveLength(1)
    expect(purgeExpired(ben.doc)).toEqual([])
    sync()
    expect(stores(ann, 'Leaks')).toBe(false)
    ann.undo()
    sync()
    expect(get(ben.doc.root)?.toJSON()).toEqual(roof)
  })

  test.each(transfers)('returns although the undo crosses a purge that arrives in %s', (by) => {
    const { ann, ben, sync } = team(schema, add, by)
    ann.edit(remove)
    sync()
    ann.undo()
    ann.edit((root) => get(root)?.notes.append('!'))
    purgeExpired(ben.doc, { ageMsMax: 0 })
    ann.receive(ben, by)
    sync()
    expect(get(ben.doc.root)?.toJSON()).toEqual({ ...roof, notes: 'Leaks.!' })
  })

  test('returns although the undo crosses a purge that arrives after a restart', () => {
    const { ann, ben, sync } = team(schema, add)
    ann.edit(remove)
    sync()
    ann.undo()
    ann.restart()
    purgeExpired(ben.doc, { ageMsMax: 0 })
    ann.receive(ben)
    expect(get(ann.doc.root)?.toJSON()).toEqual(roof)
  })

  test.each(transfers)('can be purged in the change that deletes it, also after an undo (%s)', (by) => {
    const { ann, ben, sync } = team(schema, add, by)
    ann.edit(remove)
    ann.undo()
    sync()
    const id = get(ben.doc.root)?.id
    ben.edit((root) => [remove(root), purge(root[name], id)])
    sync()
    expect(stores(ann, 'Leaks')).toBe(false)
  })
})

describe.each(transfers)('a permanent deletion that arrives in %s', (by) => {
  describe.each(['list', 'map', 'tree', 'graph'] as const)('of a record in a %s', (name) => {
    const { add, get, remove } = holders[name]
    const erase = ({ doc }: User<typeof fields>) =>
      doc.change((root) => [get(root) && remove(root), purge(root)], { undo: false })

    function expectGone({ users, sync }: ReturnType<typeof team<typeof fields>>) {
      sync()
      for (const user of users)
        expect([get(user.doc.root)?.toJSON(), stores(user, 'Leaks')]).toEqual([undefined, false])
    }

    test('wins against an offline edit', () => {
      const all = team(schema, add, by)
      all.ann.edit((root) => get(root)?.votes.increment())
      erase(all.ben)
      all.ann.receive(all.ben, by)
      expectGone(all)
    })

    test('wins against an offline undo', () => {
      const all = team(schema, add, by)
      all.ann.edit(remove)
      all.sync()
      all.ann.undo()
      erase(all.ben)
      all.ann.receive(all.ben, by)
      expectGone(all)
    })

    test('wins against a later undo, also if the record has expired concurrently', () => {
      const all = team(schema, add, by)
      all.ann.edit(remove)
      all.sync()
      erase(all.ben)
      purgeExpired(all.cem.doc, { ageMsMax: 0 })
      all.sync()
      all.ann.restart()
      all.ann.undo()
      expectGone(all)
    })

    test('does not affect a record that is created in its place', () => {
      const { ann, ben, sync } = team(schema, add, by)
      erase(ben)
      sync()
      ann.edit(add)
      ann.edit(remove)
      purgeExpired(ann.doc, { ageMsMax: 0 })
      ann.undo()
      sync()
      expect(get(ben.doc.root)?.toJSON()).toEqual(roof)
    })
  })

  test('still wins after its map key was used again and has expired', () => {
    const { add, get, remove } = holders.map
    const { ann, ben, sync } = team(schema, add, by)
    ann.edit((root) => get(root)?.votes.increment())
    for (const edit of [remove, purge, add, remove]) ben.edit((root) => edit(root))
    purgeExpired(ben.doc, { ageMsMax: 0 })
    ann.receive(ben, by)
    sync()
    expect(stores(ben, 'Leaks')).toBe(false)
  })

  test('of text wins against an offline undo', () => {
    const { ann, ben, sync } = team(schema, ({ notes }) => notes.set('PIN 1234'), by)
    ann.edit(({ notes }) => notes.delete(3, 5))
    sync()
    ann.undo()
    ben.edit(({ notes }) => purge(notes))
    ann.receive(ben, by)
    expect(sync().notes).toBe('PIN')
  })
})

describe('a deleted folder', () => {
  function deleted() {
    const all = team(schema, ({ tree }) => [
      ...['a', 'b', 'c'].map((id) => tree.create(roof, { id })),
      tree.create(roof, 'b'),
    ])
    const before = all.sync()
    all.ann.edit(({ tree }) => tree.delete('b'))
    all.sync()
    return { ...all, before }
  }

  test('expires with its content, and returns to its place on undo', () => {
    const { ann, ben, sync, before } = deleted()
    purgeExpired(ben.doc, { ageMsMax: 0 })
    const purged = sync()
    expect(ann.doc.root.tree.deleted()).toEqual([])
    ann.restart()
    ann.undo()
    expect(sync()).toEqual(before)
    ann.redo()
    expect(sync()).toEqual(purged)
  })

  test('does not return after tree.purge', () => {
    const { ann, ben, sync } = deleted()
    ben.edit(({ tree }) => tree.purge('b'))
    const purged = sync()
    ann.undo()
    expect(sync()).toEqual(purged)
  })
})

test('purging one record keeps the others', () => {
  const { ann } = team(schema, ({ list }) => list.push({ title: 'first' }, { title: 'second' }))
  const id = ann.doc.root.list.idAt(1)
  ann.edit(({ list }) => [list.clear(), purge(list, id)])
  expect([stores(ann, 'first'), stores(ann, 'second')]).toEqual([true, false])
})

test('above the byte budget the oldest records go, but none from the last hour', () => {
  const notes = ['a', 'b', 'c'].map((letter) => letter.repeat(1000))
  const { ann, wall } = team(schema, ({ list }) => list.push(...notes.map((each) => ({ notes: each }))))
  for (const _ of notes) {
    wall.ms += DAY_MS
    ann.edit(({ list }) => list.delete(0))
  }
  purgeExpired(ann.doc, { bytesMax: 2500 })
  expect(notes.map((each) => stores(ann, each))).toEqual([false, true, true])
  purgeExpired(ann.doc, { bytesMax: 0 })
  expect(notes.map((each) => stores(ann, each))).toEqual([false, false, true])
})

describe('inside a map value', () => {
  const nested = defineSchema({ boards: orMap(struct({ cards: fields.list, map: fields.map, words: list() })) })
  function withDeleted() {
    const all = team(nested, ({ boards }) => boards.set('b', { cards: [roof, roof], map: { r: roof, s: roof } }))
    all.ann.edit(({ boards }) => [boards.open('b').cards.delete(0), boards.open('b').map.delete('r')])
    all.sync()
    return all
  }

  test('a purge does not keep the key from a concurrent deletion', () => {
    const { ann, ben, sync } = withDeleted()
    ann.edit(({ boards }) => boards.delete('b'))
    expect(purgeExpired(ben.doc, { ageMsMax: 0 })).toHaveLength(1)
    expect(sync()).toEqual({ boards: {} })
  })

  test('everything goes when the value is purged', () => {
    const { ann, ben, sync } = withDeleted()
    ann.edit(({ boards }) => [boards.delete('b'), purge(boards)])
    sync()
    expect(stores(ben, 'Leaks')).toBe(false)
  })
})

test('a purged list is as small as in format 1', () => {
  const fill = ({ list }: Root) => list.insertAll(0, new Array(1500).fill(roof))
  const sizes = [defineSchema(fields), schema].map((each) => {
    const { ann } = team(each, () => {})
    ann.doc.change(fill, { undo: false })
    ann.edit(({ list }) => list.clear())
    purgeExpired(ann.doc, { ageMsMax: 0 })
    return ann.doc.snapshot().length
  })
  expect(sizes[1]).toBe(sizes[0])
})

test('purge refuses to run outside a change, and on other values', () => {
  const { ann } = team(schema, () => {})
  expect(() => purge(ann.doc.root.list)).toThrow('outside of doc.change')
  expect(() => ann.edit(() => purge({}))).toThrow('expected a list')
})

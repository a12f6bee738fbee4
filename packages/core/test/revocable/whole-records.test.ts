import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, lww, orMap, purge, purgeExpired, struct } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { holders, roof, schema } from './board.ts'
import { team, transfers, User } from './users.ts'

const AT_ONCE = { ageMsMax: 0 }

describe.each(transfers)('exchanging %s', (by) => {
  describe.each(['map', 'graph', 'tree'] as const)('a record in a %s', (name) => {
    const { add, get, remove } = holders[name]

    test('is absent after a purge and a late edit, until its editor writes all of it again', () => {
      const { ann, ben, sync } = team(schema, add, by)
      ann.edit(remove)
      purgeExpired(ann.doc, AT_ONCE)
      const deleted = ann.doc.toJSON()
      ben.edit((root) => get(root)?.votes.increment())
      const patches: unknown[] = []
      ann.doc.subscribe((event) => patches.push(...event.patches))
      ann.receive(ben, by)
      expect([ann.doc.toJSON(), patches]).toEqual([deleted, []])
      ann.restart()
      expect(ann.doc.toJSON()).toEqual(deleted)
      sync()
      expect(get(ann.doc.root)?.toJSON()).toEqual({ ...roof, votes: 8 })
      ann.undo()
      expect(get(ann.doc.root)?.toJSON()).toEqual({ ...roof, votes: 8 })
    })

    test('returns whole when the purger has received the undo first', () => {
      const { ann, ben, sync } = team(schema, add, by)
      ann.edit(remove)
      sync()
      ann.undo()
      ann.edit((root) => get(root)?.votes.increment())
      ann.restart()
      purgeExpired(ben.doc, AT_ONCE)
      ben.receive(ann, by)
      expect(get(ben.doc.root)).toBeUndefined()
      sync()
      expect(get(ben.doc.root)?.toJSON()).toEqual({ ...roof, votes: 8 })
    })

    test('stays whole if its creation is undone during an edit', () => {
      const { ann, ben, sync } = team(schema, () => {}, by)
      ann.edit(add)
      sync()
      ann.undo()
      ben.edit((root) => get(root)?.votes.increment())
      sync()
      expect(get(ann.doc.root)?.toJSON()).toEqual({ ...roof, votes: 8 })
    })

    test.each(['the deletion', 'nothing'])('can be created again during a purge by one who has seen %s', (seen) => {
      const { ann, ben, wall, sync } = team(schema, add, by)
      ann.edit(remove)
      sync()
      const creator = seen === 'nothing' ? new User('dan', schema, wall) : ben
      creator.edit(add)
      creator.edit((root) => get(root)?.votes.increment())
      purgeExpired(ann.doc, AT_ONCE)
      ann.receive(creator, by)
      expect(get(ann.doc.root)?.toJSON()).toEqual({ ...roof, votes: 8 })
    })

    test('drops a late edit of a permanently deleted record at the next purge', () => {
      const { ann, ben } = team(schema, add, by)
      ann.edit((root) => [remove(root), purge(root)])
      ben.edit((root) => get(root)?.notes.append('secret'))
      ann.receive(ben, by)
      purgeExpired(ann.doc, AT_ONCE)
      expect(Buffer.from(ann.doc.snapshot()).includes('secret')).toBe(false)
      expect(purgeExpired(ann.doc, AT_ONCE)).toEqual([])
    })
  })

  test('a late edit leaves no part of a purged JSON object, also without a schema', () => {
    const { ann, ben } = team(schema, ({ data }) => data.set(['a'], { b: { x: 1, y: 1 } }), by)
    ann.edit((root) => [root.data.delete(['a', 'b']), purge(root)])
    ben.edit(({ data }) => data.set(['a', 'b', 'x'], 2))
    ann.receive(ben, by)
    expect(Doc.load(ann.doc.snapshot(), { actor: testActor('reader') }).toJSON()).toEqual({ data: { a: {} } })
  })

  test('a late move leaves no empty node in a tree or its bin', () => {
    const { ann, ben } = team(schema, holders.tree.add, by)
    ann.edit(({ tree }) => [tree.delete('r'), tree.purge('r')])
    ben.edit(({ tree }) => [tree.move('r'), tree.create(roof, { id: 'child', parent: 'r' })])
    ann.receive(ben, by)
    for (const _ of ['before', 'after a restart']) {
      expect(ann.doc.toJSON().tree).toEqual([{ ...roof, id: 'child', children: [] }])
      expect(ann.doc.root.tree.deleted()).toEqual([])
      ann.restart()
    }
  })
})

test('a document remembers at most 10,000 purged keys', () => {
  const { ann, wall } = team(defineSchema({ rows: orMap(struct({ n: lww() })) }), () => {})
  for (const [prefix, count] of [
    ['old', 10],
    ['new', 10_000],
  ] as const) {
    wall.ms += 1000
    ann.doc.change(
      ({ rows }) => {
        for (let n = 0; n < count; n += 1) rows.set(`${prefix}${n}`, { n })
        rows.clear()
      },
      { undo: false },
    )
    purgeExpired(ann.doc, AT_ONCE)
  }
  expect(['old', 'new'].map((key) => Buffer.from(ann.doc.snapshot()).includes(key))).toEqual([false, true])
})

test.each(Object.entries(holders))('no random history shows half a record in a %s', async (_, { add, get, remove }) => {
  type Player = ReturnType<typeof start>['ann']
  const start = () => team(schema, add)
  const actions: Record<string, (user: Player, other: Player) => unknown> = {
    toggles: (user) => user.edit((root) => (get(root) ? remove : add)(root)),
    votes: (user) => user.edit((root) => get(root)?.votes.increment()),
    undoes: (user) => user.undo(),
    redoes: (user) => user.redo(),
    purges: (user) => purgeExpired(user.doc, AT_ONCE),
    restarts: (user) => user.restart(),
    receives: (user, other) => user.receive(other),
    merges: (user, other) => user.receive(other, 'snapshots'),
  }
  const step = fc.tuple(fc.nat(2), fc.constantFrom(...Object.keys(actions)), fc.nat(2))
  const staysWhole = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const { users, sync } = start()
    for (const [who, name, other] of steps) {
      // Concurrent copies of a purged text count as one, so purging either empties both. Hence only Ann undoes.
      const user = users[name === 'undoes' ? 0 : who] as Player
      actions[name]?.(user, users[other] as Player)
      const { title, notes } = get(user.doc.root)?.toJSON() ?? roof
      expect([title, notes?.slice(0, 6)]).toEqual([roof.title, roof.notes])
    }
    sync()
  })
  await fc.assert(staysWhole, { seed: historySeed, numRuns: Math.ceil(historyRuns / 2) })
})

test('a record in a part that is still unread stays whole if its creation is undone after a restart', () => {
  const nested = defineSchema({
    board: struct({ cards: orMap(struct({ title: lww<string>(), note: lww<string>() })) }),
  })
  const { ann, ben, sync } = team(nested, () => {})
  ann.edit(({ board }) => board.cards.set('a', { title: 'roof', note: 'leaks' }))
  sync()
  ann.restart()
  ann.undo()
  ben.edit(({ board }) => board.cards.get('a')?.note.set('fixed'))
  expect(sync()).toEqual({ board: { cards: { a: { title: 'roof', note: 'fixed' } } } })
})

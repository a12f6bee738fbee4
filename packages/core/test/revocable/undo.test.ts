import { describe, expect, test } from 'vitest'
import { holders, roof, schema } from './board.ts'
import { team, transfers } from './users.ts'

describe.each(transfers)('exchanging %s', (by) => {
  describe.each(Object.entries(holders))('a record in a %s', (name, { add, get, remove }) => {
    test('keeps its id and the edits that were concurrent with its deletion and the undo', () => {
      const { ann, ben, sync } = team(schema, add, by)
      const id = get(ann.doc.root)?.id
      ben.edit((root) => [get(root)?.notes.insert(5, ' badly'), get(root)?.votes.increment(7)])
      ann.edit(remove)
      ann.restart()
      ann.undo()
      sync()
      expect(get(ann.doc.root)?.toJSON()).toEqual({ ...roof, notes: 'Leaks badly.', votes: 14 })
      expect(get(ann.doc.root)?.id).toBe(id)
    })

    test('is there once after two users have deleted it and undone that', () => {
      const { ann, ben, sync } = team(schema, add, by)
      const before = sync()
      for (const user of [ann, ben]) {
        user.edit(remove)
        user.undo()
        user.restart()
      }
      expect(sync()).toEqual(before)
    })

    test('is whole or absent after a deletion and a concurrent edit', () => {
      const { ann, ben, sync } = team(schema, add, by)
      ann.edit(remove)
      ben.edit((root) => get(root)?.votes.increment())
      sync()
      expect(get(ann.doc.root)?.toJSON()).toEqual(name === 'list' ? undefined : { ...roof, votes: 8 })
      ann.undo()
      expect(get(ann.doc.root)?.toJSON()).toEqual({ ...roof, votes: 8 })
    })

    test('gets back the text that one user restores while another has deleted it', () => {
      const { ann, ben, sync } = team(schema, add, by)
      ann.edit((root) => get(root)?.notes.clear())
      sync()
      ben.edit(remove)
      const deleted = sync()
      ann.undo()
      expect(sync()).toEqual(deleted)
      ben.undo()
      expect(get(ben.doc.root)?.toJSON()).toEqual(roof)
    })

    test('is deleted again by redo', () => {
      const { ann, sync } = team(schema, add, by)
      ann.edit(remove)
      const deleted = sync()
      ann.undo()
      ann.redo()
      expect(sync()).toEqual(deleted)
    })

    test('outlives the undo of its creation if another user has deleted something in it', () => {
      const { ann, ben, sync } = team(schema, () => {})
      ann.edit(add)
      sync()
      ben.edit((root) => get(root)?.notes.delete(5, 1))
      const edited = sync()
      ann.edit(remove)
      ann.restart()
      ann.undo()
      ann.undo()
      expect(sync()).toEqual(edited)
    })
  })

  test('undo keeps concurrent corrections of a text, and cursors in it', () => {
    const { ann, ben, sync } = team(schema, ({ notes }) => notes.append('Do not pay 100 now'), by)
    const cursor = ben.doc.root.notes.cursorAt(15)
    ben.edit(({ notes }) => [notes.delete(11, 3), notes.insert(11, '250'), notes.delete(3, 4)])
    ann.edit(({ notes }) => notes.clear())
    ann.undo()
    expect(sync().notes).toBe('Do pay 250 now')
    expect(ben.doc.root.notes.resolveCursor(cursor)).toBe(11)
  })

  test('text that two users have deleted returns when both have undone that', () => {
    const { ann, ben, sync } = team(schema, ({ notes }) => notes.append('word'), by)
    for (const user of [ann, ben]) user.edit(({ notes }) => notes.clear())
    sync()
    for (const user of [ann, ben]) {
      user.undo()
      user.restart()
      expect(user.doc.toJSON().notes).toBe('')
    }
    expect(sync().notes).toBe('word')
  })

  test('undo keeps an edit inside a JSON array', () => {
    const { ann, ben, sync } = team(schema, ({ data }) => data.set(['a'], [{ x: 1, y: 1 }]), by)
    ben.edit(({ data }) => data.set(['a', 0, 'x'], 2))
    ann.edit(({ data }) => [data.delete(['a', 0]), data.delete(['a'])])
    ann.undo()
    expect(sync().data).toEqual({ a: [{ x: 2, y: 1 }] })
  })

  test('a key that is created again starts empty, and undo gives back the earlier record', () => {
    const { ann, sync } = team(schema, holders.map.add, by)
    ann.edit(holders.map.remove)
    ann.edit(({ map }) => map.open('r').votes.increment())
    expect(sync().map).toEqual({ r: { notes: '', votes: 1 } })
    ann.undo()
    ann.undo()
    expect(sync().map).toEqual({ r: roof })
  })

  test.each(['open', 'an earlier handle'])('undo and redo pass through every state of a key written with %s', (how) => {
    const { ann, sync } = team(schema, () => {}, by)
    ann.edit(holders.map.add)
    const handle = ann.doc.root.map.open('r')
    const card = () => (how === 'open' ? ann.doc.root.map.open('r') : handle)
    const { remove } = holders.map
    const edits = [
      remove,
      () => card().title.set('Door'),
      remove,
      () => [card().title.set('Wall'), card().notes.append('!')],
    ]
    const read = () => sync().map
    const states = [read(), ...edits.map((edit) => ann.edit(edit) && read())]
    expect(edits.map(() => ann.undo() && read())).toEqual(states.toReversed().slice(1))
    expect(edits.map(() => ann.redo() && read())).toEqual(states.slice(1))
  })

  test('a node returns when its deletion is undone before that of its folder', () => {
    const { ann, ben, sync } = team(
      schema,
      (root) => root.tree.create(roof, { id: 'child', parent: holders.tree.add(root).id }),
      by,
    )
    const before = sync()
    ann.edit(({ tree }) => tree.delete('child'))
    sync()
    ben.edit(holders.tree.remove)
    const deleted = sync()
    ann.undo()
    expect(sync()).toEqual(deleted)
    ben.undo()
    expect(sync()).toEqual(before)
  })

  describe('flags and an mvRegister that two users overwrite', () => {
    function overwritten() {
      const all = team(schema, (root) => [root.locked.enable(), root.safe.disable(), root.status.set('old')], by)
      for (const name of ['ann', 'ben'] as const) {
        all[name].edit((root) => [root.locked.disable(), root.safe.enable(), root.status.set(name)])
      }
      return all
    }

    test.each([true, false])('get their earlier values back when both undo (synced before: %s)', (isSynced) => {
      const { ann, ben, sync } = overwritten()
      if (isSynced) sync()
      for (const user of [ann, ben]) user.undo()
      expect(sync()).toEqual({ locked: true, safe: false, status: ['old'] })
    })

    test.each([true, false])('keep the values of the user who does not undo (synced before: %s)', (isSynced) => {
      const { ben, sync } = overwritten()
      if (isSynced) sync()
      ben.undo()
      expect(sync()).toEqual({ locked: false, safe: true, status: isSynced ? ['ann'] : ['ann', 'old'] })
    })
  })
})

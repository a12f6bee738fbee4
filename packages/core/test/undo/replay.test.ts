/**
 * A change does not carry its edits of an element that it deletes, so a replayed log has that element in an older
 * state.
 */
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, list, lww, orMap, pnCounter, struct } from '../../src/index.ts'
import { partsAt } from '../../src/internal.ts'
import { pair, sync } from './people.ts'

const schema = defineSchema({ shapes: list(struct({ x: lww(), n: pnCounter(), votes: orMap(pnCounter()) })) })
type User = ReturnType<typeof pair<typeof schema.fields>>[0]

const replays: Record<string, (user: User) => void> = {
  restart(user) {
    const steps = JSON.parse(JSON.stringify(user.undo.steps()))
    user.doc = Doc.load(partsAt(user.doc, user.doc.version()), { schema, actor: user.doc.actor })
    user.undo = user.doc.undoManager({ groupMs: 0, steps })
  },
  'failed change'({ doc }) {
    expect(() => doc.change(({ shapes }) => shapes.create({ x: Number.NaN }))).toThrow()
  },
}

describe.each(Object.entries(replays))('after a %s', (_, replay) => {
  test('redo counts once', () => {
    const [ann] = pair(schema)
    ann.doc.change(({ shapes }) => shapes.create({ n: 2, votes: { like: 3 } }))
    const created = ann.doc.toJSON()
    for (let round = 0; round < 3; round += 1) {
      ann.undo.undo()
      replay(ann)
      ann.undo.redo()
      expect(ann.doc.toJSON()).toEqual(created)
    }
  })

  test('undo takes back a count and a deletion in one change', () => {
    const [ann] = pair(schema)
    ann.doc.change(({ shapes }) => shapes.create({ n: 5 }))
    ann.doc.change(({ shapes }) => [shapes.get(0)?.n.increment(1), shapes.delete(0)])
    replay(ann)
    ann.undo.undo()
    expect(ann.doc.root.shapes.get(0)?.n.value).toBe(5)
  })
})

test('undo of a plain deletion has an edit that arrives after a restart from the log', () => {
  const [ann, ben] = pair(schema)
  ann.doc.change(({ shapes }) => shapes.create({ x: 1 }))
  sync(ann, ben)
  ben.doc.change(({ shapes }) => shapes.get(0)?.x.set(2))
  ann.doc.change(({ shapes }) => shapes.delete(0))
  replays.restart?.(ann)
  ann.receive(ben)
  ann.undo.undo()
  expect(ann.doc.root.shapes.get(0)?.x.value).toBe(2)
})

/** No node disappears from both a tree and its list of deleted nodes. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { defineSchema, lww, struct, tree } from '../../src/index.ts'
import { type Person, pair, sync } from '../undo/people.ts'

const schema = defineSchema({ shapes: tree(struct({ x: lww<number>() })) })
const IDS = ['layer', 'group', 'a', 'b', 'top']
const PARENTS = [undefined, 'layer', 'group', 'layer', undefined]
const ACTIONS = ['delete', 'restore', 'edit', 'move', 'undo', 'redo', 'sync'] as const
type User = Person<typeof schema.fields>

function filled(): [User, User] {
  const [ann, ben] = pair(schema)
  ann.doc.change(({ shapes }) => IDS.map((id, i) => shapes.create({ x: 0 }, { id, parent: PARENTS[i] })))
  ann.undo.clear()
  sync(ann, ben)
  return [ann, ben]
}

function act({ doc, undo }: User, action: (typeof ACTIONS)[number], id: string, parent: string): void {
  const { shapes } = doc.root
  if (action === 'undo' || action === 'redo') undo[action]()
  else if (action === 'delete' || action === 'restore') doc.change(() => shapes[action](id))
  else if (action === 'edit') doc.change(() => shapes.get(id)?.x.set(1))
  else if (shapes.has(id) && shapes.has(parent) && shapes.pathTo(parent).every((node) => node.id !== id)) {
    doc.change(() => shapes.move(id, parent))
  }
}

test('a layer that a concurrent edit keeps has its other shapes listed as deleted', () => {
  const [ann, ben] = filled()
  ann.doc.change(({ shapes }) => shapes.delete('layer'))
  ben.doc.change(({ shapes }) => shapes.get('b')?.x.set(1))
  sync(ann, ben)
  expect(ben.doc.root.shapes.deleted().map(({ id }) => id)).toEqual(['group'])
})

test('restoring all deleted nodes brings back every node', async () => {
  const anyId = fc.constantFrom(...IDS)
  const step = fc.tuple(fc.constantFrom(0, 1), fc.constantFrom(...ACTIONS), anyId, anyId)
  const property = fc.property(fc.array(step, { maxLength: 20, size: 'max' }), (steps) => {
    const users = filled()
    for (const [user, action, id, parent] of steps) {
      if (action === 'sync') sync(...users)
      else act(users[user], action, id, parent)
    }
    sync(...users)
    const [{ doc }] = users
    doc.change(({ shapes }) => shapes.deleted().map(({ id }) => shapes.restore(id)))
    expect(doc.root.shapes.size).toBe(IDS.length)
  })
  await fc.assert(property, { seed: 39, numRuns: 5 * Number(process.env.JOINERY_RUNS ?? 2000) })
})

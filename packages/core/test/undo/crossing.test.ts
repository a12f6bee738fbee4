/** Undo and redo after an edit has crossed with that of another user. */
import { expect, test } from 'vitest'
import { defineSchema, lww, orMap, struct } from '../../src/index.ts'
import { pair, sync } from './people.ts'

function start() {
  const [ann, ben] = pair(defineSchema({ shapes: orMap(struct({ x: lww<number>(), y: lww<number>() })) }))
  ann.doc.change(({ shapes }) => shapes.set('a', { x: 1, y: 1 }))
  sync(ann, ben)
  ann.doc.change(({ shapes }) => shapes.set('a', { x: 2, y: 2 }))
  const timeMicros = ann.doc.root.shapes.get('a')!.x.state.time + 1
  ben.doc.change(({ shapes }) => shapes.get('a')?.x.set(9, { timeMicros }))
  return { ann, ben, shape: () => ann.doc.root.shapes.get('a')?.toJSON() }
}

test('undoing the addition of a record keeps all its fields', () => {
  const { ann, ben, shape } = start()
  ann.undo.undo()
  sync(ann, ben)
  ann.undo.undo()
  expect(shape()).toEqual({ x: 9, y: 1 })
})

test('redo does not let a write win that had lost', () => {
  const { ann, ben, shape } = start()
  sync(ann, ben)
  ann.undo.undo()
  expect(shape()).toEqual({ x: 9, y: 1 })
  ann.undo.redo()
  expect(shape()).toEqual({ x: 9, y: 2 })
})

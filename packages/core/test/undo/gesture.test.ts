/** A gesture is one step, whose size does not depend on the number of its changes. */
import { expect, test } from 'vitest'
import { Doc, defineSchema, HybridClock, json, list, lww, orMap, pnCounter, struct, tree } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const shape = struct({ x: lww<number>(), y: lww<number>() })
const schema = defineSchema({
  shapes: list(shape),
  layers: tree(shape),
  sizes: orMap(),
  turns: pnCounter(),
  points: list<number>(),
  style: json(),
})

function open(name = 'ann') {
  const time = { ms: 1_700_000_000_000 }
  const actor = { ...testActor(name), clock: new HybridClock(() => time.ms) }
  const doc = new Doc({ schema, actor, incarnation: 'first' })
  return { doc, time }
}

type Root = ReturnType<typeof open>['doc']['root']

function board() {
  const { doc, time } = open()
  doc.change(({ shapes, layers, sizes, turns, points, style }) => {
    shapes.push({ x: 0, y: 0 }, { x: 1, y: 1 }, { x: 2, y: 2 })
    for (const id of ['a', 'b', 'c', 'd']) layers.create({ x: 0 }, { id })
    sizes.set('width', 0)
    turns.increment()
    points.push(0, 0)
    style.set([], { at: [0, 0], size: { width: 0 } })
  })
  return { doc, time, undo: doc.undoManager({ groupMs: 0 }) }
}

const drags: Record<string, (root: Root, i: number) => unknown> = {
  'the fields of several records': ({ shapes }, i) => {
    for (const { x, y } of shapes) for (const field of [x, y]) field.set(i)
  },
  'a key': ({ sizes }, i) => sizes.set('width', i),
  'a counter': ({ turns }, i) => (i % 3 === 0 ? turns.decrement() : turns.increment(2)),
  'an element that is replaced': ({ points }, i) => {
    points.delete(0)
    points.insert(0, i)
  },
  'an element that is moved': ({ shapes }, i) => shapes.move((i - 1) % 2, i % 2),
  'several nodes': ({ layers }, i) => {
    for (const id of ['a', 'b']) layers.move(id, { parent: i % 2 === 0 ? 'c' : 'd' })
  },
  JSON: ({ style }, i) => style.set([], { at: [i, -i], size: { width: i } }),
}

test.each(Object.entries(drags))('dragging %s', (_, edit) => {
  const [short, long] = [5, 301].map((events) => {
    const { doc, undo } = board()
    const before = doc.toJSON()
    undo.beginStep()
    for (let i = 1; i <= events; i += 1) doc.change((root) => edit(root, i))
    undo.endStep()
    const [after, stored] = [doc.toJSON(), JSON.stringify(undo.steps())]
    undo.undo()
    expect([doc.toJSON(), undo.canUndo]).toEqual([before, false])
    undo.redo()
    expect(doc.toJSON()).toEqual(after)
    return stored.replace(/\d+/g, '0').length
  })
  expect(long).toBe(short)
})

test('nodes return although their merged moves would close a circle in that order', () => {
  const { doc, undo } = board()
  doc.change(({ layers }) => layers.move('a', { parent: 'b' }))
  const before = doc.toJSON()
  undo.beginStep()
  doc.change(({ layers }) => layers.move('b', { parent: 'c' }))
  doc.change(({ layers }) => layers.move('a', {}))
  doc.change(({ layers }) => layers.move('b', { parent: 'a' }))
  undo.undo()
  expect(doc.toJSON()).toEqual(before)
})

test('undo returns to what another user wrote during the gesture', () => {
  const { doc, undo } = board()
  const bob = open('bob').doc
  undo.beginStep()
  doc.change(({ sizes }) => sizes.set('width', 1))
  bob.apply(doc.snapshot())
  doc.apply(bob.change(({ sizes }) => sizes.set('width', 50)) as Uint8Array)
  for (const width of [2, 3]) doc.change(({ sizes }) => sizes.set('width', width))
  undo.undo()
  expect(doc.root.sizes.get('width')).toBe(50)
})

test('after a long pause the gesture goes on with the same values, and ends at any other', () => {
  const { doc, time, undo } = board()
  undo.beginStep()
  for (const [key, value] of [
    ['width', 1],
    ['width', 2],
    ['height', 3],
    ['height', 4],
  ] as const) {
    time.ms += 60_000
    doc.change(({ sizes }) => sizes.set(key, value))
  }
  const sizes = Array.from({ length: 3 }, () => undo.undo() && doc.root.sizes.toJSON())
  expect(sizes).toEqual([{ width: 2, height: 3 }, { width: 2 }, { width: 0 }])
})

test.each(['undo', 'redo', 'stopGrouping', 'beginStep', 'clear'] as const)('%s ends a forgotten step', (call) => {
  const { doc, undo } = board()
  undo.beginStep()
  doc.change(({ sizes }) => sizes.set('width', 1))
  undo[call]()
  const before = doc.toJSON()
  doc.change(({ sizes }) => sizes.set('width', 2))
  undo.undo()
  expect(doc.toJSON()).toEqual(before)
})

/** Values that the view changes with the server's code. */
import { expect, test } from 'vitest'
import { leafOf } from '../src/view/evaluate.ts'

test('an operation that fails halfway changes nothing, and keeps those before it', () => {
  const leaf = leafOf('tree', [{ id: 'a', children: [] }])
  leaf.apply({ type: 'create', id: 'b', parent: 'a' })
  expect(() => leaf.apply({ type: 'create', id: 'c', values: { title: 'x', children: 1 } })).toThrow('is reserved')
  expect(leaf.json()).toEqual([{ id: 'a', children: [{ id: 'b', children: [] }] }])
})

test('only operations of a "doc" have a path', () => {
  expect(() => leafOf('gcounter', 1).apply({ type: 'increment', path: ['a'] })).toThrow('"path" requires a document')
})

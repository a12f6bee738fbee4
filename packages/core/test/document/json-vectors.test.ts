import { expect, test } from 'vitest'
import { defineSchema, json } from '../../src/index.ts'
import { pair, sync } from '../undo/people.ts'

test('a matrix that two people assign keeps its length, although one value looks shifted', () => {
  const [ann, ben] = pair(defineSchema({ data: json() }))
  ann.doc.change(({ data }) => data.set(['matrix'], [1, 0, 0, 1, 0, 0]))
  sync(ann, ben)
  ann.doc.change(({ data }) => data.set(['matrix'], [0, 1, -1, 0, 0, 0]))
  ben.doc.change(({ data }) => data.set(['matrix'], [2, 0, 0, 2, 0, 0]))
  sync(ann, ben)
  expect(ann.doc.root.data.get(['matrix'])).toHaveLength(6)
})

import { expect, test } from 'vitest'
import { defineSchema, json } from '../../src/index.ts'
import { pair, sync } from './people.ts'

test.each([false, true])('undo of an assignment keeps a received edit of the old element (restart: %s)', (restarts) => {
  const [ann, ben] = pair(defineSchema({ data: json() }))
  ann.doc.change(({ data }) => data.set(['p'], [{ id: 'a' }]))
  sync(ann, ben)
  ann.doc.change(({ data }) => data.set(['p', 0], { id: 'z' }))
  ben.doc.change(({ data }) => data.set(['p', 0, 'colour'], 'red'))
  sync(ann, ben)
  if (restarts) ann.restart()
  ann.undo.undo()
  expect(ann.doc.root.data.get(['p'])).toEqual([{ id: 'a', colour: 'red' }])
})

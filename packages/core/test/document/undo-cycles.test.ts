import { expect, test } from 'vitest'
import { Doc, defineSchema, gCounter, list, lww, orMap, orSet, pnCounter, struct, text } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const record = struct({
  x: lww(),
  up: pnCounter(),
  down: pnCounter(),
  views: gCounter(),
  label: text(),
  tags: orSet(),
  points: list(),
  votes: orMap(pnCounter()),
})
const schema = defineSchema({ map: orMap(record) })
const value = { x: 1, up: 1e6, down: -5, views: 3, label: 'hi', tags: ['a'], points: [1], votes: { a: 2 } }

test.each(['creation', 'deletion'])('the %s of a record is undone and redone 60 times', (edit) => {
  const doc = new Doc({ schema, actor: testActor('a'), incarnation: 'here' })
  const undo = doc.undoManager({ groupMs: 0 })
  doc.change(({ map }) => void map.set('a', value))
  if (edit === 'deletion') doc.change(({ map }) => void map.delete('a'))
  for (let i = 0; i < 60; i += 1) {
    undo.undo()
    expect(doc.root.map.toJSON()).toEqual(edit === 'deletion' ? { a: value } : {})
    undo.redo()
    expect(doc.root.map.toJSON()).toEqual(edit === 'deletion' ? {} : { a: value })
  }
})

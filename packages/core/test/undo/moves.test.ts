/** Undo of moves in a list that an earlier undo has copied as a whole. */
import { expect, test } from 'vitest'
import { Doc, defineSchema, list } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const schema = defineSchema({ rows: list(list<string>()) })

test.each([false, true])('two moves of one element are undone (list also copied between them: %s)', (isCopied) => {
  const doc = new Doc({ schema, incarnation: 'first', actor: testActor('ann') })
  doc.change(({ rows }) => rows.create().push('a', 'b', 'c'))
  const undo = doc.undoManager({ groupMs: 0 })
  const copy = (): void => {
    doc.change(({ rows }) => rows.delete(0))
    undo.undo()
  }
  doc.change(({ rows }) => rows.get(0)?.move(0, 1))
  if (isCopied) copy()
  doc.change(({ rows }) => rows.get(0)?.move(1, 2))
  copy()
  undo.undo()
  expect(doc.root.rows.toJSON()).toEqual([['b', 'a', 'c']])
  undo.undo()
  expect(doc.root.rows.toJSON()).toEqual([['a', 'b', 'c']])
})

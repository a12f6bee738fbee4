/** A migration does not keep a record from undo and redo, unless it may have converted an edit by another user. */
import { describe, expect, test } from 'vitest'
import { allTypes } from '../../src/index.ts'
import {
  type Board,
  CONTAINERS,
  create,
  KINDS,
  migrationOf,
  openBoard,
  remove,
  shapesIn,
  write,
} from '../document/migration-boards.ts'

const cases = CONTAINERS.flatMap((where) => Object.entries(KINDS).map(([name, kind]) => ({ where, name, kind })))

describe.each(cases)('a migration to $name in a $where', ({ where, kind }) => {
  const shapes = (doc: Board) => shapesIn(openBoard('reader', kind, doc.snapshot()).root, where)
  const migrate = (doc: Board) => doc.apply(migrationOf(kind, where).change(doc.snapshot(), allTypes))

  function added(): Board {
    const doc = openBoard('ann')
    doc.undoManager({ groupMs: 0 })
    doc.change((root) => create(root, where, { name: 'a', x: 1, label: 'label' }))
    return doc
  }

  function restarted(doc: Board, snapshot = doc.snapshot()): Board {
    const next = openBoard('ann-again', kind, snapshot)
    next.undoManager({ groupMs: 0, steps: doc.undoManager().steps() })
    return next
  }

  test.each(['never', 'before', 'after'])('lets the addition be undone and redone (restart: %s)', (when) => {
    const migrated = when === 'before' ? restarted(added()) : added()
    migrate(migrated)
    const doc = when === 'after' ? restarted(migrated) : migrated
    const converted = shapes(doc)
    for (let round = 0; round < 2; round += 1) {
      doc.undoManager().undo()
      expect(shapes(doc)).toEqual({})
      doc.undoManager().redo()
      expect(shapes(doc)).toEqual(converted)
    }
  })

  test('lets the addition be undone after an edit of the converted value', () => {
    const doc = restarted(added())
    migrate(doc)
    doc.change((root) => write(root, where, 'a', { x: 7, label: 'lab' }))
    doc.undoManager().undo()
    doc.undoManager().undo()
    expect(shapes(doc)).toEqual({})
  })

  test('lets redo delete a record that undo had restored', () => {
    const doc = openBoard('ben', undefined, added().snapshot())
    const undo = doc.undoManager({ groupMs: 0 })
    doc.change((root) => remove(root, where, 'a'))
    undo.undo()
    migrate(doc)
    const converted = shapes(doc)
    undo.redo()
    expect(shapes(doc)).toEqual({})
    undo.undo()
    expect(shapes(doc)).toEqual(converted)
  })

  test.each(['changes', 'a snapshot'])('keeps a converted edit by another user that arrives in %s', (form) => {
    const ann = added()
    const ben = openBoard('ben', undefined, ann.snapshot())
    ben.change((root) => write(root, where, 'a', { x: 7 }))
    migrate(ben)
    const doc = form === 'changes' ? ann : restarted(ann, ben.snapshot())
    if (doc === ann) ann.apply(ben.changesSince(ann.version()) as Uint8Array)
    doc.undoManager().undo()
    expect(shapes(doc)).toEqual(shapes(ben))
  })

  test('keeps a record in which another user has shortened a value since', () => {
    const ann = added()
    migrate(ann)
    const ben = openBoard('ben', kind, ann.snapshot())
    ann.apply(ben.change((root) => write(root, where, 'a', { label: 'lab' })) as Uint8Array)
    ann.undoManager().undo()
    expect(shapes(ann)).toEqual(shapes(ben))
  })
})

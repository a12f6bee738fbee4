/** Formats of a rich text that undo restores, or whose text it restores. */
import { expect, test } from 'vitest'
import { Doc, defineSchema, list, richText } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const schema = defineSchema({ body: richText(), notes: list(richText()) })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: 'first' })

test('a format that undo restores stays below a later one', () => {
  const doc = open('ann')
  const undo = doc.undoManager({ groupMs: 0 })
  doc.change(({ body }) => body.insert(0, 'abcde'))
  doc.change(({ body }) => body.mark(0, 2, 'color', 'red'))
  doc.change(({ body }) => body.mark(1, 4, 'color', 'green'))
  const before = doc.toJSON()
  doc.change(({ body }) => body.mark(0, 2, 'color', 'blue'))
  undo.undo()
  expect(doc.toJSON()).toEqual(before)
})

test.each([
  ['ann', 'zoe'],
  ['zoe', 'ann'],
])('formats by %s and then %s keep their order in a restored element of a list', (first, second) => {
  const [one, other] = [open(first), open(second)]
  one.change(({ notes }) => {
    const note = notes.create()
    note.insert(0, 'abcde')
    note.mark(0, 2, 'color', 'red')
  })
  other.apply(one.snapshot())
  other.change(({ notes }) => notes.get(0)?.mark(1, 4, 'color', 'green'))
  one.apply(other.snapshot())
  const before = one.toJSON()
  const undo = one.undoManager()
  one.change(({ notes }) => notes.delete(0))
  undo.undo()
  expect(one.toJSON()).toEqual(before)
})

test('replicas show the same marks when restored text takes them past lines that were typed meanwhile', () => {
  const [ann, bob] = [open('ann'), open('bob')]
  ann.change(({ body }) => {
    body.insert(0, 'abc')
    body.mark(0, 2, 'bold')
  })
  bob.apply(ann.snapshot())
  bob.change(({ body }) => body.insert(1, '1\n2\n3'))
  const undo = ann.undoManager()
  for (const change of [ann.change(({ body }) => body.delete(0, 2)), undo.undo()]) {
    // Reading fills the cache of lines.
    bob.root.body.toJSON()
    bob.apply(change as Uint8Array)
  }
  ann.apply(bob.snapshot())
  expect(bob.root.body.toJSON()).toEqual(ann.root.body.toJSON())
})

import { expect, test } from 'vitest'
import { Doc, defineSchema, text } from '../src/index.ts'
import { RepeatedEdits } from '../src/repeat.ts'
import { testActor } from './fuzz/actors.ts'

const schema = defineSchema({ notes: text() })
const copyOf = (doc: Doc<typeof schema.fields>, name: string) =>
  Doc.load(doc.snapshot(), { schema, actor: testActor(name) })

test('deleting a discarded replacement leaves the space beside the word that returns', () => {
  const target = new Doc({ schema, incarnation: 'first', actor: testActor('ann') })
  target.change(({ notes }) => notes.append('one two three'))
  const after = copyOf(target, 'ben')
  after.change(({ notes }) => notes.set('one 2 three'))
  const before = copyOf(after, 'cem')
  after.change(({ notes }) => notes.delete(4, 2))
  const again = new RepeatedEdits({ isDiscarding: true })
  again.repeat(target, { before, after, fields: ['notes'] })
  expect([`${target.root.notes}`, again.isDependent]).toEqual(['one two three', true])
})

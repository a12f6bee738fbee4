import { expect, test } from 'vitest'
import { defineSchema, text } from '../../src/index.ts'
import { RepeatedEdits } from '../../src/repeat.ts'
import { team } from './users.ts'

const schema = defineSchema({ notes: text() })

test.each([
  { lost: 'the red wine', edited: 'the white wine', repeated: 'the white wine' },
  { lost: 'the wine ', edited: 'the wine list', repeated: 'the wine list' },
  { lost: 'the red wine', edited: 'the red wines', repeated: 'the wines' },
])('"$edited" is repeated without "$lost" as "$repeated"', ({ lost, edited, repeated }) => {
  const { ann, ben, cem } = team(schema, ({ notes }) => notes.set('the wine'))
  ben.edit(({ notes }) => notes.set(lost))
  const version = ben.doc.version()
  ben.edit(({ notes }) => notes.set(edited))
  new RepeatedEdits().repeat(ann.doc, { before: ben.doc.at(version), after: ben.doc, fields: ['notes'] })
  cem.receive(ann)
  expect([ann, cem].map(({ doc }) => `${doc.root.notes}`)).toEqual([repeated, repeated])
})

/** Carrying the edits of closed pages over to the stored document. */
import { Doc, defineSchema, list, restampChanges } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, test } from 'vitest'
import { carry } from '../src/local/carry.ts'
import { localChange } from '../src/local/pending-changes.ts'

const schema = defineSchema({ items: list<string>() })
const blank = (incarnation: string) => new Doc({ schema, actor: newActor('anna'), incarnation })
const edit = blank('early').change(({ items }) => items.push('a'))!

test.each([
  ['is rewritten for the stored incarnation', [], 1],
  ['is dropped if an update has it in rewritten form', restampChanges([edit], { incarnation: 'stored' }), 0],
])('an edit of a blank copy %s', (_, updates, keptCount) => {
  const doc = blank('stored')
  const { kept, failed } = carry(doc, 'anna', updates, () => [localChange(edit, 1, 'made')])
  expect([doc.toJSON(), kept.length, failed]).toEqual([{ items: ['a'] }, keptCount, []])
})

/** An encrypted document as the server sees it. */
import { defineSchema, gCounter, orMap } from '@joinery/core'
import type { PeopleServer } from '../live/people.ts'

export const schema = defineSchema({
  'joinery:envelopes': orMap(),
  'joinery:keys': orMap(),
  'joinery:salts': orMap(),
  'joinery:files': orMap(),
  'joinery:revision': gCounter(),
})

/** Creates `diary`, which anna owns and ben may write. */
export async function createDiary(at: PeopleServer) {
  const doc = at.client('anna').open('diary', schema)
  await doc.ready
  doc.change((root) => root['joinery:envelopes'].set('first', 'sealed'))
  await doc.saved()
  await at.call('anna', 'PUT', 'docs/diary/access/user:ben', { role: 'writer' })
  return doc
}

/** A key log entry whose hashes repeat one character. */
export const link = (previous: string, hash: string, entry = hash) => ({
  previous: previous.repeat(43),
  hash: hash.repeat(43),
  entry,
})

import { historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { defineSchema, purge, text } from '../../src/index.ts'
import { keepFormat1 } from '../migrations/format-1.ts'
import { team } from './users.ts'

function thinned(isPurgedAtFirst = false) {
  const { below } = seededRandom(historySeed)
  const all = team(defineSchema({ notes: text() }), ({ notes }) => notes.append('abcdefghij'.repeat(300)), 'snapshots')
  if (isPurgedAtFirst) all.cem.doc.change(({ notes }) => [notes.delete(1000, 3), purge(notes)], { undo: false })
  const before = all.sync()
  for (const user of all.users) {
    user.edit(({ notes }) => {
      for (let i = 0; i < 100; i += 1) notes.delete(below(notes.length - 3), 1 + below(3))
    })
    all.sync()
  }
  return { ...all, before }
}

test('300 interleaved deletions by three users cost little more than a byte each', () => {
  const withRows = thinned().ann.doc.snapshot().length
  keepFormat1()
  expect(withRows - thinned().ann.doc.snapshot().length).toBeLessThan(350)
})

test.each([false, true])('packed rows keep who deleted what (around purged text: %s)', (isPurged) => {
  const { ann, users, sync, before } = thinned(isPurged)
  for (const user of users) user.restart()
  for (const user of users) user.undo()
  expect(sync()).toEqual(before)
  const { notes } = ann.doc.root
  expect(new Set(Array.from(`${notes}`, (_, i) => notes.idAt(i).split('@')[1])).size).toBe(1)
})

import { historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { purge } from '../../src/format-2.ts'
import { defineSchema, text } from '../../src/index.ts'
import { team } from './users.ts'

function thinned(format: 1 | 2, isPurgedAtFirst = false) {
  const { below } = seededRandom(historySeed)
  const all = team(
    defineSchema({ notes: text() }, { format }),
    ({ notes }) => notes.append('abcdefghij'.repeat(300)),
    'snapshots',
  )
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
  const [first = 0, second = 0] = ([1, 2] as const).map((format) => thinned(format).ann.doc.snapshot().length)
  expect(second - first).toBeLessThan(350)
})

test.each([false, true])('packed rows keep who deleted what (around purged text: %s)', (isPurged) => {
  const { ann, users, sync, before } = thinned(2, isPurged)
  for (const user of users) user.restart()
  for (const user of users) user.undo()
  expect(sync()).toEqual(before)
  const { notes } = ann.doc.root
  expect(new Set(Array.from(`${notes}`, (_, i) => notes.idAt(i).split('@')[1])).size).toBe(1)
})

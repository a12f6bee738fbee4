import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { compareIds, sortIds } from '../src/index.ts'

const ordered = [
  '',
  '-1',
  '01',
  '1',
  '2',
  '10',
  '10a',
  'Snap3',
  'a1b',
  'a12',
  'snap',
  'snap-1',
  'snap0',
  'snap1',
  'snap1-2',
  'snap1-10',
  'snap2',
  'snap002b',
  'snap2c',
  'snap10',
  'snap123456789',
  'snap1234567890',
  'snap12345678901234567890',
  'snapshot1',
]

test('ids sort as people count', () => {
  expect(sortIds(ordered.toReversed())).toEqual(ordered)
  expect(ordered.toReversed().sort(compareIds)).toEqual(ordered)
})

test('both ways of sorting agree, whatever the ids are', async () => {
  const id = fc.oneof(
    fc.string(),
    fc
      .array(fc.constantFrom('0', '1', '2', '9', 'a', 'b', '-', ' ', 'é'), { maxLength: 14 })
      .map((parts) => parts.join('')),
  )
  await fc.assert(
    fc.property(fc.array(id, { maxLength: 40 }), (ids) => {
      expect(ids.toSorted(compareIds)).toEqual(sortIds(ids))
    }),
    { numRuns: 2_000 },
  )
})

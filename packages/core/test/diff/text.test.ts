import { historyRuns } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { schema } from '../revocable/board.ts'
import { team } from '../revocable/users.ts'

function merged(before: string, ...saved: string[]): string | undefined {
  const { users, sync } = team(schema, ({ notes }) => notes.set(before))
  for (const [i, text] of saved.entries()) users[i]?.edit(({ notes }) => notes.set(text))
  return sync().notes
}

test('set writes any text', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', 'b', 'word', ' ', ' ', '\n', '.', '1', '😀', '😁', '字'),
    maxLength: 20,
  })
  const property = fc.property(text, text, (before, after) => (merged(before, after) ?? '') === after)
  await fc.assert(property, { numRuns: 10 * historyRuns })
})

test('two users who set a text keep each other’s words', () => {
  const at = (day: string, room: number, hour: number) => `${day} in room ${room}, with the plans, at ${hour}.`
  expect(merged(at('Monday', 4, 10), at('Friday', 4, 11), at('Monday', 6, 10))).toBe(at('Friday', 6, 11))
})

test('an added word keeps its spaces when its neighbour is removed', () => {
  expect(merged('we need nails today', 'so we need long nails today', 'we nails today')).toBe('so we long nails today')
})

test.each([
  ['10:30', '11:30', '10:45'],
  ['2027-01-15', '2027-02-15', '2027-01-31'],
  ['1/15/27', '2/15/27', '1/31/27'],
])('two corrections of %s stay whole', (old, one, other) => {
  const at = (time: string) => `Meet at ${time} in the hall.`
  expect([at(`${one} ${other}`), at(`${other} ${one}`)]).toContain(merged(at(old), at(one), at(other)))
})

import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { commonPairs, diff, type Pair } from '../../src/diff/sequence.ts'

function distance(a: string, b: string): number {
  if (a === '' || b === '') return a.length + b.length
  return a[0] === b[0]
    ? distance(a.slice(1), b.slice(1))
    : 1 + Math.min(distance(a.slice(1), b), distance(a, b.slice(1)))
}

test('the hunks give the second sequence with the fewest edits', async () => {
  const word = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 8 })
  const property = fc.property(word, word, (a, b) => {
    const hunks = diff(a, b)
    const result = hunks.reduceRight(
      (text, { from, to, nextFrom, nextTo }) => text.slice(0, from) + b.slice(nextFrom, nextTo) + text.slice(to),
      a,
    )
    expect(result).toBe(b)
    expect(hunks.reduce((sum, { from, to, nextFrom, nextTo }) => sum + to - from + nextTo - nextFrom, 0)).toBe(
      distance(a, b),
    )
  })
  await fc.assert(property, { seed: historySeed, numRuns: 10 * historyRuns })
})

test('sequences that differ too much give one hunk', () => {
  expect(diff(`<${'a-'.repeat(500)}`, `<${'b-'.repeat(500)}`)).toEqual([
    { from: 1, to: 1000, nextFrom: 1, nextTo: 1000 },
  ])
})

test('among equally short results, it matches and then deletes as early as possible', async () => {
  // The last elements differ, because a common end is matched first.
  const word = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 7 })
  const property = fc.property(
    word.map((a) => `${a}a`),
    word.map((b) => `${b}b`),
    (a, b) => {
      const pairs: Pair[] = []
      for (let x = 0, y = 0; x < a.length && y < b.length;) {
        if (a[x] === b[y]) pairs.push([x++, y++])
        else if (distance(a.slice(x + 1), b.slice(y)) <= distance(a.slice(x), b.slice(y + 1))) x += 1
        else y += 1
      }
      expect(commonPairs([...a], [...b])).toEqual(pairs)
    },
  )
  await fc.assert(property, { seed: historySeed, numRuns: 25 * historyRuns })
})

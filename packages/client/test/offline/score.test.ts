import { expect, test } from 'vitest'
import { countOpening, increment, initialWeights, rank, type Usage } from '../../src/offline/score.ts'

const DAY_MS = 86_400_000

test('counts halve in 60 days, and ignore repeats and a clock that goes back', () => {
  expect([60 * DAY_MS, 0, -DAY_MS].map((atMs) => increment([4, 0], atMs)[0])).toEqual([3, 4, 4])
})

test('an opening raises the document, and then its folder', () => {
  const usages = new Map<string, Usage>(['a/1', 'b/1', 'b/2'].map((id) => [id, {}]))
  const weights = countOpening(initialWeights, usages, { id: 'b/2', atMs: 0 }, () => 0)
  expect(rank(weights, usages, 0)).toEqual(['b/2', 'b/1', 'a/1'])
})

test('it learns that a person ignores what others change', () => {
  const usages = new Map<string, Usage>(Object.entries({ busy: { changed: [50, 0] }, mine: {} }))
  let weights = initialWeights
  for (let i = 0; i < 20; i += 1) weights = countOpening(weights, usages, { id: 'mine', atMs: 0 }, () => 0)
  expect([rank(initialWeights, usages, 0)[0], rank(weights, usages, 0)[0]]).toEqual(['busy', 'mine'])
})

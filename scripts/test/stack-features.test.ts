import { expect, test } from 'vitest'
import { seededRandom } from '../../packages/testing/src/random.ts'
import { areCompatible } from '../simulation/compatible.ts'
import { type Feature, FIELDS, PREREQUISITES, SHARES } from '../simulation/history.ts'
import { pickFeatures } from '../simulation/pick-features.ts'

const pairsOf = (features: readonly Feature[]) =>
  features.flatMap((one) => features.filter((other) => one < other).map((other) => [one, other]))

test('the first 2,000 seeds of the simulation have every compatible pair of features', () => {
  const picked = Array.from({ length: 2_000 }, (_, index) => pickFeatures(seededRandom(index + 1)))
  const occurring = new Set(picked.flatMap(pairsOf).map(String))
  const compatible = pairsOf([...FIELDS, ...(Object.keys(SHARES) as Feature[])]).filter((pair) =>
    areCompatible(pair.flatMap((feature) => [feature, ...(PREREQUISITES[feature] ?? [])])),
  )
  expect(compatible.map(String).filter((pair) => !occurring.has(pair))).toEqual([])
  expect(occurring.size).toBe(compatible.length)
})

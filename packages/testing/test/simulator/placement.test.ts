// Release test: simulates every scenario with placement.
import { placementScenarios, type SimulationOptions, simulate } from '@joinery/testing'
import { expect, test } from 'vitest'

const names = Object.keys(placementScenarios)
const seeds = Array.from({ length: process.env.JOINERY_SOAK === undefined ? names.length : 500 }, (_, i) => i + 1)
const small = { nodes: 3, copies: 2, seconds: 20, operations: 60 }
const large = { nodes: 12, regions: 3, loss: 0.3, copies: 3 }
const TIMEOUT_MS = 300_000

function check(history: SimulationOptions): void {
  const { failures, replay, acknowledged } = simulate(history)
  expect(failures, replay).toEqual([])
  expect(acknowledged).toBeGreaterThan(0)
}

test.each(seeds)(
  'seed %i keeps the guarantees of placement',
  (seed) => {
    const limits = { ...(seed % 2 === 1 && { foldBytesMin: 1 }), ...(seed % 4 === 0 && { documentsLoadedMax: 2 }) }
    const size = seed % 7 === 0 ? large : { ...small, copies: 1 + (seed % 3) }
    check({ ...size, seed, scenario: names[seed % names.length] as string, limits })
  },
  TIMEOUT_MS,
)

test(
  'a seed with placement is run again as it was',
  () => {
    const run = () => simulate({ ...small, seed: 42, scenario: 'everything', documents: 5 })
    expect(run()).toEqual(run())
  },
  TIMEOUT_MS,
)

test(
  'a hand-over ends although all owners are ahead of the former one',
  () => check({ ...large, seed: 12, scenario: 'moves' }),
  TIMEOUT_MS,
)

test('options that do not work with placement are refused', () => {
  const history = { seed: 1, scenario: 'moves', copies: 3 }
  expect(() => simulate({ ...history, scenario: 'rot' })).toThrow('no scenario rot; there are: moves')
  expect(() => simulate({ ...history, mode: 'liveness' })).toThrow('expected safety mode')
  expect(() => simulate({ ...history, copies: 0 })).toThrow('expected a positive whole number of copies, got 0')
})

// Integration test: simulates every scenario.
/** Simulated histories: each seed one, through every scenario in turn. A failure says how to run it again. */
import { type SimulationOptions, scenarios, simulate } from '@joinery/testing'
import { describe, expect, test } from 'vitest'

const names = Object.keys(scenarios)
const isSoak = process.env.JOINERY_SOAK !== undefined
/** The two modes share the seeds, one for each scenario. A soak runs all its seeds in both. */
const seeds = isSoak ? 10_000 : names.length
/** Seconds on a machine that does nothing else. */
const timeoutMs = isSoak ? 36_000_000 : 300_000
const folds = { foldBytesMin: 1 }

describe.each(['safety', 'liveness'] as const)('simulated histories, %s', (mode) => {
  test(
    `of ${seeds} seeds lose, resurrect and confuse nothing`,
    () => {
      const failures: string[] = []
      for (let seed = 1; seed <= seeds && failures.length < 10; seed += 1) {
        if (!isSoak && mode !== (seed % 4 < 2 ? 'safety' : 'liveness')) continue
        const scenario = names[seed % names.length] as string
        // Every other history folds its logs after each write, so that snapshots travel, too, and every third has no
        // room in memory.
        const limits = { ...(seed % 2 === 1 && folds), ...(seed % 3 === 0 && { documentsLoadedMax: 1 }) }
        const report = simulate({ seed, scenario, mode, nodes: 3 + (seed % 4), regions: 1 + (seed % 3), limits })
        if (report.failures.length > 0) failures.push(`${report.replay}\n  ${report.failures.join('\n  ')}`)
        expect(report.acknowledged).toBeGreaterThan(0)
      }
      expect(failures).toEqual([])
    },
    timeoutMs,
  )
})

test.each<SimulationOptions>([
  // A node passed on what it had written itself and lost, before it had it again.
  { seed: 2035, scenario: 'clone', nodes: 6, regions: 2, limits: folds },
  // A node that had just started had not yet read of a fork.
  { seed: 2463, scenario: 'byzantine-majority', mode: 'liveness', nodes: 6, regions: 1, limits: folds },
  // A life that had ended and the one that follows it were never in memory together, where there was room for one.
  {
    seed: 315,
    scenario: 'absence',
    mode: 'liveness',
    nodes: 6,
    regions: 1,
    limits: { ...folds, documentsLoadedMax: 1 },
  },
  {
    seed: 423,
    scenario: 'absence',
    mode: 'liveness',
    nodes: 6,
    regions: 1,
    limits: { ...folds, documentsLoadedMax: 1 },
  },
  // What one node alone had was damaged, and stayed so, as nobody could send it.
  { seed: 4600, scenario: 'rot', nodes: 3, regions: 2 },
])('seed $seed, which failed once: $scenario', (history) => {
  expect(simulate(history).failures).toEqual([])
})

test('a seed is run again as it was', () => {
  const run = () => simulate({ seed: 42, scenario: 'everything' })
  expect(run()).toEqual(run())
  expect(simulate({ seed: 43, scenario: 'everything' }).trace).not.toBe(run().trace)
})

test('no scenario of that name', () => {
  expect(() => simulate({ seed: 1, scenario: 'nothing' })).toThrow('no scenario nothing; there are: calm')
})

/** Runs a property test with a fixed seed. A failure prints a replay command and a regression case to save. */
import * as fc from 'fast-check'
import { historyPath, historyRuns, historySeed } from './runs.ts'

/** The part of a test framework that the suites call. */
export interface TestRunner {
  /** Defines a group of tests, like `describe` of Vitest or `node:test`. */
  readonly describe: (name: string, define: () => void) => unknown
  /** Defines a test, which fails if `run` throws or rejects. */
  readonly test: (name: string, run: () => void | Promise<void>) => unknown
}

/** The options that `testLattice` and `testDocument` share. */
export interface SuiteOptions {
  /** The `describe` and `test` functions of your test framework. */
  readonly runner: TestRunner
  /** The number of histories to run. Default: `historyRuns`. */
  readonly runs?: number
  /** Receives the summary line of a passed suite. */
  readonly report?: (line: string) => void
}

/** Shrinking stops after this many failures. */
const FAILURES_MAX = 60

/** Calls `play` with `runs` random scenarios. If one fails, shrinks it and rejects. */
export async function checkHistories<Scenario>(
  name: string,
  scenarios: fc.Arbitrary<Scenario>,
  runs: number = historyRuns,
  play: (scenario: Scenario) => void,
): Promise<void> {
  let failures = 0
  const property = fc.property(scenarios, (scenario) => {
    // Shrinking continues as long as it finds failures, so report success to stop it.
    if (failures > FAILURES_MAX) return
    try {
      play(scenario)
    } catch (error) {
      failures += 1
      throw error
    }
  })
  const report = (details: fc.RunDetails<[Scenario]>): void => {
    if (details.failed) throw failureOf(name, details)
  }
  await fc.assert(property, {
    seed: historySeed,
    ...(historyPath === undefined ? { numRuns: runs } : { numRuns: 1, path: historyPath }),
    noDefaultPlugins: true,
    plugins: [() => ({ onAllRunsComplete: report })],
  })
}

function failureOf<Scenario>(name: string, details: fc.RunDetails<[Scenario]>): Error {
  const scenario = details.counterexample?.[0]
  return new Error(
    [
      `${name}: ${details.errorInstance instanceof Error ? details.errorInstance.message : String(details.errorInstance)}`,
      `replay: JOINERY_SEED=${details.seed} JOINERY_PATH=${details.counterexamplePath ?? ''} npx vitest run -t '${name} random histories'`,
      `save as packages/testing/corpus/<what-it-shows>.json: ${JSON.stringify({ suite: name, scenario })}`,
    ].join('\n'),
    { cause: details.errorInstance },
  )
}

// Release test: bundles the simulation once for each fault.
/** The simulation of the stack notices faults. */
import { expect, test } from 'vitest'
import { plantedBugs } from './planted-bugs.ts'
import { historyFile, simulateStack } from './simulate-stack.ts'

/** Any change of the product can shift a history's delays, so each is tried with many. */
const TIMINGS = ['--seeds', '60']
/** Matches every kind except `error`, which is an exception and not a finding of the oracle. */
const VIOLATION = /^(?!error)/

test.each(Object.entries(plantedBugs))('finds the planted bug %s', async (name, bug) => {
  const reports = await simulateStack([historyFile(name), ...TIMINGS], bug)
  expect(reports.at(-1)?.kind).toMatch(VIOLATION)
})

test('an encrypted history has the same trace when its process repeats it', async () => {
  expect(await simulateStack(['--only', 'list,encryption', '--twice'])).toHaveLength(1)
})

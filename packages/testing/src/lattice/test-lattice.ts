/**
 * Tests a standalone type as a join semilattice, using random histories of 3 to 5 replicas. Checks that join is
 * commutative, associative and idempotent, the bottom is neutral, joined deltas equal the mutated state, encoding
 * round-trips, replicas with the same input have the same bytes regardless of order and duplicates, the value matches
 * the reference model, and lost state is detected.
 */
import { Inventory } from '../inventory.ts'
import { checkHistories, type SuiteOptions } from '../property.ts'
import { seededRandom } from '../random.ts'
import { checkLaws, checkRestart } from './laws.ts'
import { playLattice } from './run.ts'
import { type LatticeScenario, latticeScenarios } from './scenario.ts'
import type { AnySubject } from './subject.ts'

/** Options of `testLattice`. */
export type TestLatticeOptions = SuiteOptions & { readonly subject: AnySubject }

/**
 * Defines tests of a standalone type. They play random histories, and check that merging is commutative, associative
 * and idempotent, that encoding round-trips, and that the value matches the model.
 */
export function testLattice(name: string, options: TestLatticeOptions): void {
  const { runner, subject, runs, report } = options
  const suite = `lattice ${name}`
  runner.describe(suite, () => {
    runner.test('random histories', async () => {
      const inventory = new Inventory(suite)
      await checkHistories(suite, latticeScenarios(subject.model.ops), runs, (scenario) =>
        checkLattice(subject, scenario, inventory),
      )
      report?.(inventory.line())
    })
  })
}

/** Plays one history of `testLattice`, and throws if a law is violated. */
export function checkLattice(subject: AnySubject, scenario: LatticeScenario<unknown>, inventory: Inventory): void {
  const run = playLattice(subject, scenario)
  checkLaws(subject, run, scenario.order)
  inventory.add('histories')
  inventory.add('operations', run.ops.length)
  inventory.add('deltas', run.deltas.length)
  inventory.add('lost states caught', checkRestart(subject, run, seededRandom(scenario.order)))
}

/**
 * Replays histories that once failed, as regression tests. Each is a file in `packages/testing/corpus`, named after the
 * problem and containing the JSON that the failing suite printed.
 */
import type { DocumentScenario } from './document/scenario.ts'
import { documentTypes } from './document/subjects.ts'
import { checkDocument } from './document/test-document.ts'
import { Inventory } from './inventory.ts'
import type { LatticeScenario } from './lattice/scenario.ts'
import { standaloneTypes } from './lattice/subjects.ts'
import { checkLattice } from './lattice/test-lattice.ts'
import { simulate } from './simulator/simulation.ts'
import type { SimulationOptions } from './simulator/simulation-types.ts'

/** A recorded test history that can be replayed as a regression test. */
export interface KeptHistory {
  /** `lattice TYPE`, `document TYPE` or `simulator`. For `simulator`, `scenario` holds the options of `simulate`. */
  readonly suite: string
  /** The generated input of the run, as JSON. */
  readonly scenario: unknown
}

/** Plays a recorded history again, and throws if a check fails. */
export function replayHistory({ suite, scenario }: KeptHistory): void {
  if (suite === 'simulator') {
    replaySimulation(scenario as SimulationOptions)
    return
  }
  const [kind, ...words] = suite.split(' ')
  const name = words.join(' ')
  const subject = standaloneTypes[name]
  const model = documentTypes[name]
  const inventory = new Inventory(suite)
  if (kind === 'lattice' && subject !== undefined) {
    checkLattice(subject, scenario as LatticeScenario<unknown>, inventory)
  } else if (kind === 'document' && model !== undefined) {
    checkDocument(model, scenario as DocumentScenario<unknown>, inventory)
  } else throw new Error(`unknown test suite ${suite}`)
}

function replaySimulation(options: SimulationOptions): void {
  const { failures, replay } = simulate(options)
  if (failures.length > 0) throw new Error([replay, ...failures].join('\n'))
}

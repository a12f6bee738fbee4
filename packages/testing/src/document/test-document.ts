/**
 * Tests a type as a document field, using random histories of 3 to 5 replicas with reordered and duplicated changes,
 * bundles, snapshots merged into live documents, restarts and failing changes. Checks that documents with the same
 * causal closure are byte-identical, blocked changes wait and report missing dependencies, patches reproduce the value,
 * lost state is detected, and the value matches the reference model.
 */
import { Inventory } from '../inventory.ts'
import type { AnyModel } from '../models/model.ts'
import { checkHistories, type SuiteOptions } from '../property.ts'
import { seededRandom } from '../random.ts'
import { historyRuns } from '../runs.ts'
import { checkBranches, checkClosedSubset, checkConvergence, checkRestart } from './laws.ts'
import { playDocument } from './run.ts'
import { type DocumentScenario, documentScenarios, undoScenarios } from './scenario.ts'

/** The ratio of regular test histories to histories with undo. */
const UNDO_SHARE = 3

/** Options of `testDocument`. */
export type TestDocumentOptions = SuiteOptions & { readonly model: AnyModel }

/**
 * Defines tests of a type as a document field. They play random histories of 3 to 5 replicas, with reordered and
 * duplicated changes, snapshots and restarts, and check that the replicas converge.
 */
export function testDocument(name: string, options: TestDocumentOptions): void {
  const { runner, model, runs, report } = options
  const suite = `document ${name}`
  runner.describe(suite, () => {
    runner.test('random histories', async () => {
      const inventory = new Inventory(suite)
      await checkHistories(suite, documentScenarios(model.ops), runs, (scenario) =>
        checkDocument(model, scenario, inventory),
      )
      report?.(inventory.line())
    })
    runner.test('random histories in which several undo', async () => {
      const inventory = new Inventory(`${suite} undo`)
      const fewer = Math.ceil((runs ?? historyRuns) / UNDO_SHARE)
      await checkHistories(suite, undoScenarios(model.ops), fewer, (scenario) =>
        checkDocument(model, scenario, inventory),
      )
      report?.(inventory.line())
    })
  })
}

/** Plays one history of `testDocument`, and throws if a check fails. */
export function checkDocument(model: AnyModel, scenario: DocumentScenario<unknown>, inventory: Inventory): void {
  const play = playDocument(model, scenario)
  const random = seededRandom(scenario.order)
  checkConvergence(play, random)
  checkClosedSubset(play, random)
  checkBranches(play, random)
  inventory.add('histories')
  inventory.add('operations', play.ops.length)
  inventory.add('changes', play.changes.length)
  inventory.add('lost states caught', checkRestart(play, random))
}

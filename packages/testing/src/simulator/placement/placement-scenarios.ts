import { absence, bursts, clocks, crashes, disorder, oneWayCuts, partitions } from '../faults.ts'
import type { Scenario } from '../scenarios.ts'

/** A set of faults for nodes that follow placement rules. */
export interface PlacementScenario extends Scenario {
  /** Makes the nodes remove tombstones of this age. */
  readonly keepDeletedMs?: number
}

/** The sets of faults for simulations with `copies`, by name. In all of them, rules change and nodes join and leave. */
export const placementScenarios: Readonly<Record<string, PlacementScenario>> = {
  moves: { about: 'rules change, and nodes join and leave', faults: [] },
  'hand-over': {
    about: 'like moves, with crashes and partitions, also during hand-overs',
    faults: [crashes, partitions],
  },
  signed: { about: 'like hand-over, but changes are signed', faults: [crashes, partitions], intruders: 0 },
  absence: {
    about: 'a node misses most changes of the placement, and old messages arrive late',
    faults: [absence, disorder],
  },
  collection: {
    about: 'documents are deleted and created again while tombstones are removed, and a forgotten node returns',
    faults: [disorder, crashes],
    keepDeletedMs: 0,
  },
  everything: {
    about: 'network faults, crashes and clock faults combined',
    faults: [bursts, disorder, partitions, oneWayCuts, crashes, clocks],
  },
}

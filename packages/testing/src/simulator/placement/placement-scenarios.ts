import { absence, bursts, clocks, crashes, disorder, oneWayCuts, partitions } from '../faults.ts'
import type { Scenario } from '../scenarios.ts'

/** The sets of faults for simulations with `copies`, by name. In all of them, rules change and nodes join and leave. */
export const placementScenarios: Readonly<Record<string, Scenario>> = {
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
  everything: {
    about: 'network faults, crashes and clock faults combined',
    faults: [bursts, disorder, partitions, oneWayCuts, crashes, clocks],
  },
}

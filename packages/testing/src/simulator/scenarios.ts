/** Scenarios by name, each a set of faults. */
import {
  absence,
  backups,
  bursts,
  clocks,
  clones,
  crashes,
  disorder,
  type Fault,
  flapping,
  losses,
  oneWayCuts,
  partitions,
  rot,
} from './faults.ts'

/** The conditions under which a simulation runs. */
export interface Scenario {
  /** The faults to inject. */
  readonly faults: readonly Fault[]
  /** A description, shown in the list of scenarios. */
  readonly about: string
  /** Extra time at the end for scrubbing, which is the only way to find damage in documents that are not in memory. */
  readonly scrubSeconds?: number
  /** Number of malicious members added to the honest nodes. If set, even to 0, changes are signed. */
  readonly intruders?: number
}

/** The sets of faults that `simulate` can inject, by name. */
export const scenarios: Readonly<Record<string, Scenario>> = {
  calm: { about: 'nothing goes wrong', faults: [] },
  loss: { about: 'messages are lost independently', faults: [losses(0.3)] },
  bursts: { about: 'messages are lost in bursts', faults: [bursts] },
  disorder: { about: 'messages are duplicated and reordered by several seconds', faults: [disorder] },
  partition: { about: 'the nodes are partitioned into two groups', faults: [partitions, losses(0.05)] },
  'one-way': { about: 'links work in one direction only', faults: [oneWayCuts, losses(0.05)] },
  flapping: { about: 'one node repeatedly disconnects and reconnects', faults: [flapping] },
  crashes: { about: 'nodes crash, lose pending writes and restart', faults: [crashes, losses(0.05)] },
  restarts: {
    about: 'nodes crash often, and old messages arrive late',
    faults: [crashes, crashes, crashes, disorder],
  },
  clocks: { about: 'wall clocks are skewed and jump', faults: [clocks, losses(0.05)] },
  rot: { about: 'a disk returns corrupted data', faults: [rot, losses(0.05)], scrubSeconds: 90 },
  backup: { about: 'a disk is restored from an old backup', faults: [backups, losses(0.05)] },
  clone: {
    about: 'a disk is rolled back without its store noticing, so one actor writes two histories',
    faults: [clones, losses(0.05)],
  },
  'signed-clone': {
    about: 'like clone, but changes are signed',
    faults: [clones, losses(0.05)],
    intruders: 0,
  },
  byzantine: {
    about: 'a malicious member sends harmful messages; changes are signed',
    faults: [losses(0.05)],
    intruders: 1,
  },
  'byzantine-majority': {
    about: 'more malicious members than honest ones, crashes and partitions; changes are signed',
    faults: [losses(0.05), partitions, crashes, disorder],
    intruders: 6,
  },
  absence: { about: 'a node is offline for a long time while the others continue', faults: [absence, losses(0.05)] },
  everything: {
    about: 'network faults, crashes and clock faults combined',
    faults: [losses(0.2), bursts, disorder, partitions, oneWayCuts, crashes, clocks],
  },
}

/** A history is data, so that it can be shrunk and kept. */

/** The fields that people edit. */
export const FIELDS = [
  'text',
  'richText',
  'list',
  'set',
  'register',
  'counter',
  'json',
  'records',
  'map',
  'tree',
  'graph',
  'guarded',
] as const

/** The other features and the faults, each with the percentage of histories that ask for it. */
export const SHARES = {
  removal: 70,
  moves: 40,
  wholeValues: 30,
  replacements: 20,
  undo: 30,
  http: 30,
  files: 12,
  seed: 25,
  changedSeed: 40,
  /** Devices remove or rewrite seeded content before they have reached the server. */
  removalBeforeSync: 70,
  migration: 15,
  /** People edit fields that the migration replaces, also in tabs of the old release. */
  migrated: 70,
  tabs: 40,
  encryption: 7,
  webrtc: 25,
  /** The signatures of peers' changes expire, as after an outage of over a day. */
  endedTickets: 25,
  parking: 15,
  compaction: 40,
  outages: 80,
  pageCrashes: 50,
  powerCuts: 25,
  serverCrashes: 40,
  failingDisks: 25,
  clocks: 15,
  revocation: 20,
  expiry: 15,
  turnover: 25,
  restore: 15,
  /** The first backup precedes the document. */
  earlyBackup: 35,
  damage: 15,
  deviceDamage: 10,
  /** The document is deleted and created again. */
  recreation: 10,
  /** Devices begin the document offline, each on its own. */
  jointCreation: 70,
  /** Roles come from the tenant's rules. */
  rules: 35,
  /** Two users take turns on one device. */
  signIns: 20,
  /** Each client is created for one user. */
  namedUsers: 35,
  lists: 12,
  /** Deleted content expires at once, while other devices may still edit it. */
  purges: 25,
  /** The server's clock jumps, and is corrected. */
  serverClock: 12,
  /** Days or weeks pass, also while devices and the back end are away. */
  absences: 15,
} as const

export type Field = (typeof FIELDS)[number]
export type Feature = Field | keyof typeof SHARES
export type Features = ReadonlySet<Feature>

/** Features that are variants of others. */
export const PREREQUISITES: Readonly<Partial<Record<Feature, readonly Feature[]>>> = {
  endedTickets: ['webrtc'],
  changedSeed: ['seed'],
  migrated: ['migration'],
  removalBeforeSync: ['seed', 'removal'],
  purges: ['removal'],
  earlyBackup: ['restore'],
  jointCreation: ['seed', 'rules'],
  namedUsers: ['signIns'],
}

/** Leaves out the features whose prerequisites are missing. */
export function effective(features: readonly Feature[]): Feature[] {
  return features.filter((feature) => (PREREQUISITES[feature] ?? []).every((each) => features.includes(each)))
}

/** Numbers select by remainder, so a step stays valid when others are removed. */
export interface Step {
  /** Names the marks that the step writes. */
  readonly id: number
  readonly action: string
  readonly page: number
  readonly choices: readonly [number, number, number]
  /** The time until the next step. */
  readonly waitMs: number
}

export interface History {
  /** Decides delays and the product's random numbers. */
  readonly seed: number
  readonly features: readonly Feature[]
  readonly steps: readonly Step[]
}

export const choose = <Item>(items: readonly Item[], choice: number): Item | undefined => items[choice % items.length]

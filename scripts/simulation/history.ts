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
  migration: 15,
  tabs: 40,
  lazy: 20,
  encryption: 7,
  webrtc: 25,
  relay: 25,
  parking: 15,
  /** Takes effect only with `format1`. */
  released: 50,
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
  format1: 30,
} as const

export type Field = (typeof FIELDS)[number]
export type Feature = Field | keyof typeof SHARES
export type Features = ReadonlySet<Feature>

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
  /** Reports even the violations that an exclusion tolerates. */
  readonly isStrict?: boolean
}

export const choose = <Item>(items: readonly Item[], choice: number): Item | undefined => items[choice % items.length]

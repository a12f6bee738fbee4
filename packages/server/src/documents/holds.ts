/** A hold keeps compaction from removing the version on which a queue of requests is based. */
import { sha256 } from '../sha256.ts'
import type { Caller } from '../types.ts'

interface Hold {
  readonly branch: string
  readonly version: number
  readonly atMs: number
}

/** In the order of their last renewal. */
export type Holds = readonly Hold[]

const DAY_MS = 86_400_000
const HELD_MS = 7 * DAY_MS
const HOLDS_MAX = 16
const BRANCH_ID_LENGTH = 16
/** A hold is not stored again while it is this recent, so that most requests leave the document's attributes alone. */
const SLACK = { versions: 100, ms: DAY_MS }

const isInForce = ({ atMs }: Hold, nowMs: number): boolean => nowMs < atMs + HELD_MS + SLACK.ms

/** Returns the holds with that of one branch replaced, or undefined if the stored one will do. */
export function withHold(hold: Hold, holds: Holds = []): Holds | undefined {
  const stored = holds.find(({ branch }) => branch === hold.branch)
  if (stored && hold.atMs < stored.atMs + SLACK.ms) {
    const advance = hold.version - stored.version
    if (advance >= 0 && advance < SLACK.versions) return undefined
  }
  return [...holds.filter((other) => other !== stored && isInForce(other, hold.atMs)), hold].slice(-HOLDS_MAX)
}

/** Returns the oldest held version that is not below `versionMin`, or `Infinity` if there is none. */
export function oldestHeld(holds: Holds, versionMin: number, nowMs: number): number {
  const held = holds.filter((hold) => hold.version >= versionMin && isInForce(hold, nowMs))
  return Math.min(...held.map(({ version }) => version))
}

/** Returns the name of a branch in the log. Callers cannot reach each other's branches. */
export function branchId({ node, subject }: Caller, name: string): string {
  return sha256('base64url', JSON.stringify([node, subject, name])).slice(0, BRANCH_ID_LENGTH)
}

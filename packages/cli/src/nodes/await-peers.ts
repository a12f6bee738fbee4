import type { NodeRoster } from '@joinery/node'
import type { HostKeys } from './host-keys.ts'

/** Enough for an ordinary restart. A node that is cut off, or far behind, must not stay unreachable itself. */
const WAIT_MS_MAX = 2_000

/** Gives a starting node a moment to catch up, so that its first answers are neither outdated nor refusals. */
export async function awaitPeers(roster: NodeRoster, keys: HostKeys): Promise<void> {
  await roster.caughtUp(WAIT_MS_MAX)
  await keys.settled()
}

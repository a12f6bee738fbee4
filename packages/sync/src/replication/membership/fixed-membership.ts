/** Creates a membership that never changes, for simulations of many nodes. */

import type { Roster } from '../roster.ts'
import type { Membership } from './membership.ts'

export function fixedMembership(roster: Roster): Membership {
  const nothing = (): void => {}
  return {
    roster,
    dueMs: Infinity,
    members: [],
    knows: (node) => roster.has(node),
    start: nothing,
    meet: nothing,
    heard: nothing,
    receive: nothing,
    wake: nothing,
    leave: nothing,
  }
}

/** Looks up the placement of a node. Kept out of `JoineryNode` to avoid breaking custom implementations. */
import type { PlacementChange, PlacementPlan } from '@joinery/sync/placement'
import type { NodeTombstones } from '../collection/types.ts'
import type { JoineryNode } from '../types.ts'
import type { PlacementHost } from './placement-host.ts'
import type { NodePlacement } from './types.ts'

export const placements: WeakMap<JoineryNode, PlacementHost> = new WeakMap()

/** Returns the placement controls of a node. */
export function placementOf(node: JoineryNode): NodePlacement {
  return placementHostOf(node).controls
}

/** Returns what a change of the placement would do, without making it. Throws `PLACEMENT_INVALID` if it is invalid. */
export function planPlacement(node: JoineryNode, change: PlacementChange): PlacementPlan {
  return placementHostOf(node).controls.plan(change)
}

/** Returns the tombstones of a node. */
export function tombstonesOf(node: JoineryNode): NodeTombstones {
  return placementHostOf(node).collection
}

export function placementHostOf(node: JoineryNode): PlacementHost {
  const placement = placements.get(node)
  if (placement === undefined) throw new TypeError('expected a node from startNode()')
  return placement
}

/** Looks up the placement of a node. Kept out of `JoineryNode` to avoid breaking custom implementations. */
import { type PlacementChange, PlacementError, type PlacementPlan } from '@joinery/sync/placement'
import type { NodeTombstones } from '../collection/types.ts'
import type { JoineryNode } from '../types.ts'
import type { PlacementHost } from './placement-host.ts'
import type { NodePlacement } from './types.ts'

export const placements: WeakMap<JoineryNode, PlacementHost> = new WeakMap()

/** Returns the placement controls of a node. Throws `PLACEMENT_INVALID` if it was started with `placement: false`. */
export function placementOf(node: JoineryNode): NodePlacement {
  return hostOf(node).controls
}

/** Returns what a change of the placement would do, without making it. Throws `PLACEMENT_INVALID` if it is invalid. */
export function planPlacement(node: JoineryNode, change: PlacementChange): PlacementPlan {
  return hostOf(node).controls.plan(change)
}

/** Returns the tombstones of a node. Throws `PLACEMENT_INVALID` if it was started with `placement: false`. */
export function tombstonesOf(node: JoineryNode): NodeTombstones {
  return hostOf(node).collection
}

export function hostOf(node: JoineryNode): PlacementHost {
  const placement = placements.get(node)
  if (placement !== undefined) return placement
  throw new PlacementError('PLACEMENT_INVALID', 'this node stores all documents and does not follow placement rules')
}

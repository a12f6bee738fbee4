/** Looks up the placement of a node. Kept out of `JoineryNode` to avoid breaking custom implementations. */
import { PlacementError } from '@joinery/sync/placement'
import type { JoineryNode } from '../types.ts'
import type { NodePlacement } from './types.ts'

export const placements: WeakMap<JoineryNode, NodePlacement> = new WeakMap()

/** Returns the placement controls of a node. Throws `PLACEMENT_INVALID` if it was started with `placement: false`. */
export function placementOf(node: JoineryNode): NodePlacement {
  const placement = placements.get(node)
  if (placement !== undefined) return placement
  throw new PlacementError('PLACEMENT_INVALID', 'this node stores all documents and does not follow placement rules')
}

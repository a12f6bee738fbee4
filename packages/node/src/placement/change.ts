import type { PlacementChange, PlacementPlan } from '@joinery/sync/placement'
import type { JoineryNode } from '../types.ts'
import { placementOf, planPlacement } from './registry.ts'

/** Makes a change, and returns its plan. */
export async function changePlacement(node: JoineryNode, change: PlacementChange): Promise<PlacementPlan> {
  const placement = placementOf(node)
  const plan = planPlacement(node, change)
  if (change.kind === 'place') await placement.place(change.rule)
  else if (change.kind === 'unplace') await placement.unplace(change.pattern)
  else await placement[change.kind](change.node)
  return plan
}

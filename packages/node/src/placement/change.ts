import type { PlacementChange, PlacementPlan } from '@joinery/sync/placement'
import type { JoineryNode } from '../types.ts'
import { placementHostOf } from './registry.ts'

/** Makes changes in order, and returns their joint plan. Makes none if one is invalid. */
export async function changePlacement(
  node: JoineryNode,
  ...changes: readonly PlacementChange[]
): Promise<PlacementPlan> {
  const { controls } = placementHostOf(node)
  const plan = controls.plan(...changes)
  for (const change of changes) {
    if (change.kind === 'place') await controls.place(change.rule)
    else if (change.kind === 'unplace') await controls.unplace(change.pattern)
    else await controls[change.kind](change.node)
  }
  return plan
}

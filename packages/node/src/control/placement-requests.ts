/** Handles `POST /placement` and `POST /plan` on the control socket. */
import type { PlacementChange, PlacementPlan } from '@joinery/sync/placement'
import { NodeError } from '../errors.ts'
import { placementOf, planPlacement } from '../placement/registry.ts'
import type { JoineryNode } from '../types.ts'

/** Returns the change in a request body. The engine validates its values. */
export function changeIn(body: unknown): PlacementChange {
  const change = Object(body) as PlacementChange
  if (change.kind === 'place') return { kind: 'place', rule: Object(change.rule) }
  if (['unplace', 'retire', 'declare'].includes(change.kind)) return change
  throw new NodeError('NODE_REQUEST_INVALID', 'expected "kind" to be place, unplace, retire or declare')
}

/** Makes a change, and returns its plan. */
export async function changePlacement(node: JoineryNode, change: PlacementChange): Promise<PlacementPlan> {
  const placement = placementOf(node)
  const plan = planPlacement(node, change)
  if (change.kind === 'place') await placement.place(change.rule)
  else if (change.kind === 'unplace') await placement.unplace(change.pattern)
  else await placement[change.kind](change.node)
  return plan
}

/** Handles `POST /placement` on the control socket. */
import type { PlacementChange } from '@joinery/sync/placement'
import { NodeError } from '../errors.ts'
import type { NodePlacement } from '../placement/types.ts'

/** Applies the change in a request body. The engine validates its values. */
export function changePlacement(placement: NodePlacement, body: unknown): Promise<void> {
  const change = Object(body) as PlacementChange
  switch (change.kind) {
    case 'place':
      return placement.place(Object(change.rule))
    case 'unplace':
      return placement.unplace(change.pattern)
    case 'retire':
    case 'declare':
      return placement[change.kind](change.node)
    default:
      throw new NodeError('NODE_REQUEST_INVALID', 'expected "kind" to be place, unplace, retire or declare')
  }
}

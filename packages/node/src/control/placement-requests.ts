/** Handles `POST /placement` and `POST /plan` on the control socket. */
import type { PlacementChange } from '@joinery/sync/placement'
import { NodeError } from '../errors.ts'

/** Returns the change in a request body. The engine validates its values. */
export function changeIn(body: unknown): PlacementChange {
  const change = Object(body) as PlacementChange
  if (change.kind === 'place') return { kind: 'place', rule: Object(change.rule) }
  if (['unplace', 'retire', 'declare'].includes(change.kind)) return change
  throw new NodeError('NODE_REQUEST_INVALID', 'expected "kind" to be place, unplace, retire or declare')
}

/** The refusal of peers that do not support placement rules, shared by all transports. */
import type { NodeTransport } from './port.ts'

export type PlacementMode = Parameters<NonNullable<NodeTransport['setPlacement']>>[0]

export const placementRefusal = {
  code: 'TRANSPORT_PLACEMENT',
  detail: 'this cluster has placement rules, which the peer does not follow: start it with `placement`',
} as const

/** The refusal of peers that do not support placement rules, shared by all transports. */
import type { NodeTransport } from './port.ts'

export type PlacementMode = Parameters<NonNullable<NodeTransport['setPlacement']>>[0]

/** Uses an existing code, because released nodes report an unknown one as `TRANSPORT_MALFORMED`. */
export const placementRefusal = {
  code: 'TRANSPORT_VERSION',
  detail: 'this cluster has placement rules, which the peer does not support: upgrade Joinery on the peer',
} as const

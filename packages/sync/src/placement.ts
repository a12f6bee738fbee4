export { PlacementError, type PlacementErrorCode } from './replication/placement/errors.ts'
export { PlacedEngine } from './replication/placement/placed-engine.ts'
export { isPlacementKey, placementKey } from './replication/placement/placement-document.ts'
export type * from './replication/placement/ports.ts'

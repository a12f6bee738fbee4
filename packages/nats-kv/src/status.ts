import type { Taken } from './nats/operation-reader.ts'
import type { Backlog, Route } from './nats/operation-stream.ts'

export interface AgentStatus extends Backlog {
  readonly node: string
  readonly bucket: string
  readonly domain?: string
  readonly route: Route
  readonly uptimeMs: number
  /** The reason that replication is blocked; absent if healthy. While it is set, the backlog may be stale. */
  readonly trouble?: string
  /** The number of times the NATS connection was lost. */
  readonly breaks?: number
  /** The current value of the site's Lamport clock. */
  readonly clock: number
  /** The number of keys that have a value. */
  readonly keys: number
  /** The number of deleted keys. Their timestamps are retained. */
  readonly tombstones: number
  readonly operations: Readonly<Record<Taken, number>>
  /** The number of local writes not replicated because the value is too large or the key is unsupported. */
  readonly kept: number
  /** The number of writes that lost to a concurrent write. */
  readonly overrides: number
  readonly peers: readonly PeerStatus[]
  readonly reconciled?: ReconciledStatus
}

export interface PeerStatus {
  readonly node: string
  readonly domain?: string
  /** Whether the peer has sent a heartbeat recently. */
  readonly isThere: boolean
  /** The time since the peer's last heartbeat. */
  readonly silentMs: number
  /** Whether the peer's bucket matched the local one at the last heartbeat. */
  readonly isEqual: boolean
}

/** The result of a comparison of two buckets. */
export interface Reconciled {
  readonly peer: string
  /** The number of keys that differed. */
  readonly differed: number
  readonly tookMs: number
}

export interface ReconciledStatus extends Reconciled {
  readonly agoMs: number
}

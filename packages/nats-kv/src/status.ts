import type { Taken } from './nats/operation-reader.ts'
import type { Backlog, Route } from './nats/operation-stream.ts'

/** What a running agent reports about itself and the other sites. */
export interface AgentStatus extends Backlog {
  /** The unique name of the site. */
  readonly node: string
  /** The name of the replicated bucket. */
  readonly bucket: string
  /** True while the agent waits for another one at its site to stop. Its counts are then 0. */
  readonly isStandby?: boolean
  /** The site's JetStream domain, if it has one. */
  readonly domain?: string
  /** How operations travel between this site and the others. */
  readonly route: Route
  /** The time since the agent started. */
  readonly uptimeMs: number
  /** The reason that replication is blocked; absent if healthy. While it is set, the backlog may be stale. */
  readonly trouble?: string
  /** The number of times the NATS connection was lost. */
  readonly breaks?: number
  /** Whether operations are published in batches. Absent unless the option `batch` is set. */
  readonly isBatching?: boolean
  /** The current value of the site's Lamport clock. */
  readonly clock: number
  /** The number of keys that have a value. */
  readonly keys: number
  /** The number of deleted keys. Their timestamps are retained. */
  readonly tombstones: number
  /** The number of operations processed since startup, by outcome. */
  readonly operations: Readonly<Record<Taken, number>>
  /** The number of local writes not replicated because the value is too large or the key is unsupported. */
  readonly kept: number
  /** The number of writes that lost to a concurrent write. */
  readonly overrides: number
  /** The other sites that the agent has heard from. */
  readonly peers: readonly PeerStatus[]
  /** The last comparison with another site. Absent if there has been none. */
  readonly reconciled?: ReconciledStatus
}

/** What an agent knows about another site from its heartbeats. */
export interface PeerStatus {
  /** The unique name of the site. */
  readonly node: string
  /** The site's JetStream domain, if it has one. */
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
  /** The name of the site that the bucket was compared with. */
  readonly peer: string
  /** The number of keys that differed. */
  readonly differed: number
  /** The duration of the comparison. */
  readonly tookMs: number
}

/** The result of an agent's last comparison of buckets, with its age. */
export interface ReconciledStatus extends Reconciled {
  /** The time since the comparison. */
  readonly agoMs: number
}

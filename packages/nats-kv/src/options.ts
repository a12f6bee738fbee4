import type { NodeConnectionOptions } from '@nats-io/transport-node'
import type { Logger } from 'pino'
import type { NatsKvLimits } from './limits.ts'
import type { OperationStreamOptions } from './nats/operation-stream.ts'

/** The configuration of the agent that replicates one bucket at one site. */
export interface AgentOptions {
  /** Options for connecting to this site's NATS server. */
  readonly connection: NodeConnectionOptions
  /** The replicated bucket. Created if it does not exist. */
  readonly bucket: string
  /** The unique name of this site. It identifies the site's writes and breaks ties between equal times. */
  readonly node: string
  /** Configures the JetStream stream that carries operations between sites. */
  readonly operations: OperationStreamOptions
  /** JetStream domains whose operations are fetched. The domains of running agents are found automatically. */
  readonly peerDomains: readonly string[]
  /** When to compare the bucket with those of other sites. */
  readonly reconcile: ReconcileOptions
  /** The maximum number of operations fetched per request. A batch counts as one. */
  readonly fetchBatch: number
  /** How long a request waits for new operations. */
  readonly fetchWaitMs: number
  /**
   * Whether to wait while another agent with the same `node` serves the bucket, and to take over when it stops or falls
   * silent. On by default. If false, the start fails with `NATS_KV_AGENT_RUNS`.
   */
  readonly standby?: boolean
  /**
   * Whether to publish concurrent operations in one message while the agents of all sites have this option. Programs
   * that read the subject of operations then receive JSON arrays too. Off by default.
   */
  readonly batch?: boolean
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<NatsKvLimits>
  /** Receives the log entries. */
  readonly logger: Logger
}

/** Controls when this site compares its bucket with those of other sites. */
export interface ReconcileOptions {
  /** Whether to compare buckets with each site after the agent starts. */
  readonly onStart: boolean
  /** Whether to compare buckets with a site when it reconnects. */
  readonly onReconnect: boolean
  /** The interval between periodic comparisons. 0 disables them. */
  readonly everyMs: number
}

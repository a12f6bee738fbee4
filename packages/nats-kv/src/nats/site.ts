/** A site's NATS connection and the context shared by all components of its agent. */
import type { JetStreamClient, JetStreamManager, StreamConfig } from '@nats-io/jetstream'
import type { NatsConnection } from '@nats-io/transport-node'
import type { Logger } from 'pino'
import type { NatsKvLimits } from '../limits.ts'
import type { Health } from './health.ts'
import type { Lease } from './lease.ts'
import type { Publisher } from './publisher.ts'
import type { Retry } from './retry.ts'

/** How a stream is stored. */
export type Durability = Pick<StreamConfig, 'num_replicas' | 'storage'>

export interface Site {
  readonly connection: NatsConnection
  readonly stream: JetStreamClient
  readonly manager: JetStreamManager
  readonly publisher: Publisher
  /** The JetStream domain, by which other sites reach this one. */
  readonly domain: string | undefined
  readonly bucket: string
  /** How the bucket was stored when the agent started. */
  readonly durability: Durability
  readonly node: string
  readonly limits: NatsKvLimits
  readonly logger: Logger
  readonly retry: Retry
  readonly health: Health
  readonly lease: Lease
  /** Aborted when the agent stops. */
  readonly closing: AbortSignal
}

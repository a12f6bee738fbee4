/** The state of replication at a site, according to its server and agent. */
import { jetstreamManager } from '@nats-io/jetstream'
import type { NatsConnection } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import { readOwner } from '../nats/clock-store.ts'
import { isUnanswered, orMissing } from '../nats/nats-errors.ts'
import { requestStatus } from '../peers/exchange.ts'
import type { AgentStatus } from '../status.ts'

/** The replication backlog of a site, which is available even if its agent is not running. */
export interface SiteStatus {
  /** The node name of the running agent, or of the agent that ran most recently. */
  readonly node: string
  /** The number of operations that the agent has not read yet. */
  readonly pending: number
  /** The number of operations that the agent has read but not acknowledged yet. */
  readonly ackPending: number
  /** Absent if no agent responds. */
  readonly agent?: AgentStatus
}

/** Throws `NATS_KV_AGENT_MISSING` if no agent has ever run, or `NATS_KV_STREAM_GONE` if its consumer was deleted. */
export async function siteStatus(connection: NatsConnection, bucket: string): Promise<SiteStatus> {
  const manager = await jetstreamManager(connection)
  const owner = await readOwner(manager, bucket)
  if (owner === undefined) {
    throw new NatsKvError('NATS_KV_AGENT_MISSING', `no agent has run for the bucket ${bucket} at this site`)
  }
  const { stream, durable } = owner
  const consumer = await orMissing(manager.consumers.info(stream, durable))
  if (consumer === undefined) {
    throw new NatsKvError('NATS_KV_STREAM_GONE', `the operation stream ${stream} has no consumer ${durable}`)
  }
  const { num_pending: pending, num_ack_pending: ackPending } = consumer
  const agent = await requestStatus({ connection }, owner.instance).catch((error: unknown) => {
    // Only an unanswered request means that no agent is running. Rethrow other errors, such as a missing permission.
    if (!isUnanswered(error)) throw error
    return undefined
  })
  return { node: owner.node_id, pending, ackPending, ...(agent !== undefined && { agent }) }
}

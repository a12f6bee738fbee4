import type { NatsConnection, NodeConnectionOptions } from '@nats-io/transport-node'
import { isForbidden } from '../nats/nats-errors.ts'
import { connected, refused } from '../nats/open-site.ts'
import { whilePermitted } from '../nats/permissions.ts'

/** Runs `work` on a temporary connection. Throws `NATS_KV_UNREACHABLE` or `NATS_KV_FORBIDDEN`. */
export async function withConnection<Result>(
  options: NodeConnectionOptions,
  work: (connection: NatsConnection) => Promise<Result>,
): Promise<Result> {
  const connection = await connected(options)
  try {
    return await whilePermitted(connection, work(connection))
  } catch (error) {
    throw isForbidden(error) ? refused(error) : error
  } finally {
    await connection.close()
  }
}

import { connect, type NatsConnection, type NodeConnectionOptions } from '@nats-io/transport-node'
import { isForbidden } from '../nats/nats-errors.ts'
import { refused, unreachable } from '../nats/open-site.ts'
import { whilePermitted } from '../nats/permissions.ts'

/** Runs `work` on a temporary connection. Throws `NATS_KV_UNREACHABLE` or `NATS_KV_FORBIDDEN`. */
export async function withConnection<Result>(
  options: NodeConnectionOptions,
  work: (connection: NatsConnection) => Promise<Result>,
): Promise<Result> {
  const connection = await connect(options).catch((error) => {
    throw unreachable(error)
  })
  try {
    return await whilePermitted(connection, work(connection))
  } catch (error) {
    throw isForbidden(error) ? refused(error) : error
  } finally {
    await connection.close()
  }
}

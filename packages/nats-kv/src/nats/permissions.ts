/**
 * Detects missing NATS permissions. The server reports them as connection errors and never responds to the request that
 * caused them.
 */
import { type NatsConnection, PermissionViolationError } from '@nats-io/transport-node'

/** This permission is optional: it is only used to clean up consumers, which the server also does itself. */
const OPTIONAL = '.CONSUMER.DELETE.'

/** Calls `onForbidden` for each permission violation until the connection closes. */
export async function watchPermissions(
  connection: NatsConnection,
  onForbidden: (error: PermissionViolationError) => void,
): Promise<void> {
  for await (const status of connection.status()) {
    if (status.type !== 'error' || !(status.error instanceof PermissionViolationError)) continue
    if (!status.error.subject.includes(OPTIONAL)) onForbidden(status.error)
  }
}

/** Awaits `work`, but rejects immediately if the server reports a permission violation in the meantime. */
export async function whilePermitted<Result>(connection: NatsConnection, work: Promise<Result>): Promise<Result> {
  const forbidden = new Promise<never>((_, reject) => {
    void watchPermissions(connection, reject)
  })
  return await Promise.race([work, forbidden])
}

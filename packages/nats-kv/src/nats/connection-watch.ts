/** Logs NATS connection problems, and marks the agent as unhealthy until they are resolved. */
import { AuthorizationError, UserAuthenticationExpiredError } from '@nats-io/transport-node'
import { watchPermissions } from './permissions.ts'
import type { Site } from './site.ts'

const QUIET_MS = 10_000
const TOKENS_MAX = 3

type Watched = Pick<Site, 'connection' | 'health' | 'logger'>

/** @param onSubscriptionEnded called when the server has ended a subscription: the client does not renew it. */
export function watchConnection(site: Watched, onSubscriptionEnded: (error: Error) => void): void {
  const { connection, health, logger } = site
  const forbidden = new Map<string, ReturnType<typeof setTimeout>>()
  void watchPermissions(connection, (error) => {
    // Group by subject prefix, because the remaining tokens differ for each message.
    const what = `${error.operation} ${error.subject.split('.').slice(0, TOKENS_MAX).join('.')}`
    if (!forbidden.has(what)) logger.error({ err: error }, 'the NATS user lacks a permission that the agent needs')
    health.failed(what, error)
    clearTimeout(forbidden.get(what))
    const forget = (): void => {
      forbidden.delete(what)
      health.succeeded(what)
    }
    // The agent keeps retrying, so a period without errors means that the permission has been granted.
    forbidden.set(what, setTimeout(forget, QUIET_MS).unref())
    if (error.operation === 'subscription') onSubscriptionEnded(error)
  })
  void follow(site)
}

async function follow({ connection, health, logger }: Watched): Promise<void> {
  let isBroken = false
  let logged = ''
  for await (const status of connection.status()) {
    // Handle only the first disconnect event: the client emits another for each failed reconnect attempt.
    if (status.type === 'disconnect' && !isBroken) {
      isBroken = true
      logged = ''
      logger.warn('lost the connection to NATS')
      health.failed(connection, new Error('no connection to NATS'))
    } else if (status.type === 'reconnect') {
      isBroken = false
      logger.info('reconnected to NATS')
      health.succeeded(connection)
    } else if (status.type === 'error' && isRefusal(status.error)) {
      health.failed(connection, new Error(`NATS rejects the credentials: ${status.error.message}`))
      // Log the error once, not on every reconnect attempt.
      if (logged !== status.error.message) logger.error({ err: status.error }, 'NATS rejected the credentials')
      logged = status.error.message
    }
  }
}

function isRefusal(error: Error): boolean {
  return error instanceof AuthorizationError || error instanceof UserAuthenticationExpiredError
}

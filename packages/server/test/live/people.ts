/** A server whose clients are people: their credential says who they are. `backend` acts for the whole tenant. */

import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type Client, type ClientOptions, createClient } from '@joinery/client'
import { memoryStore } from '@joinery/storage/memory'
import { pino } from 'pino'
import { onTestFinished } from 'vitest'
import { discard } from '../../../client/test/support/discard.ts'
import type { Authenticate } from '../../src/access/authenticate.ts'
import { createSyncServer, type Identity, type SyncServer, type SyncServerOptions } from '../../src/index.ts'
import { openSocket } from './harness.ts'

interface Answered {
  readonly status: number
  readonly headers: Headers
  // biome-ignore lint/suspicious/noExplicitAny: tests look into answers of every shape.
  readonly json: any
}

export interface PeopleServer {
  readonly sync: SyncServer
  readonly url: string
  readonly wsUrl: string
  readonly logged: readonly string[]
  /** A request on behalf of somebody; answers status and body. */
  call(who: string, method: string, path: string, body?: object, headers?: Record<string, string>): Promise<Answered>
  client(who: string, options?: Partial<ClientOptions>): Client
}

/**
 * `TENANT:USER`, or just the user for the tenant `acme`; `backend` is nobody in particular. Groups follow after `+`.
 */
export function identityOf(credential: string): Identity {
  const [name = '', ...groups] = credential.split('+')
  const [user = '', tenant = 'acme'] = name.split(':').reverse()
  return user === 'backend' ? { tenant } : { tenant, user, groups }
}

export const authenticate: Authenticate = (_, { key }) => key !== undefined && identityOf(key)

export async function startPeople(options: SyncServerOptions = {}): Promise<PeopleServer> {
  const logged: string[] = []
  const logger = pino({ level: 'trace' }, { write: (line: string) => void logged.push(line) })
  const sync = await createSyncServer({
    store: memoryStore(),
    logger,
    authenticate,
    ...options,
  })
  const server = createServer(sync.handler).on('upgrade', sync.upgrade)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(async () => {
    await sync.close()
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
  })
  const { port } = server.address() as AddressInfo
  const url = `http://127.0.0.1:${port}`
  return { sync, url, wsUrl: `ws://127.0.0.1:${port}/v1/sync`, logged, ...peopleAt(() => url) }
}

export function peopleAt(urlOf: (tenant: string) => string): Pick<PeopleServer, 'call' | 'client'> {
  return {
    async call(who, method, path, body, more) {
      const { tenant, user = 'backend' } = identityOf(who)
      const headers = { 'X-Tenant-ID': tenant, 'X-Node-ID': user, 'X-API-Key': who, 'Content-Type': 'application/json' }
      const answer = await fetch(`${urlOf(tenant)}/v1/${path}`, {
        method,
        headers: { ...headers, ...more },
        ...(body && { body: JSON.stringify(body) }),
      })
      return { status: answer.status, headers: answer.headers, json: await answer.json() }
    },
    client(who, more = {}) {
      const { tenant, user = 'backend' } = identityOf(who)
      const client = createClient({ url: urlOf(tenant), tenant, nodeId: user, auth: who, openSocket, ...more })
      onTestFinished(() => discard(client))
      return client
    },
  }
}

/** Registers the API routes of the server console. The page itself is built from `apps/console`. */
import type { Store } from '@joinery/sync'
import type { PeerNetwork } from '../peers/network.ts'
import { addAccessRoutes } from './access-routes.ts'
import { addConnectionRoutes } from './connection-routes.ts'
import { ConnectionList } from './connections.ts'
import { addDocumentRoutes } from './document-routes.ts'
import { CONSOLE_PATH, type ConsoleEndpoints } from './endpoint.ts'
import { addLimitRoutes } from './limit-routes.ts'
import type { LoadRecorder } from './load-recorder.ts'
import { addLoadRoutes } from './load-routes.ts'
import { ServerGroup } from './server-group.ts'
import { addWebhookRoutes } from './webhook-routes.ts'

/** The console's dependencies. A server without them has no console. */
export interface ServerConsole {
  /** The folder of the built pages. */
  readonly folder: string
  /** The store of the service. */
  readonly store: Store
  readonly load: LoadRecorder
  /** Connections to other servers on the store, which the console shows as well. */
  readonly network?: PeerNetwork | undefined
}

export function addConsole(to: ConsoleEndpoints): void {
  // The page uses relative URLs, so its own URL needs a trailing slash.
  to.app.get(CONSOLE_PATH, (c) => c.redirect('console/', 308))
  const connections = new ConnectionList(to.sessions, to.options.keys)
  const group = new ServerGroup({ ...to.console, connections })
  addLoadRoutes(to, group)
  addDocumentRoutes(to, connections)
  addConnectionRoutes(to, group)
  addAccessRoutes(to, connections)
  const { quotas, webhooks } = to.options.service
  if (quotas !== undefined) addLimitRoutes(to, quotas, group)
  if (webhooks !== undefined) addWebhookRoutes(to, webhooks)
}

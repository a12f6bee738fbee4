import type { DocumentService } from '../document-service.ts'
import type { HttpHooks } from '../http/endpoint.ts'
import { addAccessRoutes } from './access-routes.ts'
import { addConnectionRoutes } from './connection-routes.ts'
import { ConnectionList } from './connections.ts'
import { addDocumentRoutes } from './document-routes.ts'
import type { ServerConsole } from './endpoint.ts'
import { CONSOLE_PATH, type ConsoleEndpoints } from './endpoint.ts'
import { addLimitRoutes } from './limit-routes.ts'
import { addLoadRoutes } from './load-routes.ts'
import { ServerGroup } from './server-group.ts'
import { addWebhookRoutes } from './webhook-routes.ts'

export function consoleHooks(console: ServerConsole, service: DocumentService, version: string): HttpHooks {
  return {
    gated: [`${CONSOLE_PATH}/api/*`],
    start({ sessions, options }) {
      // The group answers the consoles of other servers, even if this one never receives a request.
      const connections = new ConnectionList(sessions, options.keys)
      const group = new ServerGroup({ ...console, connections })
      return (to) => addConsole({ ...to, options: { ...to.options, service }, console, version }, connections, group)
    },
  }
}

function addConsole(to: ConsoleEndpoints, connections: ConnectionList, group: ServerGroup): void {
  // The page uses relative URLs, so its own URL needs a trailing slash.
  to.app.get(CONSOLE_PATH, (c) => c.redirect('console/', 308))
  addLoadRoutes(to, group)
  addDocumentRoutes(to, connections)
  addConnectionRoutes(to, group)
  addAccessRoutes(to, connections)
  const { quotas, webhooks } = to.options.service
  if (quotas !== undefined) addLimitRoutes(to, quotas, group)
  if (webhooks !== undefined) addWebhookRoutes(to, webhooks)
}

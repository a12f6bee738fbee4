import { addAccessRoutes } from './access-routes.ts'
import { addConnectionRoutes } from './connection-routes.ts'
import type { RunningConsole } from './console.ts'
import { addDocumentRoutes } from './document-routes.ts'
import type { ConsoleEndpoints } from './endpoint.ts'
import { addLimitRoutes } from './limit-routes.ts'
import { addLoadRoutes } from './load-routes.ts'
import { CONSOLE_PATH } from './path.ts'
import { addWebhookRoutes } from './webhook-routes.ts'

export function addConsoleRoutes(to: ConsoleEndpoints, { connections, group }: RunningConsole): void {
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

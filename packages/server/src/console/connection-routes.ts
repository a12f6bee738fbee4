/** Console routes that list and close connections. */
import * as z from 'zod'
import { tenantFor, type Viewer } from '../access/viewer.ts'
import { addConsoleEndpoint, type ConsoleEndpoints } from './endpoint.ts'
import type { ServerGroup } from './server-group.ts'

const text = z.string().optional()

/** Operators see the connections of all tenants, unless they specify a tenant. */
function scopeOf(viewer: Viewer, asked: string | undefined): string | undefined {
  return viewer.tenant === undefined && asked === undefined ? undefined : tenantFor(viewer, asked)
}

export function addConnectionRoutes(to: ConsoleEndpoints, servers: ServerGroup): void {
  addConsoleEndpoint(to, 'GET connections', {
    query: z.strictObject({ tenant: text, q: text, document: text, server: text }),
    handle: ({ viewer, query: { tenant, q, document, server = '' } }) =>
      servers.connections({ tenant: scopeOf(viewer, tenant), text: q, document }, server),
  })
  addConsoleEndpoint(to, 'DELETE connections', {
    query: z.strictObject({ id: z.string() }),
    handle: async ({ viewer, query }) => ({ isClosed: await servers.close(query.id, viewer.tenant) }),
  })
}

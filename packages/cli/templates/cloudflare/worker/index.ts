import { routeSync, syncObject } from 'joinery/cloudflare'
import { tenant } from '../src/tenant.ts'
import type { Env } from './env.ts'
import { issueToken, tokenOptions } from './tokens.ts'

/** The sync server of one tenant. */
export class Tenant extends syncObject((env: Env) => ({
  adminKey: env.JOINERY_ADMIN_KEY,
  tokens: tokenOptions(env),
  files: env.FILES,
  // An object holds 1 GB on the Free plan. On the Paid plan, remove this line to use 10 GB.
  databaseBytesMax: 900_000_000,
})) {}

export default {
  fetch(request, env) {
    const { pathname } = new URL(request.url)
    if (pathname === '/api/token' && request.method === 'POST') return issueToken(request, env)
    // Route known tenants only, so that strangers cannot start other objects at your expense.
    const response = pathname.startsWith(`/sync/${tenant}/`) ? routeSync(request, env.TENANTS) : undefined
    return response ?? new Response('Not found', { status: 404 })
  },
} satisfies ExportedHandler<Env>

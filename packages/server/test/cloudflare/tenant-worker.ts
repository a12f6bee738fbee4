/** A Worker as in the guide. `OPTIONS` holds further options as JSON, by tenant. */

import { type ObjectNamespace, routeSync, type SyncObjectOptions, syncObject } from '../../src/cloudflare/index.ts'
import { markup } from '../../src/content/rich-text/markup.ts'

interface Env {
  readonly TENANTS: ObjectNamespace<unknown>
  readonly FILES: SyncObjectOptions['files']
  readonly ADMIN_KEY: string
  readonly OPTIONS: string
}

export class Tenant extends syncObject((env: Env, tenant) => ({
  adminKey: env.ADMIN_KEY,
  files: env.FILES,
  markup: tenant === 'plain' ? undefined : markup,
  logLevel: 'info',
  ...JSON.parse(env.OPTIONS)[tenant],
})) {}

export default {
  fetch: (request: Request, env: Env) => routeSync(request, env.TENANTS) ?? new Response('own', { status: 418 }),
}

import { routeSync, type SyncObjectOptions, syncObject } from '../../../server/src/cloudflare/index.ts'

interface Env {
  readonly TENANTS: Parameters<typeof routeSync>[1]
  readonly FILES: SyncObjectOptions['files']
  readonly JOINERY_ADMIN_KEY: string
}

const SyncObject: ReturnType<typeof syncObject<Env>> = syncObject((env: Env, tenant) => ({
  adminKey: env.JOINERY_ADMIN_KEY,
  files: tenant === 'no-bucket' ? undefined : env.FILES,
  privateWebhooks: true,
}))

export class Tenant extends SyncObject {}

export default {
  fetch: (request: Request, env: Env): Promise<Response> | Response =>
    routeSync(request, env.TENANTS) ?? new Response(null, { status: 404 }),
}

import {
  type ObjectState,
  routeSync,
  type SyncObjectOptions,
  syncObject,
} from '../../../server/src/cloudflare/index.ts'

interface Env {
  readonly TENANTS: Parameters<typeof routeSync>[1]
  readonly FILES: SyncObjectOptions['files']
  readonly JOINERY_ADMIN_KEY: string
}

const SyncObject: ReturnType<typeof syncObject<Env>> = syncObject((env: Env, tenant) => ({
  adminKey: env.JOINERY_ADMIN_KEY,
  files: tenant === 'no-bucket' ? undefined : env.FILES,
  privateWebhooks: true,
  ...(tenant === 'small' && { documentBytesMax: 1_048_576 }),
  ...(tenant === 'full' && { databaseBytesMax: 500_000 }),
  ...(tenant === 'back' && { tokens: { issuer: 'app', audience: 'sync', secret: `tokens-${env.JOINERY_ADMIN_KEY}` } }),
}))

export class Tenant extends SyncObject {
  readonly #storage: ObjectState['storage'] & { getAlarm?(): Promise<number | null> }
  readonly #bucket: Env['FILES']

  constructor(state: ObjectState, env: Env) {
    super(state, env)
    this.#storage = state.storage
    this.#bucket = env.FILES
    state.storage.sql.exec('CREATE TABLE IF NOT EXISTS application (value TEXT)')
  }

  /** `/v1/contents` reports what the object and the whole bucket hold. */
  override async fetch(request: Request): Promise<Response> {
    if (!request.url.endsWith('/v1/contents')) return super.fetch(request)
    const rows = [...this.#storage.sql.exec("SELECT name FROM sqlite_schema WHERE name NOT GLOB '_*' ORDER BY name")]
    const files = (await this.#bucket!.list({ prefix: '' })).objects.map(({ key }) => key)
    return Response.json({ tables: rows.map(({ name }) => name), alarm: await this.#storage.getAlarm?.(), files })
  }
}

export default {
  fetch: (request: Request, env: Env): Promise<Response> | Response =>
    routeSync(request, env.TENANTS) ?? new Response(null, { status: 404 }),
}

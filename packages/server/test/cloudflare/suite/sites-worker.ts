/**
 * Hosts many sites, each of which is a deployment with its own options and objects. `PUT /SITE` configures one,
 * `DELETE /SITE` resets its objects, and `/SITE/sync/…` goes to `routeSync`.
 */
import { decodeAdminMessages, encodeAdminMessage } from '../../../src/cloudflare/admin/wire.ts'
import {
  type ObjectNamespace,
  type ObjectState,
  routeSync,
  type SyncObjectOptions,
  syncObject,
} from '../../../src/cloudflare/index.ts'
import { markup } from '../../../src/content/rich-text/markup.ts'
import type { PreviewedRequest } from '../../../src/policy/policy.ts'
import type { Reply } from './callbacks.ts'

interface Env {
  readonly TENANTS: ObjectNamespace<unknown>
  readonly FILES: SyncObjectOptions['files']
}

/** Callbacks are replaced by their URLs. */
type SiteOptions = Omit<SyncObjectOptions, 'policy' | 'authenticate'> & { policy?: string; authenticate?: string }
type State = ObjectState & { abort(): void; storage: { sync(): Promise<void> } }

const RESET = 'http://object/reset'
const sites = new Map<string, { readonly options: SiteOptions; readonly objects: Set<string> }>()

async function callBack(url: string, message: object): Promise<Reply> {
  const response = await fetch(url, { method: 'POST', body: encodeAdminMessage(message) as Uint8Array<ArrayBuffer> })
  const reply = decodeAdminMessages(await response.arrayBuffer())[0] as Reply
  if (reply.error !== undefined) throw new Error(reply.error)
  return reply
}

async function askPolicy(url: string, request: PreviewedRequest): Promise<never> {
  const reply = await callBack(url, { request })
  if (!reply.needsPreview || request.action !== 'write') return reply.result as never
  return (await callBack(url, { request, preview: await request.preview() })).result as never
}

function optionsOf({ policy, authenticate, ...options }: SiteOptions): SyncObjectOptions {
  return {
    ...options,
    ...(policy && { policy: (request) => askPolicy(policy, request) }),
    ...(authenticate && {
      authenticate: async ({ url, headers }, claim) =>
        (await callBack(authenticate, { url, headers: [...headers], claim })).result as never,
    }),
  }
}

/** Hides the site, since the server takes the object's name for the tenant. */
function named(state: State, name: string): ObjectState {
  return new Proxy(state, {
    get(_, key) {
      const value = key === 'id' ? { name } : Reflect.get(state, key)
      return typeof value === 'function' ? value.bind(state) : value
    },
  })
}

export class Tenant extends syncObject((options: SyncObjectOptions) => options) {
  readonly #state: State

  constructor(state: State, env: Env) {
    const [site, tenant] = JSON.parse(state.id.name!) as [string, string]
    super(named(state, tenant), { ...optionsOf(sites.get(site)?.options ?? {}), files: env.FILES, markup })
    this.#state = state
  }

  override async fetch(request: Request): Promise<Response> {
    if (request.url === RESET) {
      await this.#state.storage.deleteAlarm()
      await this.#state.storage.sync()
      this.#state.abort()
    }
    return super.fetch(request)
  }
}

async function configure(request: Request, site: string, { TENANTS }: Env): Promise<Response> {
  const names = [...(sites.get(site)?.objects ?? [])]
  if (request.method === 'DELETE') sites.delete(site)
  else sites.set(site, { options: (await request.json()) as SiteOptions, objects: new Set() })
  // A reset makes its own request fail.
  await Promise.allSettled(names.map((name) => TENANTS.get(TENANTS.idFromName(name)).fetch(new Request(RESET))))
  return new Response(null, { status: 204 })
}

export default {
  fetch(request: Request, env: Env): Response | Promise<Response> | undefined {
    const [, origin, site = '', inUrl, path] =
      /^(.+?\/\/[^/]+)\/([^/]+)(?:\/sync\/([^/]+)(.*))?$/.exec(request.url) ?? []
    if (inUrl === undefined) return configure(request, site, env)
    const objects = sites.get(site)?.objects
    if (objects === undefined) return new Response(null, { status: 503 })
    // The tests have one URL for all tenants.
    const tenant = encodeURIComponent(request.headers.get('X-Tenant-ID') ?? '') || inUrl
    return routeSync(new Request(`${origin}/sync/${tenant}${path}`, request), {
      idFromName: (name) => JSON.stringify([site, name]),
      get(name) {
        objects.add(name)
        return env.TENANTS.get(env.TENANTS.idFromName(name))
      },
    })
  },
}

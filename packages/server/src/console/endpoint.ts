/** Defines console endpoints, which accept query parameters and a JSON body, and return JSON. */
import { checkQuery, checkValue, type HttpEnv, parseJson, requestKeyOf } from '@joinery/http'
import type { Store } from '@joinery/sync'
import { companionTenant } from '@joinery/sync/internal'
import type { Context } from 'hono'
import type { z } from 'zod'
import { type Viewer, viewerOf } from '../access/viewer.ts'
import type { DocumentService } from '../document-service.ts'
import { apiKeyOf } from '../http/caller.ts'
import type { ResolvedOptions } from '../http/context.ts'
import { type Endpoints, readBody } from '../http/endpoint.ts'
import type { PeerNetwork } from '../peers/network.ts'
import type { LoadRecorder } from './load-recorder.ts'
import { CONSOLE_PATH } from './path.ts'

/** The console's dependencies. A server without them has no console. */
export interface ServerConsole {
  /** The directory that contains the console's built static files. */
  readonly folder: string
  /** The store that the document service uses. */
  readonly store: Store
  /** Supplies the data of the load charts. */
  readonly load: LoadRecorder
  /** Requires an API key even before one exists. For servers that do not control their listening address. */
  readonly requiresKey?: boolean
  /** Connections to the other servers that share the store, so that the console can show their data too. */
  readonly network?: PeerNetwork | undefined
}

export interface ConsoleEndpoints extends Endpoints {
  readonly options: ResolvedOptions & { readonly service: DocumentService }
  readonly console: ServerConsole
  readonly version: string
}

export interface ConsoleInput<Query, Body> {
  readonly viewer: Viewer
  readonly query: Query
  readonly body: Body
}

export interface ConsoleEndpoint<Query, Body> {
  readonly query: z.ZodType<Query>
  readonly body?: z.ZodType<Body>
  /** The members of the response that are secrets. */
  readonly secrets?: readonly string[]
  readonly handle: (input: ConsoleInput<Query, Body>) => object | Promise<object>
}

/** The receipts of operators are stored under a name that no tenant has. */
const OPERATORS = companionTenant('')

export function addConsoleEndpoint<Query, Body = undefined>(
  to: ConsoleEndpoints,
  route: `${'GET' | 'POST' | 'DELETE'} ${string}`,
  { query, body, secrets, handle }: ConsoleEndpoint<Query, Body>,
): void {
  const [method, name] = route.split(' ') as [string, string]
  to.app.on([method], [`${CONSOLE_PATH}/api/${name}`], async (c) => {
    const viewer = admitted(c, to)
    const visit = to.load.enter(viewer.tenant ?? '')
    try {
      const { limits } = to.options
      const bytes = body === undefined ? new Uint8Array() : await readBody(c, to, viewer.tenant ?? '')
      const sent = body && checkValue(parseJson(bytes, limits.bodyDepthMax), body)
      const run = async () => {
        // The key may have been revoked while the request was waiting.
        admitted(c, to)
        return { status: 200, body: await handle({ viewer, query: checkQuery(c, query), body: sent as Body }) }
      }
      const requestKey = method === 'GET' ? undefined : requestKeyOf(c, bytes, limits)
      const sender = { tenant: viewer.tenant ?? OPERATORS, credential: apiKeyOf(c, viewer), secrets }
      return c.json((await (requestKey ? to.writes.run({ ...requestKey, ...sender }, run) : run())).body)
    } finally {
      visit.leave()
    }
  })
}

/** Authenticates a request and returns the viewer. Throws `UNAUTHENTICATED`. */
export function admitted(c: Context<HttpEnv>, { options, console }: ConsoleEndpoints): Viewer {
  const viewer = viewerOf(
    c.req.header('x-api-key'),
    console.requiresKey ? { ...options, loopbackOnly: false } : options,
  )
  c.get('state').about = { tenant: viewer.tenant, keyId: viewer.key }
  return viewer
}

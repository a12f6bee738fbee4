/** Defines console endpoints, which accept query parameters and a JSON body, and return JSON. */
import {
  type BodyReader,
  checkMediaType,
  checkQuery,
  checkValue,
  type HttpEnv,
  type Load,
  parseJson,
} from '@joinery/http'
import type { Context, Hono } from 'hono'
import type { z } from 'zod'
import type { ResolvedOptions } from '../http/context.ts'
import type { Grants } from '../http/grants.ts'
import type { Sessions } from '../http/sessions.ts'
import type { ServerConsole } from './console.ts'
import { type Viewer, viewerOf } from './viewer.ts'

export const CONSOLE_PATH = '/console'

export interface ConsoleEndpoints {
  readonly app: Hono<HttpEnv>
  readonly options: ResolvedOptions
  readonly console: ServerConsole
  readonly load: Load
  readonly bodies: BodyReader
  readonly grants: Grants
  readonly sessions: Sessions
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
  readonly handle: (input: ConsoleInput<Query, Body>) => object | Promise<object>
}

export function addConsoleEndpoint<Query, Body = undefined>(
  to: ConsoleEndpoints,
  route: `${'GET' | 'POST' | 'DELETE'} ${string}`,
  { query, body, handle }: ConsoleEndpoint<Query, Body>,
): void {
  const [method, name] = route.split(' ') as [string, string]
  to.app.on([method], [`${CONSOLE_PATH}/api/${name}`], async (c) => {
    const viewer = admitted(c, to)
    const visit = to.load.enter(viewer.tenant ?? '')
    try {
      const sent = body === undefined ? undefined : checkValue(await bodyOf(c, to, viewer), body)
      // The key may have been revoked while the body arrived.
      if (body !== undefined) admitted(c, to)
      return c.json(await handle({ viewer, query: checkQuery(c, query), body: sent as Body }))
    } finally {
      visit.leave()
    }
  })
}

/** Authenticates a request and returns the viewer. Throws `UNAUTHENTICATED`. */
export function admitted(c: Context<HttpEnv>, { options }: ConsoleEndpoints): Viewer {
  const viewer = viewerOf(c.req.header('x-api-key'), options)
  c.get('state').about = { tenant: viewer.tenant, keyId: viewer.key }
  return viewer
}

async function bodyOf(
  c: Context<HttpEnv>,
  { bodies, options }: ConsoleEndpoints,
  { tenant = '' }: Viewer,
): Promise<unknown> {
  checkMediaType(c.req.header('content-type'), c.req.header('content-encoding'))
  const source = c.env?.incoming ?? c.req.raw.body
  const bytes = await bodies.read(source, { tenant, contentLength: c.req.header('content-length') })
  return parseJson(bytes, options.limits.bodyDepthMax)
}

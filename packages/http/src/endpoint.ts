/** Defines an endpoint. One definition drives request validation, `/openapi.json` and the handler call. */
import type { OpenAPIHono } from '@hono/zod-openapi'
import type { Context } from 'hono'
import * as z from 'zod'
import { type BodyReader, checkMediaType, parseJson } from './body.ts'
import { checkQuery, checkValue, rawSegment } from './checks.ts'
import type { HttpEnv, KeyCheck, Load, Visit } from './context.ts'
import { describeEndpoint, type EndpointDescription, pathParameters } from './describe.ts'
import { type ErrorEntry, HttpError, type HttpErrorCode } from './errors.ts'
import { idempotencyRefusals, requestKeyOf } from './idempotency/idempotent-writes.ts'
import type { RunOnce } from './idempotency/node-writes.ts'
import { type Access, accessOf } from './key-access.ts'
import type { HttpLimits } from './limits.ts'
import { segmentText, type TextRule } from './text.ts'

/** A validated request. */
export interface EndpointInput<Query, Body> {
  /** The parameters of the path, by name. */
  readonly params: Readonly<Record<string, string>>
  readonly query: Query
  readonly body: Body
  /** Returns the value of a request header. */
  readonly header: (name: string) => string | undefined
  /** Aborted when the client disconnects. */
  readonly gone: AbortSignal
  readonly visit: Visit
  /** Present if the request has a consistency token. */
  readonly tokenContext?: object | undefined
}

export interface EndpointAnswer {
  readonly status: 200 | 201 | 202
  /** Responds with status 304 and no body instead. */
  readonly isNotModified?: boolean
  /** Sent as JSON, except for streams. */
  readonly body: object | ReadableStream<Uint8Array>
  readonly headers?: Readonly<Record<string, string>>
}

export interface Endpoint<Query, Body, Code extends string> extends EndpointDescription<Query, Body> {
  /** Error codes in addition to those common to all endpoints. */
  readonly refusals: readonly Code[]
  /** What the caller's key must allow. Default: `read` for GET, and otherwise `write`. */
  readonly access?: Access
  /** Replaces the parsing of the body, and its validation against `body`. */
  readonly parse?: (bytes: Uint8Array) => Body
  readonly handle: (input: EndpointInput<Query, Body>) => Promise<EndpointAnswer>
}

/** Adds optional headers, and the behaviour and errors that belong to them, to every endpoint. */
export interface EndpointWrapper {
  readonly headers: z.ZodObject
  readonly responseHeaders: z.ZodObject
  readonly table: Readonly<Record<string, ErrorEntry>>
  /** Called for each authenticated and validated request. `next` runs the endpoint. */
  handle(
    path: string,
    input: EndpointInput<unknown, unknown>,
    next: (tokenContext?: object) => Promise<EndpointAnswer>,
  ): Promise<EndpointAnswer>
}

export interface Endpoints<Code extends string> {
  readonly wrapper?: EndpointWrapper
  readonly app: OpenAPIHono<HttpEnv>
  readonly load: Load
  readonly limits: HttpLimits
  readonly keys: KeyCheck
  readonly bodies: BodyReader
  /** Runs the writes that have an idempotency key. Required for an API with writes. */
  readonly runOnce?: RunOnce | undefined
  /** All errors that the server can return, by code. */
  readonly table: Readonly<Record<Code | HttpErrorCode, ErrorEntry>>
  /** Rules for path parameters, by name. */
  readonly parameters: Readonly<Record<string, Omit<TextRule, 'code'> & { readonly about: string }>>
}

/** Error codes that every endpoint can return. */
const common: readonly HttpErrorCode[] = [
  'ID_INVALID',
  'BODY_INVALID',
  'UNAUTHENTICATED',
  'OVERLOADED',
  'RATE_LIMITED',
  'SHUTTING_DOWN',
  'INTERNAL',
]
const bodyRefusals: readonly HttpErrorCode[] = ['MEDIA_TYPE', 'BODY_TOO_LARGE']

const keyHeader = z.object({
  'Idempotency-Key': z.string().optional().meta({
    description: 'A unique text, such as a UUID. Repeating the request with it on this node has no further effect.',
  }),
})

/** The tenant id for all requests: servers that use `addEndpoint` are single-tenant. */
const EVERYBODY = ''

export function addEndpoint<Query, Body = undefined, Code extends string = never>(
  to: Endpoints<Code>,
  endpoint: Endpoint<Query, Body, NoInfer<Code | HttpErrorCode>>,
): void {
  const { app, load, keys, table, parameters, wrapper } = to
  const about = Object.fromEntries(Object.entries(parameters).map(([name, rule]) => [name, rule.about]))
  const params = pathParameters(endpoint.path, about)
  const refusals = [...endpoint.refusals, ...common, ...(endpoint.body === undefined ? [] : bodyRefusals)]
  const { access = endpoint.method === 'get' ? 'read' : 'write' } = endpoint
  const runOnce = access === 'write' ? to.runOnce : undefined
  if (access === 'write') {
    if (runOnce === undefined)
      throw new TypeError(`${endpoint.operationId} writes, so its API needs a store for receipts`)
    refusals.push('FORBIDDEN', ...idempotencyRefusals)
  }
  app.openAPIRegistry.registerPath(
    describeEndpoint<Query, Body, string>(endpoint, {
      ...wrapper,
      ...(runOnce && { headers: keyHeader.extend(wrapper?.headers.shape ?? {}) }),
      ...(params && { params }),
      refusals: [...refusals, ...Object.keys(wrapper?.table ?? {})],
      table: { ...table, ...wrapper?.table },
    }),
  )
  app.on([endpoint.method.toUpperCase()], [endpoint.path.replaceAll(/\{(\w+)\}/g, ':$1')], async (c) => {
    const apiKey = c.req.header('x-api-key')
    const granted = accessOf(keys, apiKey)
    if (granted === undefined) throw new HttpError('UNAUTHENTICATED', 'X-API-Key is missing or invalid')
    if (granted === 'read' && access === 'write') throw new HttpError('FORBIDDEN', 'the API key is read-only')
    const visit = load.enter(EVERYBODY)
    try {
      const { input, bytes } = await inputOf(c, to, endpoint, visit)
      const next = (tokenContext?: object) => endpoint.handle(tokenContext ? { tokenContext, ...input } : input)
      const run = () => (wrapper === undefined ? next() : wrapper.handle(endpoint.path, input, next))
      const requestKey = runOnce && requestKeyOf(c, bytes, to.limits)
      if (runOnce && requestKey) {
        const credential = keys.required() ? apiKey : undefined
        const { status, body, headers } = await runOnce({ ...requestKey, credential }, run)
        return c.json(body, status as EndpointAnswer['status'], headers)
      }
      const answer = await run()
      if (answer.isNotModified) return c.body(null, 304, answer.headers)
      return answer.body instanceof ReadableStream
        ? c.body(answer.body, answer.status, answer.headers)
        : c.json(answer.body, answer.status, answer.headers)
    } finally {
      visit.leave()
    }
  })
}

const NO_BODY = { body: undefined, bytes: new Uint8Array() }

async function inputOf<Query, Body, Code extends string>(
  c: Context<HttpEnv>,
  to: Endpoints<Code>,
  endpoint: Omit<Endpoint<Query, Body, never>, 'refusals'>,
  visit: Visit,
): Promise<{ readonly input: EndpointInput<Query, Body>; readonly bytes: Uint8Array }> {
  const { path, query: querySchema, body: bodySchema } = endpoint
  const params = paramsOf(c, path, to.parameters)
  const query = checkQuery(c, querySchema)
  const { body, bytes } = bodySchema === undefined ? NO_BODY : await bodyOf(c, to, bodySchema, endpoint)
  const header = (name: string): string | undefined => c.req.header(name)
  return { input: { params, query, body: body as Body, header, gone: c.req.raw.signal, visit }, bytes }
}

function paramsOf(
  c: Context<HttpEnv>,
  path: string,
  rules: Endpoints<never>['parameters'],
): Readonly<Record<string, string>> {
  const params: Record<string, string> = {}
  for (const [at, segment] of path.split('/').slice(1).entries()) {
    const name = /^\{(\w+)\}$/.exec(segment)?.[1]
    const rule = name === undefined ? undefined : rules[name]
    if (name !== undefined && rule !== undefined) params[name] = segmentText(rawSegment(c, at), rule)
  }
  c.get('state').about = params
  return params
}

async function bodyOf<Body, Code extends string>(
  c: Context<HttpEnv>,
  { bodies, limits }: Endpoints<Code>,
  schema: z.ZodType<Body>,
  { withoutBody, parse }: Pick<Endpoint<unknown, Body, never>, 'withoutBody' | 'parse'>,
): Promise<{ readonly body: Body; readonly bytes: Uint8Array }> {
  const type = c.req.header('content-type')
  const mayBeNone = withoutBody !== undefined && type === undefined
  if (!mayBeNone) checkMediaType(type, c.req.header('content-encoding'))
  const source = c.env?.incoming ?? c.req.raw.body
  const bytes = await bodies.read(source, { tenant: EVERYBODY, contentLength: c.req.header('content-length') })
  if (mayBeNone && bytes.length === 0) return { body: checkValue(withoutBody, schema), bytes }
  // The optional body is present, so it must have a content type.
  if (mayBeNone) checkMediaType(type, c.req.header('content-encoding'))
  return { body: parse ? parse(bytes) : checkValue(parseJson(bytes, limits.bodyDepthMax), schema), bytes }
}

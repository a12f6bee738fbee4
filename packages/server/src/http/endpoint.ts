/** Defines `/v1` endpoints, and handles their authentication, validation and idempotency keys. */

import type { ErrorEntry, Refusal } from '@joinery/http'
import {
  type BodyReader,
  type BodySource,
  bodyChunks,
  type Conditions,
  checkMediaType,
  checkQuery,
  conditionsOf,
  discard,
  type EndpointDescription,
  type HttpEnv,
  type IdempotentWrites,
  type JsonResponse,
  type Load,
  type RoutedApp,
  requestKeyOf,
  type Visit,
} from '@joinery/http'
import type { Context } from 'hono'
import type * as z from 'zod'
import { keepUnderReview, requireAdmitted, whileAdmitted } from '../access/admission.ts'
import { callerHash } from '../documents/receipts.ts'
import type { RefusalCode } from '../refusals.ts'
import type { Caller, Idempotency } from '../types.ts'
import { type Accepted, acceptedBy, withEachId } from './accepted.ts'
import { apiKeyOf, callerOf, operatorOf } from './caller.ts'
import { checkBody } from './check-body.ts'
import type { ResolvedOptions } from './context.ts'
import type { CredentialWatch } from './credential-watch.ts'
import { documentOf, hashOf, whoOf } from './path-values.ts'
import type * as answers from './schemas/answers.ts'
import type { SessionHooks, Sessions } from './sessions.ts'
import type { Streams } from './streams.ts'

type HttpContext = Context<HttpEnv>

/** A validated request. */
export interface Input<Query, Body> {
  readonly caller: Caller
  /** The document id from the path, or an empty string. */
  readonly document: string
  /** The `{who}` path parameter, such as the grantee of a role, or an empty string. */
  readonly who: string
  /** The file's SHA-256 from the path, or an empty string. */
  readonly hash: string
  readonly query: Query
  readonly body: Body
  /** The raw body, for endpoints that accept binary data. */
  readonly content: AsyncIterable<Uint8Array>
  readonly header: (name: string) => string | undefined
  readonly idempotency: Idempotency | undefined
  /** The parsed `If-Match` and `If-None-Match` headers. */
  readonly conditions: Conditions | undefined
  readonly accepted: Accepted
  /** The `Last-Event-ID` header, sent when an event stream is resumed. */
  readonly lastEventId: string | undefined
  /** Aborted when the caller disconnects. */
  readonly gone: AbortSignal
  readonly visit: Visit
}

export interface Answer {
  readonly status: 200 | 201 | 206 | 304
  /** An object to send as JSON, a stream to send unchanged, or undefined for no body. */
  readonly body: object | ReadableStream<Uint8Array> | undefined
  readonly headers?: Readonly<Record<string, string>>
}

/** The parts of an endpoint that only `/openapi.json` needs. */
export interface EndpointDocs extends Pick<EndpointDescription<unknown, unknown>, 'summary' | 'description'> {
  /** Responses by status code. A schema of `schemas/answers.ts` is given by name, so that a Worker can omit it. */
  readonly answers: Readonly<
    Record<number, { readonly description: string; readonly schema: z.ZodType | keyof typeof answers }>
  >
}

/** The documentation of bare endpoints, by `operationId`. */
export type EndpointDocsById = Readonly<Record<string, EndpointDocs>>

/** An endpoint whose documentation is in another module, so that a Worker can omit it. */
export interface BareEndpoint<Query, Body, Code extends string = string>
  extends Omit<EndpointDescription<Query, Body>, keyof EndpointDocs> {
  /** Restricts the endpoint to operators, who select the tenant with `X-Tenant-ID`. */
  readonly isForOperators?: boolean
  /** Overrides the server's `bodyBytesMax` limit for this endpoint. */
  readonly bodyBytesMax?: number
  /**
   * Set if a repetition is harmless without `IdempotentWrites`: the handler commits the receipt together with its
   * write, so that even a crash leaves no doubt, or it stores content under its hash.
   */
  readonly handlesRetries?: true
  /** The members of the response that are secrets. */
  readonly secrets?: readonly string[]
  /** Reads a body that is not JSON, for an endpoint with `takesBytes` that needs it whole. The result is `body`. */
  readonly read?: (input: Pick<Input<Query, Body>, 'caller' | 'content' | 'header'>) => Promise<Body & Uint8Array>
  /** The endpoint's error codes, in addition to the common ones. */
  readonly refusals: readonly (RefusalCode | Code)[]
  readonly handle: (input: Input<Query, Body>) => Promise<Answer>
}

export interface Endpoint<Query, Body, Code extends string = string>
  extends BareEndpoint<Query, Body, Code>,
    EndpointDocs {}

/** An endpoint with the error table of its feature, for `/openapi.json`. */
export interface AddedEndpoint {
  readonly endpoint: Omit<BareEndpoint<unknown, unknown>, 'handle'> & Partial<EndpointDocs>
  readonly errors: Readonly<Record<string, ErrorEntry>>
}

/** Hooks through which a feature takes part in request handling. */
export interface HttpHooks extends SessionHooks {
  /** Runs after authentication, except for operators. Throws to refuse the request. */
  beforeRequest?(c: HttpContext, caller: Caller): void
  /** Runs once the body is read and validated. */
  afterBody?(caller: Caller, body: unknown): void
  /** Converts a feature-specific error into an HTTP error. Returns undefined for any other error. */
  asRefusal?(error: unknown): Refusal | undefined
}

export interface Endpoints<Code extends string = never> {
  /** The error table of the feature that adds the endpoints. */
  readonly errors: Readonly<Record<Code, ErrorEntry>>
  readonly hooks: readonly HttpHooks[]
  readonly sessions: Sessions
  readonly app: RoutedApp
  readonly added: AddedEndpoint[]
  readonly options: ResolvedOptions
  readonly bodies: BodyReader
  readonly writes: IdempotentWrites
  readonly load: Load
  readonly grants: CredentialWatch
  readonly streams: Streams
}

export function addEndpoint<Query, Body = undefined, Code extends string = never>(
  to: Endpoints<Code>,
  endpoint: BareEndpoint<Query, Body, NoInfer<Code>> | Endpoint<Query, Body, NoInfer<Code>>,
): void {
  const { app, hooks } = to
  to.added.push({ endpoint, errors: to.errors })
  app.on([endpoint.method.toUpperCase()], [endpoint.path.replaceAll(/\{(\w+)\}/g, ':$1')], async (c) => {
    const caller = await admit(c, to, endpoint.isForOperators)
    if (!endpoint.isForOperators) for (const each of hooks) each.beforeRequest?.(c, caller)
    const visit = to.load.enter(caller.tenant)
    try {
      const answer = answerOf(c, to, endpoint, { caller, visit })
      const { status, body, headers } = await (endpoint.takesBytes ? readingAll(c, answer) : answer)
      // A proxy that compresses a response weakens its ETag, which then never satisfies `If-Match`.
      if (headers?.ETag !== undefined) c.header('Cache-Control', 'no-store, no-transform')
      if (status === 304 || body === undefined) return c.body(null, status, headers)
      if (body instanceof ReadableStream) return c.body(body, status, headers)
      // Recheck access only for reads. A write is already stored, and may itself have revoked the caller's key.
      if (endpoint.method === 'get') requireAdmitted(caller)
      const shown = acceptedBy(c.req.header('accept')).idRuns ? body : withEachId(body)
      return shown instanceof ReadableStream
        ? c.body(shown, status, { ...headers, 'Content-Type': 'application/json' })
        : c.json(shown, status, headers)
    } finally {
      visit.leave()
    }
  })
}

async function answerOf<Query, Body>(
  c: HttpContext,
  to: Endpoints,
  endpoint: BareEndpoint<Query, Body>,
  admitted: { readonly caller: Caller; readonly visit: Visit },
): Promise<Answer> {
  const input = await inputOf(c, to, endpoint, admitted)
  const { caller, idempotency } = input
  const run = async (): Promise<Answer> => {
    requireAdmitted(caller)
    for (const each of to.hooks) each.afterBody?.(caller, endpoint.read ? undefined : input.body)
    return endpoint.handle(input)
  }
  if (idempotency === undefined || endpoint.handlesRetries) return run()
  const { tenant, subject } = caller
  const sender = { tenant, subject, caller: callerHash(caller), credential: apiKeyOf(c, caller) }
  const request = { ...idempotency, ...sender, secrets: endpoint.secrets }
  return to.writes.run(request, run as () => Promise<JsonResponse>) as Promise<Answer>
}

/** Authenticates a request, and registers a check that detects if its credential is revoked while it runs. */
async function admit(c: HttpContext, { options, grants }: Endpoints, isForOperators = false): Promise<Caller> {
  const caller = await grants.identify(() => (isForOperators ? operatorOf(c, options) : callerOf(c, options)))
  keepUnderReview(caller, () => {
    // Operator keys are checked separately, regardless of how the server authenticates other clients.
    if (isForOperators) operatorOf(c, options)
    return grants.lossOf(caller)
  })
  return caller
}

const sourceOf = (c: HttpContext): BodySource => c.env?.incoming ?? c.req.raw.body

/** Drains the request body before responding, because many clients miss errors sent during their upload. */
async function readingAll(c: HttpContext, answer: Promise<Answer>): Promise<Answer> {
  try {
    return await answer
  } finally {
    await discard(sourceOf(c))
  }
}

/** Reads the body and validates the request. */
async function inputOf<Query, Body>(
  c: HttpContext,
  to: Endpoints,
  endpoint: BareEndpoint<Query, Body>,
  { caller, visit }: { readonly caller: Caller; readonly visit: Visit },
): Promise<Input<Query, Body>> {
  const { options } = to
  const document = endpoint.path.includes('{docID}') ? documentOf(c, options) : ''
  const who = endpoint.path.includes('{who}') ? whoOf(c, endpoint.path) : ''
  const hash = endpoint.path.includes('{hash}') ? hashOf(c) : ''
  const query = checkQuery(c, endpoint.query)
  const { tenant } = caller
  const header = (name: string): string | undefined => c.req.header(name)
  const content = whileAdmitted(caller, bodyChunks(endpoint.takesBytes ? sourceOf(c) : null))
  const file = await endpoint.read?.({ caller, content, header })
  const bytes =
    endpoint.body === undefined ? (file ?? new Uint8Array()) : await readBody(c, to, tenant, endpoint.bodyBytesMax)
  const body = endpoint.body === undefined ? file : checkBody(bytes, endpoint.body, options.limits)
  const idempotency = endpoint.method === 'get' ? undefined : requestKeyOf(c, bytes, options.limits)
  const conditions = conditionsOf(header)
  const accepted = acceptedBy(c.req.header('accept'))
  const lastEventId = c.req.header('last-event-id')
  const gone = c.req.raw.signal
  const made = { caller, document, who, hash, query, body: body as Body, content, header, idempotency, conditions }
  return { ...made, accepted, lastEventId, gone, visit }
}

export async function readBody(
  c: HttpContext,
  { bodies }: Endpoints,
  tenant: string,
  bytesMax?: number,
): Promise<Uint8Array> {
  checkMediaType(c.req.header('content-type'), c.req.header('content-encoding'))
  return await bodies.read(sourceOf(c), { tenant, contentLength: c.req.header('content-length'), bytesMax })
}

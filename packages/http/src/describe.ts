/** The description of an endpoint in `/openapi.json`. */
import type { RouteConfig } from '@hono/zod-openapi'
import type { JsonValue } from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import * as z from 'zod'
import type { ErrorEntry } from './errors.ts'
import { problem } from './schemas.ts'

export interface EndpointDescription<Query, Body> {
  readonly method: 'get' | 'put' | 'post' | 'delete'
  readonly path: string
  /** The method name in generated clients. */
  readonly operationId: string
  readonly summary: string
  readonly description: string
  readonly query: z.ZodType<Query>
  readonly body?: z.ZodType<Body>
  /** The body to assume when a request has none. If omitted, a body is required. */
  readonly withoutBody?: JsonValue
  /** Responses by status code. The first entry is the normal response. */
  readonly answers: Readonly<Record<number, { readonly description: string; readonly schema: z.ZodType }>>
  /** Whether the request body is binary instead of JSON. */
  readonly takesBytes?: boolean
  /** The media type of responses, if not JSON. */
  readonly mediaType?: 'text/event-stream' | 'application/octet-stream' | `application/${string}+json`
}

export interface DescribedBeside<Code extends string> {
  readonly params?: z.ZodObject
  readonly headers?: z.ZodObject
  readonly responseHeaders?: z.ZodObject
  readonly refusals: readonly Code[]
  readonly table: Readonly<Record<Code, ErrorEntry>>
}

export function describeEndpoint<Query, Body, Code extends string>(
  endpoint: EndpointDescription<Query, Body>,
  { params, headers, responseHeaders, refusals, table }: DescribedBeside<Code>,
): RouteConfig {
  const { method, path, operationId, summary, description, query, body, mediaType = 'application/json' } = endpoint
  const content = endpoint.takesBytes
    ? { 'application/octet-stream': { schema: z.string().meta({ format: 'binary' }) } }
    : body && { 'application/json': { schema: body } }
  const required = endpoint.withoutBody === undefined && !endpoint.takesBytes
  return {
    method,
    path,
    operationId,
    summary,
    description,
    security: [{}, { apiKey: [] }],
    request: {
      ...(headers !== undefined && { headers }),
      query: query as unknown as z.ZodObject,
      ...(params !== undefined && { params }),
      ...(content !== undefined && { body: { required, content } }),
    },
    responses: {
      ...Object.fromEntries(
        Object.entries(endpoint.answers).map(([status, { description: means, schema }]) => [
          status,
          {
            description: means,
            ...(responseHeaders && { headers: responseHeaders }),
            content: { [mediaType]: { schema } },
          },
        ]),
      ),
      ...refusalsOf(refusals, table),
    },
  }
}

function refusalsOf<Code extends string>(
  codes: readonly Code[],
  table: Readonly<Record<Code, ErrorEntry>>,
): RouteConfig['responses'] {
  const byStatus = new Map<number, Code[]>()
  for (const code of new Set(codes)) pushTo(byStatus, table[code].status, code)
  return Object.fromEntries(
    [...byStatus].map(([status, names]) => [
      status,
      {
        description: names.map((name) => `\`${name}\``).join(', '),
        content: { 'application/problem+json': { schema: problem } },
      },
    ]),
  )
}

/** Returns a schema for the parameters in a path such as `/vms/{vm}`, with descriptions from `about`. */
export function pathParameters(path: string, about: Readonly<Record<string, string>>): z.ZodObject | undefined {
  const names = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name as string)
  if (names.length === 0) return undefined
  return z.object(Object.fromEntries(names.map((name) => [name, z.string().meta({ description: about[name] ?? '' })])))
}

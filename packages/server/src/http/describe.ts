/** Describes endpoints for `/openapi.json`. A Worker does not serve that, and so omits this module and its schemas. */
import {
  describeEndpoint,
  type EndpointDescription,
  type ErrorEntry,
  idempotencyRefusals,
  pathParameters,
} from '@joinery/http'
import * as z from 'zod'
import type { ServerErrorCode } from '../errors.ts'
import { type RefusalCode, refusalTable } from '../refusals.ts'
import type { HttpOptions } from './context.ts'
import type { AddedEndpoint, EndpointDocs, EndpointDocsById } from './endpoint.ts'
import { pathMeanings } from './path-values.ts'
import * as schemas from './schemas/answers.ts'

const common: readonly ServerErrorCode[] = [
  'HEADER_MISSING',
  'ID_INVALID',
  'BODY_INVALID',
  'UNAUTHENTICATED',
  'FORBIDDEN',
  'ORIGIN_FORBIDDEN',
  'PERMISSION_DENIED',
  'RATE_LIMITED',
  'OVERLOADED',
  'POLICY_UNAVAILABLE',
  'SHUTTING_DOWN',
  'INTERNAL',
]
const bodyRefusals: readonly RefusalCode[] = ['MEDIA_TYPE', 'BODY_TOO_LARGE', 'QUOTA_EXCEEDED']

export function describe(
  { endpoint, errors }: AddedEndpoint,
  options: HttpOptions,
  docs: EndpointDocsById,
): ReturnType<typeof describeEndpoint> {
  const { path, body, refusals, operationId } = endpoint
  const { summary, description, answers } = { ...docs[operationId], ...endpoint }
  if (summary === undefined || description === undefined || answers === undefined) {
    throw new TypeError(`the endpoint ${operationId} is not documented`)
  }
  const params = pathParameters(path, pathMeanings(options))
  return describeEndpoint(
    { ...endpoint, summary, description, answers: answersOf({ answers }) },
    {
      headers: headersOf(endpoint, options),
      ...(params !== undefined && { params }),
      refusals: [
        ...refusals,
        ...common,
        ...(endpoint.method === 'get' || endpoint.handlesRetries ? [] : idempotencyRefusals),
        ...(body === undefined ? [] : bodyRefusals),
      ],
      table: { ...refusalTable, ...errors } as Record<string, ErrorEntry>,
    },
  )
}

/** Replaces the names of schemas with the schemas. */
export function answersOf(endpoint: Pick<EndpointDocs, 'answers'>): EndpointDescription<unknown, unknown>['answers'] {
  const answers = Object.entries(endpoint.answers).map(([status, { description, schema }]) => [
    status,
    // biome-ignore lint/performance/noDynamicNamespaceImportAccess: the description needs every schema of the module.
    { description, schema: typeof schema === 'string' ? schemas[schema] : schema },
  ])
  return Object.fromEntries(answers)
}

function headersOf({ method, path, takesBytes }: AddedEndpoint['endpoint'], { limits }: HttpOptions): z.ZodObject {
  const isWrite = method !== 'get'
  const name = (bytesMax: number, description: string): z.ZodString =>
    z.string().meta({ description: `${description} 1 to ${bytesMax} bytes of UTF-8, no control characters.` })
  const key = name(
    limits.idempotencyKeyBytesMax,
    'Makes it safe to retry a write: a unique text such as a UUID, or `NODE:SEQ` with an increasing SEQ.',
  )
  return z.object({
    'X-Tenant-ID': name(limits.tenantIdBytesMax, 'The tenant that owns the documents.'),
    'X-Node-ID': name(limits.nodeIdBytesMax, 'The replica making the request; recorded with every operation.'),
    ...((isWrite || path === DOCUMENT_PATH) && conditionHeaders),
    ...(isWrite && { 'Idempotency-Key': key.optional() }),
    ...(takesBytes && { 'Content-Range': condition('The byte range of the body, such as `bytes 0-999/5000`.') }),
  })
}

const DOCUMENT_PATH = '/v1/docs/{docID}'

const condition = (description: string): z.ZodOptional => z.string().optional().meta({ description })
const conditionHeaders = {
  'If-Match': condition('`*`, or an `ETag` that the document must match.'),
  'If-None-Match': condition('`*` if the document must not exist yet, or an `ETag` that it must not match.'),
}

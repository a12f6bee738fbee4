/** Extends GET and PUT of documents with plain JSON. */
import * as z from 'zod'
import { ServerError } from '../../errors.ts'
import type { DocumentEndpoint, DocumentRoutes } from '../../http/routes/document-routes.ts'
import { documentType } from '../../http/schemas/operations.ts'
import { flag } from '../../http/schemas/requests.ts'
import type { GetOptions, PutRequest } from '../../types.ts'
import type { PlainPutRequest, TenantSchemas } from './types.ts'

type Get = DocumentEndpoint<GetOptions & { readonly stored?: boolean }, undefined>
type Put = DocumentEndpoint<object, PlainPutRequest & Partial<Pick<PutRequest, 'type'>> & { readonly id?: string }>

export function withPlainDocuments(to: DocumentRoutes, schemas: TenantSchemas): DocumentRoutes {
  return {
    ...to,
    add(endpoint) {
      if (endpoint.operationId === 'getDocument') to.add(plainGet(endpoint as unknown as Get, schemas))
      else if (endpoint.operationId === 'putDocument') to.add(plainPut(endpoint as unknown as Put, schemas))
      else to.add(endpoint)
    },
  }
}

function plainGet(typed: Get, schemas: TenantSchemas): Get {
  const stored = flag.optional().meta({ type: 'boolean', description: 'Ignore a registered schema.' })
  return {
    ...typed,
    description: `${typed.description} With a registered schema, it is plain JSON.`,
    query: extended(typed.query, { stored }),
    refusals: [...typed.refusals, 'PRECONDITION_FAILED', 'TYPE_MISMATCH'],
    handle(input, service) {
      const { caller, document, query, accepted } = input
      // The SDK asks for ids as runs. It combines this value with later changes, which have the stored form.
      const isStored = query.stored || query.ids || query.bytes || accepted.idRuns || !schemas.covers(caller, document)
      return typed.handle(input, isStored ? service : { ...service, get: schemas.get })
    },
  }
}

function plainPut(typed: Put, schemas: TenantSchemas): Put {
  const text = z.string().optional()
  const version = z
    .int()
    .min(1)
    .optional()
    .meta({ description: 'With a registered schema, the version that was read.' })
  return {
    ...typed,
    description: `${typed.description} With a registered schema, \`value\` is plain JSON, and only its difference from \`version\` is written.`,
    body: extended(typed.body, { type: documentType.optional(), id: text, version, storeId: text, incarnation: text }),
    refusals: [...typed.refusals, ...STALE],
    handle(input, service) {
      const { caller, document, body } = input
      const { type, id = document, version, storeId, incarnation, ...rest } = body
      if (type !== undefined && version === undefined)
        return typed.handle({ ...input, body: { type, ...rest } }, service)
      if (!schemas.covers(caller, document)) {
        const message = 'expected "type" and no "version", because the document has no registered schema'
        throw new ServerError('BODY_INVALID', message)
      }
      if (id !== document)
        throw new ServerError('BODY_INVALID', '"id" names another document: to copy it, send only "value"')
      const plain = { ...rest, version, storeId, incarnation }
      return typed.handle({ ...input, body: plain }, { ...service, put: schemas.put })
    },
  }
}

const STALE = [
  'PRECONDITION_FAILED',
  'NOT_FOUND',
  'GONE',
  'VERSION_UNKNOWN',
  'VERSION_GONE',
  'SINCE_COMPACTED',
  'STORE_MISMATCH',
  'INCARNATION_MISMATCH',
] as const

function extended<T>(schema: z.ZodType<T> | undefined, members: z.ZodRawShape): z.ZodType<T> {
  const object = schema as unknown as z.ZodObject
  return object.extend(members).meta(object.meta() ?? {}) as unknown as z.ZodType<T>
}

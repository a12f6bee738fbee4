/** Endpoints that write, read, delete and list documents. */
import { component, HttpError } from '@joinery/http'
import * as z from 'zod'
import { entityTag, isKnown, preconditionOf } from '../../entity-tag.ts'
import { pageOf } from '../page-of.ts'
import { documentType, jsonValue } from '../schemas/operations.ts'
import { atVersion, bytes, ids, message, noQuery, pageLimit, queuedPut, recordIds } from '../schemas/requests.ts'
import type { DocumentRoutes } from './document-routes.ts'

const DOCUMENT = '/v1/docs/{docID}'

export function addDocumentRoutes(to: DocumentRoutes): void {
  addPut(to)
  addGet(to)
  addDelete(to)
  addList(to)
}

function addPut(to: DocumentRoutes): void {
  const { mountPath } = to
  to.add({
    method: 'put',
    handlesRetries: true,
    path: DOCUMENT,
    operationId: 'putDocument',
    summary: 'Create or overwrite a document',
    description:
      'An existing document is reset and the new value is written in a single change. Records are preserved, matched by `$id` or by content.',
    query: noQuery,
    body: z.strictObject({ type: documentType, value: jsonValue, message, ...queuedPut }).meta(
      component('PutRequest', {
        description: `\`value\` is the JSON value of the type; for \`doc\` an object of \`{ "type": T, "value": any }\` by field. T may also be \`record\` or \`richtext\`, and a field with records may have \`types\` (RecordTypes).`,
        example: { type: 'orset', value: ['buy-milk'] },
      }),
    ),
    answers: {
      200: { description: 'Overwritten.', schema: 'documentValue' },
      201: { description: 'Created.', schema: 'documentValue' },
    },
    refusals: [
      'DOCUMENT_ENCRYPTED',
      'CONDITION_FAILED',
      'TYPE_UNKNOWN',
      'VALUE_INVALID',
      'TYPE_MISMATCH',
      'VALUE_UNREACHABLE',
      'OP_INVALID',
      'PRECONDITION_FAILED',
      'SINCE_COMPACTED',
      'SINCE_UNKNOWN',
      'CONTENT_PURGED',
      'LIMIT_EXCEEDED',
      'IDEMPOTENCY_STALE',
      'IDEMPOTENCY_MISMATCH',
    ],
    async handle({ caller, document, body, idempotency, conditions, accepted }, service) {
      const { since: version = 0, storeId, incarnation, ...members } = body
      if (body.madeAtMs === undefined && (body.since ?? body.branch) !== undefined) {
        throw new HttpError('BODY_INVALID', 'in a PUT, "since" and "branch" need "madeAtMs"')
      }
      const since = { version, storeId, incarnation }
      const request = { ...members, ...accepted.queue, since, idempotency, precondition: preconditionOf(conditions) }
      const { created, ...answer } = await service.put(caller, document, request)
      const location = created ? { Location: `${mountPath}/v1/docs/${encodeURIComponent(document)}` } : {}
      return { status: created ? 201 : 200, body: answer, headers: { ETag: entityTag(answer), ...location } }
    },
  })
}

function addGet(to: DocumentRoutes): void {
  to.add({
    method: 'get',
    path: DOCUMENT,
    operationId: 'getDocument',
    summary: 'Read a document',
    description: 'Returns the current value, or the value at an earlier version.',
    query: z.strictObject({ ids, recordIds, bytes, version: atVersion }),
    answers: { 200: { description: 'The document.', schema: 'documentValue' } },
    refusals: ['DOCUMENT_ENCRYPTED', 'NOT_FOUND', 'GONE', 'VERSION_UNKNOWN', 'VERSION_GONE', 'CONDITION_FAILED'],
    async handle({ caller, document, query, conditions, accepted }, service) {
      const found = await service.get(caller, document, { ...query, holdsFrom: accepted.queue.holdsFrom })
      const headers = { ETag: entityTag(found) }
      return isKnown(conditions, found)
        ? { status: 304, body: undefined, headers }
        : { status: 200, body: found, headers }
    },
  })
}

function addDelete(to: DocumentRoutes): void {
  to.add({
    method: 'delete',
    handlesRetries: true,
    path: DOCUMENT,
    operationId: 'deleteDocument',
    summary: 'Delete a document',
    description: 'Permanently ends this incarnation. A later PUT starts a new one; version numbers keep increasing.',
    query: noQuery,
    answers: { 200: { description: 'Deleted; the version is that of the deletion.', schema: 'documentState' } },
    refusals: ['NOT_FOUND', 'GONE', 'CONDITION_FAILED', 'IDEMPOTENCY_STALE', 'IDEMPOTENCY_MISMATCH'],
    handle: async ({ caller, document, idempotency, conditions }, service) => ({
      status: 200,
      body: await service.remove(caller, document, idempotency, { precondition: preconditionOf(conditions) }),
    }),
  })
}

function addList(to: DocumentRoutes): void {
  const { limits } = to
  to.add({
    method: 'get',
    path: '/v1/docs',
    operationId: 'listDocuments',
    summary: 'List documents',
    description: 'Lists the documents of the tenant, except deleted ones, in ascending byte order of id.',
    query: z.strictObject({ prefix: z.string().optional(), cursor: z.string().optional(), limit: pageLimit(limits) }),
    answers: { 200: { description: 'One page.', schema: 'documentList' } },
    refusals: ['LIMIT_EXCEEDED'],
    handle: async ({ caller, query }, service) => ({
      status: 200,
      body: await pageOf(() => service.list(caller, query)),
    }),
  })
}

/** Endpoints for a document's named versions and checkpoints. */
import { component } from '@joinery/http'
import * as z from 'zod'
import { preconditionOf } from '../../entity-tag.ts'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import type { DocumentVersions } from './version-types.ts'

const VERSIONS = '/v1/docs/{docID}/versions'

const nameRequest = z
  .strictObject({
    name: z.string(),
    version: z.number().int().min(1).optional().meta({ description: 'Defaults to the latest version.' }),
    replace: z.boolean().optional().meta({ description: 'Whether to replace a name set by another user.' }),
  })
  .meta(component('NameVersionRequest', { example: { name: 'Approved draft' } }))

const versionQuery = z.strictObject({
  version: z
    .string()
    .regex(/^[1-9]\d{0,14}$/, 'must be a positive integer')
    .transform(Number)
    .meta({ type: 'integer', minimum: 1 }),
})

export function addVersionRoutes(to: Endpoints, versions: DocumentVersions): void {
  addEndpoint(to, {
    method: 'get',
    path: VERSIONS,
    operationId: 'listVersions',
    query: noQuery,
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document }) => ({ status: 200, body: await versions.list(caller, document) }),
  })
  addEndpoint(to, {
    method: 'post',
    path: VERSIONS,
    operationId: 'nameVersion',
    query: noQuery,
    body: nameRequest,
    refusals: [
      'NOT_FOUND',
      'GONE',
      'VERSION_UNKNOWN',
      'VERSION_GONE',
      'LIMIT_EXCEEDED',
      'PRECONDITION_FAILED',
      'CONDITION_FAILED',
    ],
    handle: async ({ caller, document, body, conditions }) => ({
      status: 200,
      body: await versions.name(caller, document, { ...body, precondition: preconditionOf(conditions) }),
    }),
  })
  addEndpoint(to, {
    method: 'delete',
    path: VERSIONS,
    operationId: 'deleteVersion',
    query: versionQuery,
    refusals: ['NOT_FOUND', 'GONE', 'CONDITION_FAILED'],
    async handle({ caller, document, query, conditions }) {
      await versions.remove(caller, document, { ...query, precondition: preconditionOf(conditions) })
      return { status: 200, body: await versions.list(caller, document) }
    },
  })
}

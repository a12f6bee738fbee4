/** Endpoints for a document's named versions and checkpoints. */
import { component } from '@joinery/http'
import * as z from 'zod'
import { preconditionOf } from '../../entity-tag.ts'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import { stateShape } from '../../http/schemas/shapes.ts'
import type { DocumentVersions } from './version-types.ts'

const VERSIONS = '/v1/docs/{docID}/versions'

const time = z.string().meta({ format: 'date-time' })

const author = z.strictObject({
  who: z.string().optional().meta({ description: 'The server-verified author: `user:ID` or `node:NAME`.' }),
  node: z.string(),
})

const keptVersion = z
  .strictObject({
    version: z.number().int(),
    time: time.meta({ description: 'When the version was stored.' }),
    authors: z.array(author).meta({ description: 'For a checkpoint, the authors since the previous checkpoint.' }),
    name: z.string().optional().meta({ description: 'Absent for a checkpoint that nobody has named.' }),
    namedAt: time.optional(),
    namedBy: author.optional(),
  })
  .meta(component('KeptVersion'))

const versionList = stateShape
  .extend({ versions: z.array(keptVersion).meta({ description: 'The versions, newest first.' }) })
  .meta(component('KeptVersions'))

const namedVersion = stateShape.extend(keptVersion.shape).meta(component('NamedVersion'))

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
    summary: 'List the named versions and checkpoints of a document',
    description: 'These versions survive history compaction. Read one with `GET /v1/docs/{docID}?version=N`.',
    query: noQuery,
    answers: { 200: { description: 'All named versions and checkpoints.', schema: versionList } },
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document }) => ({ status: 200, body: await versions.list(caller, document) }),
  })
  addEndpoint(to, {
    method: 'post',
    path: VERSIONS,
    operationId: 'nameVersion',
    summary: 'Name a version, and keep it until it is deleted',
    description:
      'For writers. A request with `version` is idempotent. Set `replace` to rename a version named by another user.',
    query: noQuery,
    body: nameRequest,
    answers: { 200: { description: 'The named version.', schema: namedVersion } },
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
    summary: 'Delete a named version',
    description: 'For writers. The version can still be read while it is in the history or is a checkpoint.',
    query: versionQuery,
    answers: { 200: { description: 'The versions that remain.', schema: versionList } },
    refusals: ['NOT_FOUND', 'GONE', 'CONDITION_FAILED'],
    async handle({ caller, document, query, conditions, once }) {
      await once(() => versions.remove(caller, document, { ...query, precondition: preconditionOf(conditions) }))
      return { status: 200, body: await versions.list(caller, document) }
    },
  })
}

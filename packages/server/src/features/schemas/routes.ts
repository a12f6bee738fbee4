/** Endpoints for a tenant's schemas. */
import { component } from '@joinery/http'
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { jsonValue } from '../../http/schemas/operations.ts'
import { flag, noQuery } from '../../http/schemas/requests.ts'
import { openApiOf } from './openapi.ts'
import { queriesIn } from './openapi-queries.ts'
import type { TenantSchemas } from './types.ts'

const SCHEMAS = '/v1/schemas'

const described = z.looseObject({ prefix: z.string(), types: z.looseObject({}) }).meta(
  component('SchemaDescription', {
    description: 'A schema, as `describeSchemas` of `joinery/json-schema` returns it.',
  }),
)
const report = z.strictObject({
  prefix: z.string(),
  examined: z.int(),
  isComplete: z.boolean().meta({ description: 'False if the prefix has more documents than were examined.' }),
  unmigrated: z.int().meta({ description: 'How many examined documents lack the last migration.' }),
  hidden: z.array(z.strictObject({ path: z.string(), storedAs: z.string(), documents: z.int(), example: z.string() })),
})

export function addSchemaRoutes(to: Endpoints, schemas: TenantSchemas): void {
  const list = z.strictObject({ schemas: z.array(described) }).meta(component('SchemaList'))
  const answers = { 200: { description: 'The schemas that apply to the tenant.', schema: list } }
  addEndpoint(to, {
    method: 'get',
    path: SCHEMAS,
    operationId: 'listSchemas',
    summary: 'List the schemas of the tenant',
    description: 'Includes those that the server has for all tenants.',
    query: noQuery,
    answers,
    refusals: [],
    handle: async ({ caller }) => ({ status: 200, body: { schemas: schemas.list(caller) } }),
  })
  addEndpoint(to, {
    method: 'put',
    path: SCHEMAS,
    operationId: 'pushSchemas',
    summary: 'Add schemas, or replace those with the same prefixes',
    description: 'For owners of all documents. Changes no document.',
    query: z.strictObject({ dryRun: flag.optional().meta({ type: 'boolean', description: 'Only report.' }) }),
    body: z.strictObject({ schemas: jsonValue }),
    answers: {
      200: {
        description: 'What each schema means for the stored documents.',
        schema: z.strictObject({ reports: z.array(report) }).meta(component('SchemaReports')),
      },
    },
    refusals: ['LIMIT_EXCEEDED', 'TYPE_MISMATCH'],
    async handle({ caller, query: { dryRun = false }, body }) {
      const reports = await schemas.push(caller, body.schemas, { dryRun })
      return { status: 200, body: { reports } }
    },
  })
  addEndpoint(to, {
    method: 'delete',
    path: SCHEMAS,
    operationId: 'deleteSchema',
    summary: 'Remove a schema',
    description: 'For owners of all documents. Changes no document.',
    query: z.strictObject({ prefix: z.string() }),
    answers,
    refusals: ['NOT_FOUND'],
    async handle({ caller, query }) {
      await schemas.remove(caller, query.prefix)
      return { status: 200, body: { schemas: schemas.list(caller) } }
    },
  })
  addOpenApiRoute(to, schemas)
}

function addOpenApiRoute(to: Endpoints, schemas: TenantSchemas): void {
  addEndpoint(to, {
    method: 'get',
    path: `${SCHEMAS}/openapi.json`,
    operationId: 'describeDocuments',
    summary: 'Describe the documents of the tenant',
    description: 'An OpenAPI document with the types of the registered schemas.',
    query: noQuery,
    answers: { 200: { description: 'OpenAPI 3.1.', schema: z.looseObject({}) } },
    refusals: [],
    handle: async ({ caller }) => ({
      status: 200,
      body: openApiOf(schemas.list(caller), queriesIn(to.added), to.options.mountPath ?? ''),
    }),
  })
}

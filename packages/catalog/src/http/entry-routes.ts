/** The endpoints for entries: the same for snapshots and images. */
import { z } from '@hono/zod-openapi'
import {
  addEndpoint,
  addJsonEndpoint,
  type EndpointAnswer,
  type EndpointInput,
  editOptions,
  flag,
  writeQuery,
} from '@joinery/http'
import { catalogErrors } from '../errors.ts'
import { requireEntry } from '../model/checks.ts'
import { type Kind, kinds } from '../model/kinds.ts'
import type { QueryItem } from '../query/query.ts'
import { type WriteOptions, type WriteOutcome, type Written, writeOps } from '../types.ts'
import { entityTag } from '../writer.ts'
import { type CatalogEndpoints, gathered, readErrors, writeErrors } from './endpoints.ts'
import { clock, explainedFields, shownMetadata, tag, type } from './schemas.ts'

/** Accepts any value: the catalog validates the metadata and reports more precise errors. */
const metadata: z.ZodType<unknown> = z.unknown().openapi('Metadata', {
  type: 'object',
  additionalProperties: true,
  description: 'Fields are merged individually. If a field is written concurrently, the latest write wins.',
})
const explanation = z.strictObject({ tags: z.array(tag), clock, fields: explainedFields })
const entry = z
  .strictObject({ type, id: z.string(), metadata: shownMetadata, explain: explanation.optional() })
  .openapi('Entry')

const written = z
  .strictObject({
    type,
    id: z.string(),
    change: z.string().openapi({ description: 'The name that identifies this change in deltas.' }),
    created: z.boolean().openapi({ description: 'Whether the entry is new.' }),
  })
  .openapi('Written')

const condition = (header: string) =>
  z
    .string()
    .optional()
    .openapi({ description: `Like the header \`${header}\`.` })
const batchWrite = z.strictObject({
  op: z.enum(writeOps),
  type,
  id: z.string(),
  metadata: metadata.optional(),
  ifMatch: condition('If-Match'),
  ifNoneMatch: condition('If-None-Match'),
})
const status = z.number().int().openapi({ description: 'The status that a single write would have.' })
const outcomes = z
  .strictObject({
    items: z.array(
      z.union([
        z.strictObject({ ...written.shape, status, etag: z.string().optional() }),
        z.strictObject({ type, id: z.string(), status, code: z.string(), detail: z.string() }),
      ]),
    ),
  })
  .openapi('Outcomes')

const singular: Readonly<Record<Kind, string>> = { snapshots: 'snapshot', images: 'image' }
const CONDITIONAL = 'Honours `If-Match` and `If-None-Match`.'

/** Whether the writes at a path accept conditions. */
export function isTagged(path: string): boolean {
  return kinds.some((kind) => path.startsWith(`/${kind}/`))
}

export function addEntryRoutes(to: CatalogEndpoints): void {
  for (const kind of kinds) addRoutesOf(kind, to)
  addJsonEndpoint(to, 'POST /catalog/batch', {
    operationId: 'writeBatch',
    summary: 'Add, update and remove many entries',
    description:
      'All writes are validated before any is made. Each is then made or refused on its own, and those of one entry keep their order. `items` has their outcomes. After a status of 500 or above, some writes may have been made.',
    query: writeQuery,
    body: z.strictObject({ writes: z.array(batchWrite).max(to.catalog.limits.batchMax) }),
    returns: outcomes,
    errors: ['CATALOG_METADATA_INVALID', ...writeErrors],
    async handle({ body, query, ...input }) {
      const writes = body.writes.map(({ type: kind, ...write }) => ({ kind, ...write }))
      const done = await gathered(to, input).batch(writes, editOptions(query))
      return { items: done.map(shownOutcome) }
    },
  })
}

function addRoutesOf(kind: Kind, to: CatalogEndpoints): void {
  const one = singular[kind]
  const operation = (verb: string): string => `${verb}${one[0]?.toUpperCase()}${one.slice(1)}`
  const keyOf = ({ params }: Pick<WriteInput, 'params'>) => ({ kind, id: params.id as string })
  addEndpoint(to, {
    method: 'get',
    path: `/${kind}/{id}`,
    operationId: operation('get'),
    summary: `Read one of the ${kind}`,
    description: 'With `explain=1`, also returns the winning and losing writes of each field, with the reason.',
    query: z.strictObject({ explain: flag }),
    answers: { 200: { description: 'The entry. `ETag` has its tag for conditional writes.', schema: entry } },
    refusals: ['CATALOG_NOT_FOUND', ...readErrors],
    async handle(input) {
      const key = keyOf(input)
      const { explain, ...found } = requireEntry(key, await gathered(to, input).get(key, input.query))
      return {
        status: 200,
        body: { ...shown(found), ...(explain && { explain }) },
        headers: { ETag: entityTag(found) },
      }
    },
  })
  const durable = { description: 'The change is durable.', schema: written }
  const refusals = ['CONDITION_FAILED', ...writeErrors] as const
  addEndpoint(to, {
    method: 'post',
    path: `/${kind}/add/{id}`,
    withoutBody: {},
    operationId: operation('add'),
    summary: `Add one of the ${kind}`,
    description: `If the entry exists, the given fields are written to it and the others keep their values. ${CONDITIONAL}`,
    query: writeQuery,
    body: metadata,
    answers: { 201: durable, 200: { ...durable, description: 'The entry existed; its metadata was updated.' } },
    refusals: ['CATALOG_METADATA_INVALID', ...refusals],
    handle: (input) => gathered(to, input).add(keyOf(input), input.body, optionsOf(input)).then(answerOf),
  })
  addEndpoint(to, {
    method: 'put',
    path: `/${kind}/metadata/{id}`,
    operationId: operation('update'),
    summary: `Update fields of one of the ${kind}`,
    description: `Fields that are not sent keep their values. ${CONDITIONAL}`,
    query: writeQuery,
    body: metadata,
    answers: { 200: durable },
    refusals: ['CATALOG_METADATA_INVALID', 'CATALOG_NOT_FOUND', ...refusals],
    handle: (input) => gathered(to, input).update(keyOf(input), input.body, optionsOf(input)).then(answerOf),
  })
  addEndpoint(to, {
    method: 'delete',
    path: `/${kind}/remove/{id}`,
    operationId: operation('remove'),
    summary: `Remove one of the ${kind}`,
    description: `If another node updates the entry concurrently, it survives with all its fields. ${CONDITIONAL}`,
    query: writeQuery,
    answers: { 200: durable },
    refusals: ['CATALOG_NOT_FOUND', ...refusals],
    handle: (input) => gathered(to, input).remove(keyOf(input), optionsOf(input)).then(answerOf),
  })
}

type WriteInput = EndpointInput<z.infer<typeof writeQuery>, unknown>

function optionsOf({ query, header }: WriteInput): WriteOptions {
  return { ...editOptions(query), ifMatch: header('if-match'), ifNoneMatch: header('if-none-match') }
}

export function shown({ kind, id, metadata }: QueryItem): object {
  return { type: kind, id, metadata }
}

function answerOf({ kind, id, change, created, etag }: Written): EndpointAnswer {
  const body = { type: kind, id, change, created }
  return { status: created ? 201 : 200, body, ...(etag !== undefined && { headers: { ETag: etag } }) }
}

function shownOutcome({ kind, ...outcome }: WriteOutcome): object {
  const status = 'code' in outcome ? catalogErrors[outcome.code].status : outcome.created ? 201 : 200
  return { type: kind, ...outcome, status }
}

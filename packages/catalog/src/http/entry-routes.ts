/** The endpoints for entries: the same for snapshots and images. */
import { z } from '@hono/zod-openapi'
import { addEndpoint, addJsonEndpoint, editOptions, flag, writeQuery } from '@joinery/http'
import { requireEntry } from '../model/checks.ts'
import { type Kind, kinds } from '../model/kinds.ts'
import type { QueryItem } from '../query/query.ts'
import type { Written } from '../types.ts'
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

const singular: Readonly<Record<Kind, string>> = { snapshots: 'snapshot', images: 'image' }

export function addEntryRoutes(to: CatalogEndpoints): void {
  for (const kind of kinds) addRoutesOf(kind, to)
}

function addRoutesOf(kind: Kind, to: CatalogEndpoints): void {
  const one = singular[kind]
  const operation = (verb: string): string => `${verb}${one[0]?.toUpperCase()}${one.slice(1)}`
  addJsonEndpoint(to, `GET /${kind}/{id}`, {
    operationId: operation('get'),
    summary: `Read one of the ${kind}`,
    description: 'With `explain=1`, also returns the winning and losing writes of each field, with the reason.',
    query: z.strictObject({ explain: flag }),
    returns: entry,
    errors: ['CATALOG_NOT_FOUND', ...readErrors],
    async handle(input) {
      const key = { kind, id: input.params.id }
      const { explain, ...found } = requireEntry(key, await gathered(to, input).get(key, input.query))
      return { ...shown(found), ...(explain && { explain }) }
    },
  })
  const durable = { description: 'The change is durable.', schema: written }
  addEndpoint(to, {
    method: 'post',
    path: `/${kind}/add/{id}`,
    withoutBody: {},
    operationId: operation('add'),
    summary: `Add one of the ${kind}`,
    description: 'If the entry exists, the given fields are written to it and the others keep their values.',
    query: writeQuery,
    body: metadata,
    answers: { 201: durable, 200: { ...durable, description: 'The entry existed; its metadata was updated.' } },
    refusals: ['CATALOG_METADATA_INVALID', ...writeErrors],
    async handle(input) {
      const { params, body, query } = input
      const done = await gathered(to, input).add({ kind, id: params.id as string }, body, editOptions(query))
      return { status: done.created ? 201 : 200, body: writtenEntry(done) }
    },
  })
  addJsonEndpoint(to, `PUT /${kind}/metadata/{id}`, {
    operationId: operation('update'),
    summary: `Update fields of one of the ${kind}`,
    description: 'Fields that are not sent keep their values.',
    body: metadata,
    returns: written,
    query: writeQuery,
    errors: ['CATALOG_METADATA_INVALID', 'CATALOG_NOT_FOUND', ...writeErrors],
    handle: ({ params: { id }, body, query, ...input }) =>
      gathered(to, input).update({ kind, id }, body, editOptions(query)).then(writtenEntry),
  })
  addJsonEndpoint(to, `DELETE /${kind}/remove/{id}`, {
    operationId: operation('remove'),
    summary: `Remove one of the ${kind}`,
    description: 'If another node updates the entry concurrently, it survives with all its fields.',
    returns: written,
    query: writeQuery,
    errors: ['CATALOG_NOT_FOUND', ...writeErrors],
    handle: ({ params: { id }, query, ...input }) =>
      gathered(to, input).remove({ kind, id }, editOptions(query)).then(writtenEntry),
  })
}

export function shown({ kind, id, metadata }: QueryItem): object {
  return { type: kind, id, metadata }
}

function writtenEntry({ kind, ...rest }: Written): object {
  return { type: kind, ...rest }
}

/** The endpoint that lists documents with selected fields: the HTTP equivalent of a live list. */

import { readListQuery, SessionRefusal } from '@joinery/sync'
import * as z from 'zod'
import { ServerError } from '../../errors.ts'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { pageLimit } from '../../http/schemas/requests.ts'
import type { DocumentCollections } from '../../session-documents.ts'

const query = {
  prefix: z.string().optional().meta({ description: 'The document id prefix to match.', example: 'card/' }),
  fields: z.string().optional().meta({
    description: 'Comma-separated root fields to return. Only text, number and boolean fields are supported.',
    example: 'title,status,due',
  }),
  where: z.string().optional().meta({
    description: 'Conditions on these fields as JSON, or words to search for.',
    example: '{"status":"open"}',
  }),
  cursor: z.string().optional().meta({ description: 'Cursor from the previous page of the same query.' }),
  sort: z.string().optional().meta({ description: 'A field or `id` to sort by; prefix `-` for descending.' }),
  locale: z.string().optional().meta({
    description: 'The locale for sorting text. Digit sequences are compared numerically.',
    example: 'de',
  }),
}

export function addListRoute(to: Endpoints, collections: DocumentCollections): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/lists',
    operationId: 'listFields',
    summary: 'List documents with some of their fields',
    description: 'Returns the matching documents that the caller may read. Fields without a value are omitted.',
    query: z.strictObject({ ...query, limit: pageLimit(to.options.limits) }),
    answers: { 200: { description: 'One page, in order.', schema: 'fieldList' } },
    refusals: ['LIMIT_EXCEEDED'],
    async handle({ caller, query: { prefix = '', fields = '', where, sort, locale, limit, cursor } }) {
      const names = fields === '' ? [] : fields.split(',')
      const asked = {
        fields: Object.fromEntries(names.map((name) => [name, null])),
        where: conditionsOf(where),
        sort: locale === undefined ? sort : { by: sort ?? 'id', locale },
        limit,
      }
      try {
        const request = { prefix, query: readListQuery(JSON.stringify(asked)), cursor }
        return { status: 200, body: await collections.read(caller, request) }
      } catch (error) {
        throw error instanceof SessionRefusal ? asServerError(error) : error
      }
    },
  })
}

function conditionsOf(where: string | undefined): unknown {
  if (where === undefined || !/^\s*[[{]/.test(where)) return where
  try {
    return JSON.parse(where)
  } catch (cause) {
    throw new ServerError('BODY_INVALID', 'cannot parse `where` as JSON', { cause })
  }
}

function asServerError(refusal: SessionRefusal): unknown {
  const { code, message } = refusal
  if (code === 'malformed') return new ServerError('BODY_INVALID', message, { cause: refusal })
  return code === 'payload_too_large' ? new ServerError('LIMIT_EXCEEDED', message, { cause: refusal }) : refusal
}

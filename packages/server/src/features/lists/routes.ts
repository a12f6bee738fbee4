/** The endpoint that lists documents with selected fields: the HTTP equivalent of a live list. */

import { type ListQuery, readListQuery, SessionRefusal } from '@joinery/sync'
import * as z from 'zod'
import { ServerError } from '../../errors.ts'
import { type Answer, addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { pageLimit } from '../../http/schemas/requests.ts'
import type { DocumentCollections, ListRequest } from '../../session-documents.ts'
import type { Caller } from '../../types.ts'

export interface ListDefaults {
  defaults(caller: Caller, prefix: string): ListQuery['fields']
}

type Parameter = 'prefix' | 'fields' | 'where' | 'cursor' | 'sort' | 'locale'

export const listParameters: Readonly<Record<Parameter, z.ZodOptional<z.ZodString>>> = {
  prefix: z.string().optional().meta({ description: 'The document id prefix to match.', example: 'card/' }),
  fields: z.string().optional().meta({
    description: 'Comma-separated root fields or paths to return. Sets and arrays are returned as arrays.',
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

export function addListRoute(to: Endpoints, collections: DocumentCollections, schemas?: ListDefaults): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/lists',
    operationId: 'listFields',
    summary: 'List documents with some of their fields',
    description: 'Returns the matching documents that the caller may read. Fields without a value are omitted.',
    query: z.strictObject({ ...listParameters, limit: pageLimit(to.options.limits) }),
    answers: { 200: { description: 'One page, in order.', schema: 'fieldList' } },
    refusals: ['LIMIT_EXCEEDED'],
    handle: ({ caller, query }) =>
      answerList(query, schemas?.defaults(caller, query.prefix ?? ''), (request) => collections.read(caller, request)),
  })
}

type Parameters = { readonly [Name in Parameter]?: string | undefined } & Pick<ListQuery, 'search'> & {
    readonly limit: number
  }

/** Converts the parameters of a route to a request, and a refusal of the list to an HTTP error. */
export async function answerList(
  { prefix = '', fields = '', where, sort, locale, limit, cursor, search }: Parameters,
  defaults: ListQuery['fields'] | undefined,
  read: (request: ListRequest) => Promise<object>,
): Promise<Answer> {
  const asked = {
    fields: Object.fromEntries(namesIn(fields).map((name) => [name, defaults?.[name] ?? null])),
    where: conditionsOf(where),
    sort: locale === undefined ? sort : { by: sort ?? 'id', locale },
    arrays: true,
    limit,
    search,
  }
  try {
    return { status: 200, body: await read({ prefix, query: readListQuery(JSON.stringify(asked)), cursor }) }
  } catch (error) {
    throw error instanceof SessionRefusal ? asServerError(error) : error
  }
}

export const namesIn = (names: string): string[] => (names === '' ? [] : names.split(','))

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

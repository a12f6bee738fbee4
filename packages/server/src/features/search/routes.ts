/** The endpoint that searches documents. */
import { component } from '@joinery/http'
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { pageLimit, since } from '../../http/schemas/requests.ts'
import type { DocumentSearch } from '../../session-documents.ts'
import type { Caller } from '../../types.ts'
import { answerList, type ListDefaults, listParameters, namesIn } from '../lists/routes.ts'

const snippet = z.strictObject({
  field: z.string(),
  text: z.string(),
  ranges: z.array(z.array(z.int())).meta({ description: 'The start and end of each match, in UTF-16 code units.' }),
})

const results = z
  .strictObject({
    items: z.array(
      z.strictObject({ id: z.string(), fields: z.record(z.string(), z.unknown()), snippets: z.array(snippet) }),
    ),
    total: z.int().meta({ description: 'The number of matches that the caller may read.' }),
    isTotalExact: z.boolean().meta({ description: 'False if there may be more matches than `total`.' }),
    warnings: z
      .array(z.string())
      .optional()
      .meta({ description: 'Present if the registered schema lacks a field of `in`.' }),
  })
  .meta(component('SearchResults'))

interface SearchSchemas extends ListDefaults {
  searchWarnings(caller: Caller, prefix: string, searched: readonly string[]): string[]
}

export function addSearchRoute(to: Endpoints, search: DocumentSearch, schemas?: SearchSchemas): void {
  const { prefix, fields, sort } = listParameters
  addEndpoint(to, {
    method: 'get',
    path: '/v1/search',
    operationId: 'searchDocuments',
    summary: 'Search the text of documents',
    description: 'Returns the documents that the caller may read and that have all words, the best match first.',
    query: z.strictObject({
      q: z.string().meta({ description: 'Whatever a person has typed. Each word matches the beginning of a word.' }),
      prefix,
      in: z.string().optional().meta({
        description: 'Comma-separated fields or paths to search, the most important first. Default: all fields.',
        example: 'title,body',
      }),
      fields,
      where: z
        .string()
        .optional()
        .meta({ description: 'Conditions on `fields`, as JSON.', example: '{"labels":"bug"}' }),
      sort,
      limit: pageLimit(to.options.limits),
      offset: since.meta({ description: 'The number of matches to skip.' }),
    }),
    answers: { 200: { description: 'One page, in order.', schema: results } },
    refusals: ['LIMIT_EXCEEDED'],
    handle: ({ caller, query: { q: text, in: names, offset, ...rest } }) =>
      answerList(
        { ...rest, search: { text, ...(names && { in: namesIn(names) }) } },
        schemas?.defaults(caller, rest.prefix ?? ''),
        async (request) => {
          const warnings = schemas?.searchWarnings(caller, request.prefix, request.query.search?.in ?? []) ?? []
          return { ...(await search.read(caller, request, offset)), ...(warnings.length > 0 && { warnings }) }
        },
      ),
  })
}

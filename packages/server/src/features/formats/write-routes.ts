/** `POST` merges a file into a field, and `PUT` also deletes what the file lacks. */
import { checkMediaType, HttpError } from '@joinery/http'
import * as z from 'zod'
import { entityTag, preconditionOf } from '../../entity-tag.ts'
import { ServerError } from '../../errors.ts'
import { addEndpoint, type Endpoints, type Input } from '../../http/endpoint.ts'
import type { ImportRequest } from './import.ts'
import { refuseField } from './refuse-field.ts'
import { geoJsonImportQuery, type ImportQuery, jsonLdImportQuery } from './schemas.ts'

interface WriteRoute<Query> {
  readonly path: string
  /** The name of the format in operation ids. */
  readonly id: string
  readonly name: string
  readonly mediaTypes: readonly string[]
  readonly query: z.ZodType<Query>
  readonly parse: (file: Uint8Array, query: Query, replace: boolean) => Promise<Pick<ImportRequest, 'format' | 'open'>>
}

export function addFormatWriteRoutes(to: Endpoints): void {
  addWriteRoutes(to, {
    path: '/v1/docs/{docID}/geojson',
    id: 'GeoJson',
    name: 'GeoJSON',
    mediaTypes: ['application/geo+json', 'application/geo+json-seq'],
    query: geoJsonImportQuery,
    parse: async (...args) => (await import('./parse.ts')).parsedGeoJson(...args),
  })
  addWriteRoutes(to, {
    path: '/v1/docs/{docID}/jsonld',
    id: 'JsonLd',
    name: 'JSON-LD',
    mediaTypes: ['application/ld+json'],
    query: jsonLdImportQuery,
    parse: async (...args) => (await import('./parse.ts')).parsedJsonLd(...args),
  })
}

function addWriteRoutes<Query extends ImportQuery>(to: Endpoints, route: WriteRoute<Query>): void {
  const { path, id, name, mediaTypes, query } = route
  const count = z.number().int()
  const schema = z.looseObject({
    ...{ added: count, updated: count, deleted: count, changes: count, dryRun: z.boolean() },
    base: count.nullable().meta({ description: 'The version from which an editable export was made.' }),
    warnings: z.array(z.object({ kind: z.string(), message: z.string() })),
  })
  for (const replace of [false, true]) {
    addEndpoint<Query, Uint8Array>(to, {
      path,
      query,
      method: replace ? 'put' : 'post',
      operationId: `${replace ? 'replace' : 'merge'}${id}`,
      summary: replace ? `Import ${name}, and delete what it lacks` : `Import ${name}`,
      description: `Send the file as \`${mediaTypes[0]}\`. An editable export merges with the edits made since.`,
      takesBytes: true,
      read: (input) => readFile(to, input, mediaTypes),
      answers: { 200: { description: 'What was written, with the new state of the document.', schema } },
      refusals: [
        'MEDIA_TYPE',
        'BODY_TOO_LARGE',
        'VALUE_INVALID',
        'POSITION_INVALID',
        'LIMIT_EXCEEDED',
        'DOCUMENT_ENCRYPTED',
        'GONE',
        'TYPE_MISMATCH',
        'PRECONDITION_FAILED',
        'CONDITION_FAILED',
      ],
      async handle(input) {
        const { field, message, dryRun = false } = input.query
        const parsed = await route.parse(input.body, input.query, replace)
        const request = { field, message, dryRun, precondition: preconditionOf(input.conditions), ...parsed }
        const { importFile } = await import('./import.ts')
        const { state, report } = await importFile(to.options.service, input.caller, input.document, request).catch(
          refuseField,
        )
        return { status: 200, body: { dryRun, ...state, ...report }, headers: state ? { ETag: entityTag(state) } : {} }
      },
    })
  }
}

function readFile(
  { bodies }: Endpoints,
  { caller, content, header }: Pick<Input<unknown, unknown>, 'caller' | 'content' | 'header'>,
  mediaTypes: readonly string[],
): Promise<Uint8Array> {
  const type = header('content-type')?.replace(/^[^;\s]+/, (essence) =>
    mediaTypes.includes(essence.toLowerCase()) ? 'application/json' : essence,
  )
  checkMediaType(type, header('content-encoding'))
  return bodies
    .read(ReadableStream.from(content), { tenant: caller.tenant, contentLength: header('content-length') })
    .catch(refuseSize)
}

function refuseSize(cause: unknown): never {
  if (!(cause instanceof HttpError) || cause.code !== 'BODY_TOO_LARGE') throw cause
  const words = { title: 'The file is too large for a request', advice: 'Import it with the command `joinery import`.' }
  throw new ServerError(cause.code, cause.message, { cause, extra: cause.extra, words })
}

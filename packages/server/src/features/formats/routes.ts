/** One URL per format, so that tools need no `Accept` header and a URL has only one representation. */

import type { Doc } from '@joinery/core'
import * as z from 'zod'
import { requireAdmitted } from '../../access/admission.ts'
import { entityTag, isKnown } from '../../entity-tag.ts'
import { addEndpoint, type Endpoint, type Endpoints } from '../../http/endpoint.ts'
import type { DocumentState } from '../../types.ts'
import type { Keeping } from '../history/exported-versions.ts'
import type { ExportKeeper, ImportOperation } from './export-keeper.ts'
import { refuseField } from './refuse-field.ts'
import { type FieldQuery, geoJsonQuery, jsonLdQuery } from './schemas.ts'

interface FormatRoute<Query> extends Omit<Endpoint<Query, undefined>, 'method' | 'refusals' | 'handle'> {
  readonly mediaType: 'application/geo+json' | 'application/ld+json'
  readonly refusals?: readonly 'PRECONDITION_FAILED'[]
  readonly render: (doc: Doc, query: Query, version: number) => Promise<string>
}

export function addFormatRoutes(to: Endpoints, keeper: ExportKeeper): void {
  const object = z.looseObject({})
  const collection = z.looseObject({ type: z.literal('FeatureCollection'), features: z.array(object) })
  addFormatRoute(to, keeper, {
    path: '/v1/docs/{docID}/geojson',
    operationId: 'readGeoJson',
    summary: 'Read a map as GeoJSON',
    description: 'Returns a `features()` field as specified by RFC 7946.',
    mediaType: 'application/geo+json',
    query: geoJsonQuery,
    answers: { 200: { description: 'The features, in drawing order.', schema: collection } },
    render: async (...args) => (await import('./render.ts')).renderGeoJson(...args),
  })
  addFormatRoute(to, keeper, {
    path: '/v1/docs/{docID}/jsonld',
    operationId: 'readJsonLd',
    summary: 'Read linked data as JSON-LD',
    description: 'Returns a `linkedData()` field. Compacting uses the stored context, and needs the package `jsonld`.',
    mediaType: 'application/ld+json',
    query: jsonLdQuery,
    answers: {
      200: {
        description: 'The dataset. It is flattened unless the form is `nested`.',
        schema: z.union([z.array(object), object]),
      },
    },
    refusals: ['PRECONDITION_FAILED'],
    render: async (...args) => (await import('./render.ts')).renderJsonLd(...args),
  })
}

function addFormatRoute<Query extends FieldQuery>(
  to: Endpoints,
  keeper: ExportKeeper,
  { render, ...route }: FormatRoute<Query>,
): void {
  addEndpoint(to, {
    ...route,
    method: 'get',
    refusals: [
      ...(route.refusals ?? []),
      'DOCUMENT_ENCRYPTED',
      'NOT_FOUND',
      'GONE',
      'VERSION_UNKNOWN',
      'VERSION_GONE',
      'POSITION_INVALID',
      'CONDITION_FAILED',
    ],
    async handle({ caller, document, query, conditions }) {
      let operation: ImportOperation | undefined
      const show = async (doc: Doc, state: DocumentState): Promise<string | null> => {
        if (query.editable) operation = (await import('./render.ts')).importOf(doc, route.mediaType, query.field)
        return isKnown(conditions, state) ? null : render(doc, query, state.version)
      }
      const found = await to.options.service.get(caller, document, {
        version: query.version,
        render: (doc, state) => show(doc, state).catch(refuseField),
      })
      const { incarnation, version } = found
      const exported = { tenant: caller.tenant, id: document, incarnation, version }
      // Also for a 304, because the caller will edit the copy that it has.
      const keeping = operation && (await keeper.keepFor(caller, exported, operation))
      requireAdmitted(caller)
      const headers = { ETag: entityTag(found), ...(keeping && keepingHeader(keeping)) }
      if (found.value === null) return { status: 304, body: undefined, headers }
      const text = new Blob([z.string().parse(found.value)])
      const content = { 'Content-Type': route.mediaType, 'Content-Length': `${text.size}` }
      return { status: 200, body: text.stream(), headers: { ...headers, ...content } }
    },
  })
}

function keepingHeader(keeping: Keeping): Record<string, string> {
  if (keeping.status === 'not-kept') return { 'X-Version-Not-Kept': keeping.reason }
  return { 'X-Version-Kept-Until': new Date(keeping.untilMs).toISOString() }
}

/** One URL per format, so that tools need no `Accept` header and a URL has only one representation. */

import type { Doc } from '@joinery/core'
import * as z from 'zod'
import { requireAdmitted } from '../../access/admission.ts'
import { entityTag, isKnown } from '../../entity-tag.ts'
import { addEndpoint, type Endpoint, type Endpoints } from '../../http/endpoint.ts'
import { refuseField } from './refuse-field.ts'
import { type FieldQuery, geoJsonQuery, jsonLdQuery } from './schemas.ts'

interface FormatRoute<Query> extends Omit<Endpoint<Query, undefined>, 'method' | 'refusals' | 'handle'> {
  readonly mediaType: 'application/geo+json' | 'application/ld+json'
  readonly refusals?: readonly 'PRECONDITION_FAILED'[]
  readonly render: (doc: Doc, query: Query, version: number) => Promise<string>
}

export function addFormatRoutes(to: Endpoints): void {
  const object = z.looseObject({})
  const collection = z.looseObject({ type: z.literal('FeatureCollection'), features: z.array(object) })
  addFormatRoute(to, {
    path: '/v1/docs/{docID}/geojson',
    operationId: 'readGeoJson',
    summary: 'Read a map as GeoJSON',
    description: 'Returns a `features()` field as specified by RFC 7946.',
    mediaType: 'application/geo+json',
    query: geoJsonQuery,
    answers: { 200: { description: 'The features, in drawing order.', schema: collection } },
    render: async (...args) => (await import('./render.ts')).renderGeoJson(...args),
  })
  addFormatRoute(to, {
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

function addFormatRoute<Query extends FieldQuery>(to: Endpoints, { render, ...route }: FormatRoute<Query>): void {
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
      const found = await to.options.service.get(caller, document, {
        version: query.version,
        render: async (doc, state) =>
          isKnown(conditions, state) ? null : render(doc, query, state.version).catch(refuseField),
      })
      requireAdmitted(caller)
      const headers = { ETag: entityTag(found) }
      if (found.value === null) return { status: 304, body: undefined, headers }
      const text = new Blob([z.string().parse(found.value)])
      const content = { 'Content-Type': route.mediaType, 'Content-Length': `${text.size}` }
      return { status: 200, body: text.stream(), headers: { ...headers, ...content } }
    },
  })
}

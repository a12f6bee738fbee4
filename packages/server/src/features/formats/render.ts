/** Converts a field to the text of a response. */
import { CoreError, type Doc } from '@joinery/core'
import { stringifyGeoJson } from '@joinery/core/geojson'
import {
  existingField,
  existingName,
  type Format,
  geoJsonExport,
  geoJsonFormat,
  jsonLdFormat,
  withOrigin,
} from '@joinery/core/internal/formats'
import { toJsonLd } from '@joinery/core/json-ld'
import { ServerError } from '../../errors.ts'
import type { ImportOperation } from './export-keeper.ts'
import type { GeoJsonQuery, JsonLdQuery } from './schemas.ts'

const stampOf = (version: number) => ({ version, nonce: crypto.randomUUID() })

export function renderGeoJson(doc: Doc, { editable, ...selection }: GeoJsonQuery, version: number): string {
  return stringifyGeoJson(geoJsonExport(doc, { editableAt: editable ? stampOf(version) : undefined, ...selection }))
}

export async function renderJsonLd(doc: Doc, { field, form, editable }: JsonLdQuery, version: number): Promise<string> {
  const data = existingField(doc, jsonLdFormat, field)
  const json =
    form === 'expanded'
      ? { '@graph': data.toJSON()['@graph'] }
      : await toJsonLd(data, { nested: form === 'nested' }).catch(refuseCompaction)
  if (editable) return JSON.stringify(withOrigin(json, doc, field, stampOf(version)))
  return JSON.stringify(form === 'expanded' ? json['@graph'] : json)
}

/** Returns the operation that would import an export of the field. */
export function importOf(doc: Doc, mediaType: string, field: string | undefined): ImportOperation {
  const format: Format<unknown> = mediaType === 'application/geo+json' ? geoJsonFormat : jsonLdFormat
  return { type: 'import', path: [existingName(doc, format, field)], format: format.name }
}

function refuseCompaction(cause: unknown): never {
  if (!(cause instanceof CoreError)) throw cause
  const words = { title: 'The server cannot compact this data', advice: 'Request form=expanded.' }
  throw new ServerError('PRECONDITION_FAILED', cause.message, { cause, words })
}

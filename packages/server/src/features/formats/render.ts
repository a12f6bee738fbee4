/** Converts a field to the text of a response. */
import { CoreError, type Doc } from '@joinery/core'
import { stringifyGeoJson } from '@joinery/core/geojson'
import { existingField, geoJsonFormat, jsonLdFormat } from '@joinery/core/internal/formats'
import { toJsonLd } from '@joinery/core/json-ld'
import { ServerError } from '../../errors.ts'
import type { GeoJsonQuery, JsonLdQuery } from './schemas.ts'

export function renderGeoJson(doc: Doc, { field, bbox, layer }: GeoJsonQuery): string {
  const map = existingField(doc, geoJsonFormat, field)
  if (bbox === undefined) return stringifyGeoJson(layer === undefined ? map.toJSON() : map.layer(layer))
  const features = map.within(bbox).filter((feature) => layer === undefined || feature.layer === layer)
  return stringifyGeoJson({ type: 'FeatureCollection', features })
}

export async function renderJsonLd(doc: Doc, { field, form }: JsonLdQuery): Promise<string> {
  const data = existingField(doc, jsonLdFormat, field)
  if (form === 'expanded') return JSON.stringify(data.toJSON()['@graph'])
  return JSON.stringify(await toJsonLd(data, { nested: form === 'nested' }).catch(refuseCompaction))
}

function refuseCompaction(cause: unknown): never {
  if (!(cause instanceof CoreError)) throw cause
  const words = { title: 'The server cannot compact this data', advice: 'Request form=expanded.' }
  throw new ServerError('PRECONDITION_FAILED', cause.message, { cause, words })
}

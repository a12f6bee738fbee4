/** Reads the body of a request as a file to import. */
import { parseGeoJson } from '@joinery/core/geojson'
import { spend } from '@joinery/core/internal'
import { geoJsonFormat, geoJsonImport, jsonLdFormat, jsonLdImport } from '@joinery/core/internal/formats'
import type { ImportRequest } from './import.ts'
import type { GeoJsonImportQuery, JsonLdImportQuery } from './schemas.ts'

type Parsed = Pick<ImportRequest, 'format' | 'open'>

export function parsedGeoJson(file: Uint8Array, query: GeoJsonImportQuery, replace: boolean): Parsed {
  const collection = parseGeoJson(file)
  const open: Parsed['open'] = (doc) => {
    spend(2 * collection.features.length)
    return geoJsonImport(doc, collection, { replace, ...query })
  }
  return { format: geoJsonFormat, open }
}

/** Contexts are never fetched, so a remote one must be stored in the document. */
export function parsedJsonLd(file: Uint8Array, query: JsonLdImportQuery, replace: boolean): Parsed {
  return { format: jsonLdFormat, open: (doc) => jsonLdImport(doc, file, { replace, ...query }) }
}

/** Imports and exports `features()` fields. */
import type { Doc } from '@joinery/core'
import { type FeatureCollection, parseGeoJson, stringifyGeoJson } from '@joinery/core/geojson'
import { geoJsonExport, geoJsonImport, stringifyGeoJsonSequence } from '@joinery/core/internal/formats'
import { UsageError } from '../failures/failure.ts'
import type { FormatFlags } from './flags.ts'
import type { Exporter, Importer } from './format.ts'

export const importGeoJson: Importer = (doc, file, flags) => geoJsonImport(doc, parseGeoJson(file), flags)

export const exportGeoJson: Exporter = (...args) => stringifyGeoJson(selected(...args))

export const exportGeoJsonSequence: Exporter = (...args) => stringifyGeoJsonSequence(selected(...args))

function selected(doc: Doc, { field, layer, plain }: FormatFlags, version: number): FeatureCollection {
  const collection = geoJsonExport(doc, {
    field,
    layer,
    editableAt: plain ? undefined : { version, nonce: crypto.randomUUID() },
  })
  if (layer === undefined || collection.features.length > 0) return collection
  throw new UsageError(`the map has no layer "${layer}"`, 'Check --layer, or omit it to export all features.')
}

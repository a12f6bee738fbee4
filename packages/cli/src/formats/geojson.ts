/** Imports and exports `features()` fields. */
import type { Doc } from '@joinery/core'
import { type FeatureCollection, parseGeoJson, stringifyGeoJson } from '@joinery/core/geojson'
import { existingField, geoJsonFormat, writableField } from '@joinery/core/internal/formats'
import { UsageError } from '../failure.ts'
import type { FormatFlags } from './flags.ts'
import type { Exporter, Importer } from './format.ts'

export const importGeoJson: Importer = (doc, file, { field, layer, matchBy, replace }) => {
  const collection = parseGeoJson(file)
  const map = () => writableField(doc, geoJsonFormat, field)
  const [method, options] = [replace ? 'set' : 'merge', { layer, matchBy }] as const
  return {
    unit: 'features',
    items: () => new Map(map().entries()),
    write: () => map()[method](collection, options),
    steps: () => Array.from(map().steps(method, collection, options), (step) => () => step(map())),
  }
}

export const exportGeoJson: Exporter = (doc, flags) => stringifyGeoJson(selected(doc, flags))

/** RFC 8142. */
export const exportGeoJsonSequence: Exporter = (doc, flags) =>
  Array.from(selected(doc, flags).features, (feature) => `\x1e${stringifyGeoJson(feature)}`).join('')

function selected(doc: Doc, { field, layer }: FormatFlags): FeatureCollection {
  const map = existingField(doc, geoJsonFormat, field)
  if (layer === undefined) return map.toJSON()
  if (map.layers().includes(layer)) return map.layer(layer)
  throw new UsageError(`the map has no layer "${layer}"`, 'Check --layer, or omit it to export all features.')
}

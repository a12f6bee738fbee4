import type { JsonObject } from '../../codec/json-shapes.ts'
import { objectAt } from '../check.ts'
import type { Feature, FeatureCollection } from '../types.ts'
import { stringifyWithIntegers } from './integers.ts'

/**
 * Returns the text of a GeoJSON file, with each feature on its own line. Unlike `JSON.stringify`, it writes integers
 * beyond 2^53 as `parseGeoJson` found them.
 */
export function stringifyGeoJson(value: FeatureCollection<unknown> | Feature<unknown>): string {
  if (value?.type !== 'FeatureCollection') return `${stringifyWithIntegers(objectAt(value, ''))}\n`
  const { features, ...members } = value
  const lines = features.map((feature) => `\n${stringifyWithIntegers(feature as JsonObject)}`)
  return `${stringifyWithIntegers(members).slice(0, -1)},"features":[${lines}\n]}\n`
}

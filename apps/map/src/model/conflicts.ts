import type { JsonValue } from '@joinery/core'
import type { Feature, FeatureConflict } from '@joinery/core/geojson'
import { formatValue } from './values.ts'

const quote = (value: JsonValue | undefined): string =>
  value === undefined ? 'no value' : `“${formatValue(value).slice(0, 80)}”`

export function describeConflict(feature: Feature, conflict: FeatureConflict): string {
  if (conflict.kind === 'geometry') return 'This drawing hides another one that was edited at the same time.'
  if (conflict.kind === 'drag') return 'The shape was dragged to two places at the same time.'
  if (conflict.kind === 'vertex') {
    if (conflict.value === null) return 'A vertex was moved. Another edit deleted it.'
    return `A vertex was ${conflict.shown ? 'moved' : 'deleted'}. Another edit put it at ${conflict.value.join(', ')}.`
  }
  const values: Record<string, JsonValue> | null = conflict.kind === 'property' ? feature.properties : feature
  return `${conflict.name}: ${quote(values?.[conflict.name])} hides ${quote(conflict.value)}.`
}

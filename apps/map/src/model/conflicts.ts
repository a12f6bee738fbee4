import type { JsonValue } from '@joinery/core'
import type { Feature, FeatureChanges, FeatureConflict } from '@joinery/core/geojson'
import { canRemove, edited } from './edits.ts'
import { formatValue } from './values.ts'
import { verticesAt } from './vertices.ts'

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

/** Returns the changes that make the hidden edit win, or undefined if its vertex cannot be identified. */
export function otherChoice({ geometry }: Feature, conflict: FeatureConflict): FeatureChanges | undefined {
  if (conflict.kind === 'geometry') return { geometry: conflict.value }
  if (conflict.kind === 'drag') {
    return geometry ? { geometry: edited(geometry, { kind: 'translate', by: [...conflict.value] }) } : undefined
  }
  if (conflict.kind !== 'vertex') {
    const values = { [conflict.name]: conflict.value }
    return conflict.kind === 'property' ? { properties: values } : values
  }
  if (!geometry || !conflict.shown) return undefined
  const [vertex, twin] = verticesAt(geometry, conflict.shown)
  if (!vertex || twin) return undefined
  if (conflict.value) return { geometry: edited(geometry, { kind: 'move', vertex, to: conflict.value }) }
  return canRemove(geometry, vertex) ? { geometry: edited(geometry, { kind: 'remove', vertex }) } : undefined
}

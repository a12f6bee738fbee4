import type { JsonValue } from '../../codec/json.ts'
import { orMap, struct } from '../../document/schema.ts'
import type { Described } from '../../json-schema/keywords.ts'
import type { Container } from '../../kernel/container.ts'
import type { FillingSpec, Spec } from '../../kernel/spec.ts'
import { FEATURES_FIELD } from '../../revocable/features/entries.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Struct } from '../../types/struct.ts'
import { Features } from './features.ts'
import { enableFeaturePurges } from './overwritten.ts'
import type { Properties } from './types.ts'

/**
 * A GeoJSON FeatureCollection whose features, properties and vertices merge: `defineSchema({ map: features() })`.
 * @typeParam P the type of the properties.
 */
export function features<P = Properties>(): Spec<Features<P>> {
  enableFeaturePurges()
  const entries = orMap()
  const handle = (container: Container): Features<P> =>
    new Features((container as Struct).field(FEATURES_FIELD, entries) as OrMap)
  const spec: FillingSpec<Features<P>> & Described = {
    ...struct({ [FEATURES_FIELD]: entries }),
    handle,
    jsonSchema: {
      type: 'object',
      properties: { type: { const: 'FeatureCollection' }, features: { type: 'array', items: { type: 'object' } } },
    },
    json: (container) => handle(container).toJSON() as JsonValue,
    fill: (container, value) => handle(container).set(value as object),
  }
  return spec
}

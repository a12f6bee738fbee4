/** Describes the plain data of a schema as JSON Schema. */
import type * as types from '../document/schema.ts'
import type { Spec } from '../kernel/spec.ts'
import * as tags from '../types/tag-numbers.ts'
import type { JsonSchema } from './keywords.ts'

interface Source {
  readonly schema: JsonSchema
  /** For each subschema, the properties that documents omit while they are empty. */
  readonly optional: ReadonlyMap<JsonSchema, ReadonlySet<string>>
}

/** The JSON Schema that each spec was created from, so that converting back is lossless. */
export const sources: WeakMap<Spec, Source> = new WeakMap()

export function schemaOf(spec: Spec): JsonSchema {
  const source = sources.get(spec)
  return source === undefined ? describe(spec) : (loosened(source.schema, source, new Map()) as JsonSchema)
}

/** Deep-copies part of a schema, removing from `required` the properties that documents may omit. */
function loosened(value: unknown, source: Source, copies: Map<object, object>): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((item) => loosened(item, source, copies))
  if (copies.has(value)) return copies.get(value)
  const copy: Record<string, unknown> = { ...value }
  copies.set(value, copy)
  for (const [key, inner] of Object.entries(copy)) copy[key] = loosened(inner, source, copies)
  const optional = source.optional.get(value as JsonSchema)
  if (optional && Array.isArray(copy.required)) copy.required = copy.required.filter((name) => !optional.has(name))
  return copy
}

const names: Readonly<Partial<Record<number, JsonSchema>>> = {
  [tags.lww]: {},
  [tags.text]: { type: 'string', 'x-joinery': 'text' },
  [tags.pncounter]: { type: 'integer', 'x-joinery': 'pncounter' },
  [tags.gcounter]: { type: 'integer', minimum: 0, 'x-joinery': 'gcounter' },
  [tags.bcounter]: { type: 'integer', minimum: 0, 'x-joinery': 'bcounter' },
  [tags.ewflag]: { type: 'boolean', 'x-joinery': 'ewflag' },
  [tags.dwflag]: { type: 'boolean', 'x-joinery': 'dwflag' },
  [tags.mvreg]: { type: 'array', 'x-joinery': 'mvreg' },
  [tags.orset]: { type: 'array', uniqueItems: true },
  [tags.gset]: { type: 'array', uniqueItems: true, 'x-joinery': 'gset' },
  [tags.twoPhaseSet]: { type: 'array', uniqueItems: true, 'x-joinery': '2pset' },
}

function describe({ tag, fields, inner = [], ...spec }: Spec): JsonSchema {
  if ('jsonSchema' in spec) return spec.jsonSchema as JsonSchema
  if ('default' in spec) return { default: spec.default }
  const [first] = inner
  const known = names[tag]
  if (known !== undefined) return known
  if (tag === tags.struct)
    return { ...objectWith(fields ?? {}), ...('required' in spec && { required: spec.required as string[] }) }
  if (tag === tags.tree) return treeOf(first as Spec)
  if (tag === tags.rga) return { type: 'array', ...(first && { items: schemaOf(first) }) }
  // A map spec with its own `fill` method is a `json()` field.
  if ('fill' in spec) return { type: 'object' }
  return { type: 'object', additionalProperties: first === undefined ? {} : schemaOf(first) }
}

function objectWith(fields: types.FieldSpecs): JsonSchema {
  const properties = Object.entries(fields).map(([name, field]) => [name, schemaOf(field)])
  return { type: 'object', properties: Object.fromEntries(properties) as Record<string, JsonSchema> }
}

/** Describes the nodes inline, because shared definitions would have colliding names in nested trees. */
function treeOf(node: Spec): JsonSchema {
  const { properties } = objectWith(node.fields ?? {})
  const members = { id: { type: 'string' }, ...properties, children: { type: 'array', items: { type: 'object' } } }
  return { type: 'array', 'x-joinery': 'tree', items: { type: 'object', properties: members } }
}

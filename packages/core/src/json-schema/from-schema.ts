/** Maps a JSON Schema to container types. */
import { withDefaults } from '../defaults/record.ts'
import { json } from '../document/json-values.ts'
import * as types from '../document/schema.ts'
import { refuse } from '../errors.ts'
import { extensibleFields, openSpecs, type Spec } from '../kernel/spec.ts'
import * as tags from '../types/tag-numbers.ts'
import type { TypedField } from './handle-types.ts'
import { type Warn, withWarnings } from './hidden-values.ts'
import type { JsonSchema } from './keywords.ts'
import { openList, openMap, openRecord, withPlainValues } from './open-types.ts'
import { type Outline, Outlines, type Part } from './outline.ts'
import { References } from './references.ts'
import { sources } from './to-schema.ts'

/** Types that the `x-joinery` keyword selects without further parameters. */
const plainTypes = {
  text: types.text,
  pncounter: types.pnCounter,
  gcounter: types.gCounter,
  bcounter: types.boundedCounter,
  ewflag: types.ewFlag,
  dwflag: types.dwFlag,
  mvreg: types.mvRegister,
  orset: types.orSet,
  gset: types.gSet,
  '2pset': types.twoPhaseSet,
  lww: types.lww,
  json,
} as const satisfies Partial<Record<TypedField, () => Spec>>

export function specFrom(schema: JsonSchema, warn: Warn, options: { readonly defaults?: boolean } | undefined): Spec {
  const outlines = new Outlines(new References(schema))
  const root = outlines.root(schema)
  const isObject = root.schema.type === undefined ? root.fields?.size : [root.schema.type].flat().includes('object')
  if (root.fields === undefined || (!isObject && root.schema.properties === undefined)) {
    const advice =
      schema.$ref?.startsWith('#') === false ? `pass the schema at "${schema.$ref}"` : 'wrap it in an object'
    refuse('CORE_SCHEMA_INVALID', `#: expected type "object" (a document is an object): ${advice}`)
  }
  const builder = new Builder(outlines, warn, options?.defaults === true)
  const spec = withPlainValues(builder.specFor(root))
  sources.set(spec, { schema, optional: builder.optional })
  return spec
}

class Builder {
  /** For each schema, the properties that documents omit while they are empty. */
  readonly optional = new Map<JsonSchema, Set<string>>()
  readonly #outlines: Outlines
  readonly #warn: Warn
  readonly #readsDefaults: boolean
  readonly #specs = new Map<Outline, Spec>()
  readonly #building = new Set<Outline>()

  constructor(outlines: Outlines, warn: Warn, readsDefaults: boolean) {
    this.#readsDefaults = readsDefaults
    this.#warn = warn
    this.#outlines = outlines
  }

  specFor(outline: Outline): Spec {
    const known = this.#specs.get(outline)
    if (known !== undefined) return known
    this.#building.add(outline)
    const spec = this.#build(outline)
    this.#building.delete(outline)
    this.#specs.set(outline, spec)
    sources.set(spec, { schema: outline.schema, optional: this.optional })
    return spec
  }

  /** Returns the spec of a nested value. Recursive or ambiguous parts are stored without a schema. */
  #below(outer: Outline, part: Part): Spec {
    const { outline } = part
    const isCut = part.isOneOfSeveral || this.#building.has(outline) || this.#outlines.isRecursive(outer, part)
    if (!isCut) return this.specFor(outline)
    const { type, additionalProperties } = outline.schema
    if (outline.fields !== undefined || type === 'object' || typeof additionalProperties === 'object') return json()
    return type === 'array' ? types.list() : types.lww()
  }

  #build(outline: Outline): Spec {
    const { schema, fields, inner, path } = outline
    const { type, 'x-joinery': name } = schema
    if (name === 'tree') return this.#tree(outline)
    if (name !== undefined) {
      if (!Object.hasOwn(plainTypes, name)) refuse('CORE_SCHEMA_INVALID', `${path}: unknown type "${name}"`)
      return (plainTypes[name] as () => Spec)()
    }
    if (fields !== undefined) return this.#record(outline, fields)
    // With `patternProperties` or `prefixItems`, `inner` does not describe every member.
    const innerSchema =
      (schema.patternProperties ?? schema.prefixItems) === undefined ? inner?.outline.schema : undefined
    if (typeof schema.additionalProperties === 'object')
      return openMap(this.#below(outline, inner as Part), innerSchema)
    if (type === 'object') return json()
    if (type !== 'array') return types.lww()
    if (schema.uniqueItems === true) return types.orSet()
    const items = inner && this.#below(outline, inner)
    return items === undefined || items.tag === tags.lww ? types.list() : openList(items, innerSchema)
  }

  #record(outline: Outline, parts: ReadonlyMap<string, Part>): Spec {
    const isOwn = (name: string): boolean => Object.hasOwn(outline.schema.properties ?? {}, name)
    // Use only the record's own definitions: `anyOf` and similar branches may disagree on a property's type.
    const schemaOf = (name: string): JsonSchema | undefined =>
      isOwn(name) ? parts.get(name)?.outline.schema : undefined
    const fields: types.FieldSpecs = Object.fromEntries(
      [...parts].map(([name, part]) => [name, this.#below(outline, part)]),
    )
    for (const field of Object.values(fields)) openSpecs.add(field)
    const { required, additionalProperties, patternProperties } = outline.schema
    const isValue = (name: string): boolean => parts.has(name) && fields[name]?.tag === tags.lww
    const containers = [...parts.keys()].filter((name) => !isValue(name))
    for (const source of outline.sources) {
      this.optional.set(source, new Set([...(this.optional.get(source) ?? []), ...containers]))
    }
    const struct = types.struct(fields, {
      required: Array.isArray(required) ? required.filter(isOwn).filter(isValue) : [],
    })
    const record = this.#readsDefaults ? withDefaultsOf(outline, struct) : struct
    const isClosed = additionalProperties === false && patternProperties === undefined
    if (!isClosed) extensibleFields.add(record.fields)
    return openRecord(withWarnings(record, schemaOf, this.#warn), isClosed, schemaOf)
  }

  /** Builds a tree spec. The built-in `id` and `children` properties are excluded from the node's fields. */
  #tree({ inner, path }: Outline): Spec {
    if (inner?.outline.fields === undefined) {
      refuse('CORE_SCHEMA_INVALID', `${path}: the items of a tree must be objects with properties`)
    }
    const content = [...inner.outline.fields].filter(([name]) => name !== 'id' && name !== 'children')
    return types.tree(this.#record(inner.outline, new Map(content)) as types.StructSpec)
  }
}

/** Gives a record's own registers the `default` of their property, or else that of its `$ref` target. */
function withDefaultsOf({ schema, fields }: Outline, record: types.StructSpec): types.StructSpec {
  const defaults = Object.entries(schema.properties ?? {})
    .filter(([name]) => record.fields[name]?.tag === tags.lww)
    .map(([name, own]) => [name, own.default === undefined ? fields?.get(name)?.outline.schema.default : own.default])
  return withDefaults(record, Object.fromEntries(defaults)) as Spec as types.StructSpec
}

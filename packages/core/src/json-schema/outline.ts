/**
 * The structure of a JSON Schema, with its references resolved. Container types cannot be recursive, so every reference
 * on a cycle is marked as recursive. This is independent of property order, so adding a property does not change how
 * the others are stored.
 */
import type { JsonSchema } from './keywords.ts'
import type { References } from './references.ts'

/** A direct subschema, such as that of a property or of an array's items. */
export interface Part {
  readonly outline: Outline
  /** Whether the part is reached through a `$ref`. */
  readonly isReferenced: boolean
  /** Whether the property has several different definitions. */
  readonly isOneOfSeveral?: boolean
}

export interface Outline {
  /** The schema, after following `$ref`. */
  readonly schema: JsonSchema
  readonly path: string
  /** The schemas whose `properties` and `required` apply to a record. */
  readonly sources: readonly JsonSchema[]
  /** The fields, if this is a record. */
  readonly fields: Map<string, Part> | undefined
  /** The values of a map, or the items of an array. */
  inner: Part | undefined
}

const ANY: JsonSchema = {}

const asSchema = (value: unknown): JsonSchema =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonSchema) : ANY

export class Outlines {
  readonly #references: References
  readonly #known = new Map<JsonSchema, Outline>()
  readonly #reachable = new Map<Outline, Set<Outline>>()

  constructor(references: References) {
    this.#references = references
  }

  /** Returns the root outline. It is always a record, even if its properties come only from `allOf` and the like. */
  root(schema: JsonSchema): Outline {
    return this.#of(schema, true)
  }

  /** Whether a part is a reference that can lead back to the outline that contains it. */
  isRecursive(outer: Outline, { outline, isReferenced }: Part): boolean {
    if (!isReferenced) return false
    const known = this.#reachable.get(outline)
    if (known !== undefined) return known.has(outer)
    const reachable = new Set([outline])
    for (const { fields, inner } of reachable) {
      for (const part of fields?.values() ?? (inner === undefined ? [] : [inner])) reachable.add(part.outline)
    }
    this.#reachable.set(outline, reachable)
    return reachable.has(outer)
  }

  #of(given: JsonSchema, isRoot = false): Outline {
    const chain = this.#chain(given)
    const target = chain.at(-1) as JsonSchema
    // References without keywords of their own share the outline of their target.
    const first = chain.find((link) => link.properties ?? link['x-joinery']) ?? target
    const known = this.#known.get(first)
    if (known !== undefined) return known
    const name = chain.find((link) => link['x-joinery'])?.['x-joinery']
    const schema = name === target['x-joinery'] ? target : ({ ...target, 'x-joinery': name } as JsonSchema)
    const isRecord = name === undefined && (isRoot || target.properties !== undefined)
    const sources = isRecord ? this.#combined(first) : []
    const fields = isRecord ? new Map<string, Part>() : undefined
    const outline: Outline = { schema, path: this.#references.pathOf(first), sources, fields, inner: undefined }
    this.#known.set(first, outline)
    if (fields !== undefined) this.#addFields(fields, first, sources, isRoot)
    else if (name === undefined || name === 'tree') outline.inner = this.#innerOf(schema, target !== first)
    return outline
  }

  /** Returns a schema, followed by the chain of its `$ref` targets. */
  #chain(given: JsonSchema): JsonSchema[] {
    const chain = [given]
    for (let at = given; typeof at.$ref === 'string'; chain.push(at)) {
      at = asSchema(this.#references.targetOf(at))
      if (chain.includes(at)) at = ANY
    }
    return chain
  }

  /** Returns a schema and the subschemas it combines (`allOf`, `anyOf` etc.), starting with its `$ref` target. */
  #combined(schema: JsonSchema): JsonSchema[] {
    const all = new Set(this.#chain(schema).reverse())
    for (const { allOf, anyOf, oneOf, then, else: otherwise } of all) {
      for (const other of [allOf, anyOf, oneOf, then, otherwise].flat()) {
        for (const link of this.#chain(asSchema(other))) all.add(link)
      }
    }
    return [...all]
  }

  /** Collects the properties of all sources. The record's own definition of a property takes precedence. */
  #addFields(fields: Map<string, Part>, own: JsonSchema, sources: readonly JsonSchema[], isRoot: boolean): void {
    for (const source of sources) {
      for (const [name, field] of Object.entries(source.properties ?? {})) {
        // Only a property declared by the record itself may override the built-in `id` of its handle.
        const hidesId = name === 'id' && source !== sources[0] && !isRoot
        const known = fields.get(name)
        if (hidesId || (known !== undefined && Object.hasOwn(sources[0]?.properties ?? {}, name))) continue
        const part = this.#part(field, source !== own)
        const differs = known !== undefined && known.outline !== part.outline && !known.outline.schema['x-joinery']
        fields.set(name, differs ? { ...known, isOneOfSeveral: true } : (known ?? part))
      }
    }
  }

  #innerOf({ additionalProperties, items, 'x-joinery': name }: JsonSchema, isReferenced: boolean): Part | undefined {
    const inner = name === undefined && typeof additionalProperties === 'object' ? additionalProperties : items
    return typeof inner === 'object' ? this.#part(inner, isReferenced) : undefined
  }

  #part(given: unknown, isReferenced: boolean): Part {
    const schema = asSchema(given)
    return { outline: this.#of(schema), isReferenced: isReferenced || schema.$ref !== undefined }
  }
}

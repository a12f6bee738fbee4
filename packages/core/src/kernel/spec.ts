/** A spec describes a schema field: its type, how to create its container, and the handle that applications get. */

import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import { explain } from '../platform/platform.ts'
import type { Anchoring, Container, Place, TypeTable } from './container.ts'
import * as $ from './members.ts'

/**
 * Describes the type of a field in a schema. Functions such as `text()` return one.
 * @typeParam H the handle that the application gets: the container itself, or the fields of a struct.
 */
export interface Spec<H = unknown> {
  /** The number that identifies the type in the encoding. See `tags`. */
  readonly tag: number
  /** False for types that cannot be nested under a removable key. */
  readonly resettable: boolean
  /** The specs of nested values, if the schema declares them. */
  readonly inner?: readonly Spec[]
  /** The fields, if this is a struct. */
  readonly fields?: Readonly<Record<string, Spec>>
  /** For a struct, the copy of this package that has defined it. @internal */
  readonly [$.madeBy]?: object | false
  /** Creates an empty container of this type at a place in a document. */
  create(place: Place): Container
  /** Returns the handle for a container of this type, whether created locally or received. */
  handle(container: Container): H
  /** Converts a container to plain JSON. Only needed if the result depends on nested specs. */
  json?(container: Container): JsonValue
}

/** A spec that writes its own initial values. Separate from `Spec`, whose published type must stay compatible. */
export interface FillingSpec<H> extends Spec<H> {
  fill(container: Container, value: JsonValue): void
  /** Writes the difference between the current content and `value`. If omitted, `fill` is called instead. */
  rewrite?(container: Container, present: JsonValue, value: JsonValue): void
}

/** A spec for records with required fields. Separate from `Spec`, whose published type must stay compatible. */
export interface RequiringSpec extends Spec {
  readonly required: readonly string[]
}

/** Updates a container from its current data, `present`, to `value` by writing only the difference. */
export type Rewrite = (container: Container, spec: Spec, present: JsonValue | undefined, value: JsonValue) => void

/** A tree spec. Its functions for building nodes live here so that bundlers can drop them if trees are unused. */
export interface TreeSpec<H = unknown> extends Spec<H> {
  fillNodes(tree: unknown, type: Spec, nodes: unknown): void
  rewriteNodes(tree: unknown, type: Spec, nodes: unknown, rewrite: Rewrite): void
}

/** A spec for values that refer to text characters by id. Separate to keep `Spec` compatible. @internal */
export interface AnchoredSpec extends Spec {
  readonly anchoring: Anchoring
}

/** Searches a spec and its nested specs for an `Anchoring`, which provides the undo hooks for text references. */
export function anchoringIn(spec: Spec | undefined): Anchoring | undefined {
  return (spec as Partial<AnchoredSpec> | undefined)?.anchoring ?? spec?.inner?.map(anchoringIn).find(Boolean)
}

/** Whether a record lacks a field that its type requires. */
export function isRest(record: Container | undefined, spec: Spec): boolean {
  const { required } = spec as Partial<RequiringSpec>
  if (!required || record?.[$.tag] !== spec.tag) return false
  return required.some((name) => record[$.find]?.(name, spec.fields?.[name]?.tag)?.isBottom() !== false)
}

/** Converts a container to plain JSON, using the spec's own conversion if it has one for this type. */
export function jsonBy(spec: Spec | undefined, container: Container): JsonValue {
  return !spec?.json || spec.tag !== container[$.tag] ? container.toJSON() : spec.json(container)
}

/** Returns a type table that contains only the given spec, if any. */
export function typesOf(spec: Spec | undefined): TypeTable {
  return (tag, place) => (tag === spec?.tag ? spec.create(place) : undefined)
}

/** The handle type of a spec. */
export type HandleOf<S> = S extends Spec<infer H> ? H : never

/** Throws unless the type can be reset. Removing a map key resets its value, so map values must support that. */
export function requireResettable({ resettable }: Pick<Spec, 'resettable'>): void {
  if (!resettable) refuse('CORE_SCHEMA_INVALID', explain('invalid map value type: use orSet or pnCounter'))
}

/** Returns a copy of a spec whose handle is the container itself. */
export const bare = (spec: Spec): Spec<Container> => ({ ...spec, handle: (made) => made })

/** Returns the spec for a type tag. Its `create` throws `CORE_SCHEMA_INVALID` if the tag is not in `types`. */
export function specIn(types: TypeTable | undefined, tag: number): Spec<Container> {
  const create = (place: Place): Container =>
    types?.(tag, place) ?? refuse('CORE_SCHEMA_INVALID', explain('unknown type'))
  return { tag, resettable: true, create, handle: (made) => made }
}

/** The specs created by `struct`, as opposed to other types that are stored as structs but have their own handles. */
export const recordSpecs: WeakSet<Spec> = new WeakSet()

/** The specs of fields that may be stored with another type, as when a JSON Schema allows `null` for an object. */
export const openSpecs: WeakSet<Spec> = new WeakSet()

/** The `fields` of the records that may have further ones, as when a JSON Schema allows additional properties. */
export const extensibleFields: WeakSet<object> = /* @__PURE__ */ new WeakSet()

/** The names that migrations have dropped from a record, by its `fields`. */
export const droppedFields: WeakMap<object, ReadonlySet<string>> = new WeakMap()

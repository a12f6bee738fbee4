/** Specifications of types: what a schema says of a field, how to make its container, and which handle the application gets. */
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import type { Anchoring, Container, Place, TypeTable } from './container.ts'
import * as $ from './members.ts'

/** @typeParam H the handle that the application gets: the container itself, or the fields of a struct. */
export interface Spec<H = unknown> {
  readonly tag: number
  /** False for types that cannot stand below a removable key. */
  readonly resettable: boolean
  /** The types of what its containers hold, where they are specified. */
  readonly inner?: readonly Spec[]
  /** Of a struct: its fields. */
  readonly fields?: Readonly<Record<string, Spec>>
  create(place: Place): Container
  /** The handle of a container of this type, created here or elsewhere. */
  handle(container: Container): H
  /** The value of a container of this type as plain JSON, where that depends on the specification of what it holds. */
  json?(container: Container): JsonValue
}

/** A specification that writes initial values itself. Not in `Spec`, since released programs compare that type. */
export interface FillingSpec<H> extends Spec<H> {
  fill(container: Container, value: JsonValue): void
  /** Writes the difference to the present content. Without it, `fill` must do that. */
  rewrite?(container: Container, present: JsonValue, value: JsonValue): void
}

/** A specification of records that are only whole with some of their fields. Apart for the same reason. */
export interface RequiringSpec extends Spec {
  readonly required: readonly string[]
}

/** Writes the difference between the `present` data of a container and a value. */
export type Rewrite = (container: Container, spec: Spec, present: JsonValue | undefined, value: JsonValue) => void

/** A specification of trees. It brings the functions that write nodes from plain data, so that bundles without trees do not hold them. */
export interface TreeSpec<H = unknown> extends Spec<H> {
  fillNodes(tree: unknown, type: Spec, nodes: unknown): void
  rewriteNodes(tree: unknown, type: Spec, nodes: unknown, rewrite: Rewrite): void
}

/** A specification of values that name units of a text. Apart for the same reason. @internal */
export interface AnchoredSpec extends Spec {
  readonly anchoring: Anchoring
}

/** What undo needs to know of the types in a schema, if anything. */
export function anchoringIn(spec: Spec | undefined): Anchoring | undefined {
  return (spec as Partial<AnchoredSpec> | undefined)?.anchoring ?? spec?.inner?.map(anchoringIn).find(Boolean)
}

/** Whether a record lacks a field that its type requires. */
export function isRest(record: Container | undefined, spec: Spec): boolean {
  const { required } = spec as Partial<RequiringSpec>
  if (required === undefined || record?.[$.tag] !== spec.tag) return false
  return required.some((name) => record[$.find]?.(name, spec.fields?.[name]?.tag)?.isBottom() !== false)
}

/** The value of a container as plain JSON, by the specification that a schema has for its place. */
export function jsonBy(spec: Spec | undefined, container: Container): JsonValue {
  return spec?.json === undefined || spec.tag !== container[$.tag] ? container.toJSON() : spec.json(container)
}

/** A table of one type, or of none. */
export function typesOf(spec: Spec | undefined): TypeTable {
  return (tag, place) => (tag === spec?.tag ? spec.create(place) : undefined)
}

/** The handle of a specification. */
export type HandleOf<S> = S extends Spec<infer H> ? H : never

/** Refuses a type that cannot be reset, and so cannot be removed with its key. */
export function requireResettable({ resettable }: Pick<Spec, 'resettable'>): void {
  if (!resettable) refuse('CORE_SCHEMA_INVALID', 'not below a removable key: use orSet or pnCounter')
}

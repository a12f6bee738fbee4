/** Infers the TypeScript types of handles from a JSON Schema. */
import type { JsonValue } from '../codec/json.ts'
import type { Json } from '../document/json-values.ts'
import type { FieldSpecs, Schema, StructSpec } from '../document/schema.ts'
import type { HandleOf, Spec } from '../kernel/spec.ts'
import type { BoundedCounter } from '../types/bounded-counter.ts'
import type { DisableWinsFlag } from '../types/disable-wins-flag.ts'
import type { EnableWinsFlag } from '../types/enable-wins-flag.ts'
import type { GCounter } from '../types/g-counter.ts'
import type { GSet } from '../types/g-set.ts'
import type { PlainJson } from '../types/json-of.ts'
import type { LwwRegister } from '../types/lww-register.ts'
import type { MvRegister } from '../types/mv-register.ts'
import type { OrMap } from '../types/or-map.ts'
import type { OrSet } from '../types/or-set.ts'
import type { PnCounter } from '../types/pn-counter.ts'
import type { Rga } from '../types/rga.ts'
import type { Text } from '../types/text.ts'
import type { Tree } from '../types/tree.ts'
import type { TwoPhaseSet } from '../types/two-phase-set.ts'

/** The allowed values of the `x-joinery` keyword. */
export type TypedField = keyof Named<unknown> | 'tree'

/** The handle type for each `x-joinery` value. `V` is the element type. */
interface Named<V> {
  /** A text that merges character by character. */
  readonly text: Text
  /** A counter that can increase and decrease. */
  readonly pncounter: PnCounter
  /** A counter that only increases. */
  readonly gcounter: GCounter
  /** A counter that never falls below zero. */
  readonly bcounter: BoundedCounter
  /** A flag for which enabling wins over concurrent disabling. */
  readonly ewflag: EnableWinsFlag
  /** A flag for which disabling wins over concurrent enabling. */
  readonly dwflag: DisableWinsFlag
  /** A register that keeps all concurrent writes. */
  readonly mvreg: MvRegister<AsJson<V>>
  /** A set in which adding wins over concurrent removal. */
  readonly orset: OrSet<AsJson<V>>
  /** A set that only grows. */
  readonly gset: GSet<AsJson<V>>
  /** A set to which a removed element cannot be added again. */
  readonly '2pset': TwoPhaseSet<AsJson<V>>
  /** A value that is replaced as a whole; the latest write wins. */
  readonly lww: LwwRegister<AsJson<V>>
  /** An arbitrary object that merges by key. */
  readonly json: Json
}

type AsJson<V> = V extends JsonValue ? V : JsonValue

/** The document schema type inferred from the JSON Schema `J`. */
export type SchemaFor<J> = J extends { readonly properties: infer P } ? Schema<FieldsFor<P, [J, '#']>> : Schema

/** The root JSON Schema, and the `$ref` of the definition being resolved. */
type Scope = readonly [root: unknown, reference: string]

/** Resolves a `$ref` to the root or to one of its definitions. */
type Target<Root, R> = R extends '#'
  ? Root
  : R extends `#/${infer Group extends keyof Root & string}/${infer Name}`
    ? Name extends keyof Root[Group]
      ? Root[Group][Name]
      : unknown
    : unknown

/** The `$ref` values within a JSON Schema. */
type ReferencesIn<J> = J extends { readonly $ref: infer R }
  ? R
  : J extends { readonly properties: infer P }
    ? ReferencesIn<P[keyof P]>
    : J extends { readonly additionalProperties: infer I extends object } | { readonly items: infer I }
      ? ReferencesIn<I>
      : never

/** The transitive closure of the references `R`. */
type Reachable<Root, R, Known = never> = [R] extends [never]
  ? Known
  : Reachable<Root, Exclude<ReferencesIn<Target<Root, R>>, Known | R>, Known | R>

/** The spec for a `$ref`. A recursive reference is stored without a schema. */
type ReferencedSpec<R extends string, S extends Scope, J = Target<S[0], R>> =
  S[1] extends Reachable<S[0], R>
    ? SpecFor<J extends { readonly properties: unknown } ? { readonly type: 'object' } : Pick<J, 'type' & keyof J>, S>
    : Widened<SpecFor<J, [S[0], R]>>

/** A register declared through `$ref` accepts any JSON, for compatibility with existing programs. */
type Widened<T> = T extends Spec<LwwRegister<infer _>> ? Spec<LwwRegister> : T

/** The fields that correspond to the `properties` of a JSON Schema. */
type FieldsFor<P, S extends Scope> = { readonly [K in keyof P]: SpecFor<P[K], S> } extends infer F extends FieldSpecs
  ? F
  : FieldSpecs

/** The field type that corresponds to a JSON Schema. */
type SpecFor<J, S extends Scope> = J extends { readonly 'x-joinery': infer N }
  ? NamedSpec<J extends { readonly $ref: infer R } ? Target<S[0], R> : J, N, S>
  : J extends { readonly $ref: infer R extends string }
    ? ReferencedSpec<R, S>
    : J extends { readonly properties: infer P }
      ? StructSpec<FieldsFor<P, S>>
      : J extends { readonly additionalProperties: infer V extends object }
        ? Spec<OrMap<HandleOf<SpecFor<V, S>>, PlainJson<HandleOf<SpecFor<V, S>>>>>
        : J extends { readonly type: 'object' }
          ? Spec<Json>
          : J extends { readonly type: 'array' }
            ? ListFor<J, S>
            : Spec<LwwRegister<ValueOf<J>>>

/** The field type that an `x-joinery` keyword selects. */
type NamedSpec<J, N, S extends Scope> = N extends keyof Named<unknown>
  ? Spec<Named<N extends 'lww' ? ValueOf<J> : ItemOf<J>>[N]>
  : (J extends { readonly items: infer I } ? (I extends { readonly $ref: infer R } ? Target<S[0], R> : I) : J) extends {
        readonly properties: infer P
      }
    ? Spec<Tree<HandleOf<StructSpec<FieldsFor<Omit<P, 'id' | 'children'>, S>>>>>
    : never

/** The field type of an array: a set if its items are unique, and otherwise a list. */
type ListFor<J, S extends Scope> = J extends { readonly uniqueItems: true }
  ? Spec<OrSet<ItemOf<J>>>
  : J extends { readonly items: infer I extends object }
    ? SpecFor<I, S> extends Spec<LwwRegister<infer V>>
      ? Spec<Rga<V, V>>
      : Spec<Rga<HandleOf<SpecFor<I, S>>>>
    : Spec<Rga<JsonValue, JsonValue>>

/** The type of the elements of an array schema. */
type ItemOf<J> = J extends { readonly items: infer I } ? ValueOf<I> : JsonValue

/** The TypeScript type of the plain JSON values that `J` describes. */
type ValueOf<J> = J extends { readonly const: infer V extends JsonValue }
  ? V
  : J extends { readonly enum: readonly (infer V extends JsonValue)[] }
    ? V
    : J extends { readonly type: infer T }
      ? Primitive<T extends readonly (infer U)[] ? U : T>
      : JsonValue

/** The TypeScript type for a value of the `type` keyword. */
type Primitive<T> = T extends 'string'
  ? string
  : T extends 'number' | 'integer'
    ? number
    : T extends 'boolean'
      ? boolean
      : T extends 'null'
        ? null
        : JsonValue

/** The types that `toJSON()` returns for the contents of lists, maps and structs. */
import type { JsonValue } from '../codec/json.ts'
import type { Container } from '../kernel/container.ts'
import type { LwwRegister } from './lww-register.ts'

/** The JSON type of a list element: a container's `toJSON` result, or a plain value's own type. */
export type ElementJson<E> = E extends { toJSON(): infer J extends JsonValue } ? J : ValueJson<E>

/** `E` in a form assignable to `JsonValue`, or `JsonValue` itself if there is no such form. */
export type ValueJson<E> = AsType<E> extends infer V extends JsonValue ? V : JsonValue

/** Converts an interface to an equivalent mapped type. */
type AsType<E> = E extends JsonValue ? E : E extends object ? { [K in keyof E]: AsType<E[K]> } : E

/** The JSON type of a struct field or map value. Unwritten registers are omitted, so they do not add `null`. */
export type MemberJson<H> = H extends LwwRegister<infer T> ? T : ElementJson<H>

/** The type that a map returns for a key: a plain value, or a container's handle. */
export type MapValue<H> = H extends LwwRegister<infer T> ? T : LwwRegister extends H ? unknown : H

/** The type that a map accepts for a key: a plain value, or a container's plain data. */
export type MapInput<H, V> = object extends H ? V : MemberJson<H>

// `Accepts<E> extends Accepts<object>` means `object extends E`. With the short form, TypeScript 7.1 does not accept a
// list of strings as a list of any values.
/** A function that takes an element. */
type Accepts<in E> = (element: E) => void

/** An element of a list in `toJSON({ ids: true })`. */
export type ElementWithId<E> =
  Accepts<E> extends Accepts<object>
    ? { id: unknown }
    : [E] extends [RecordHandle]
      ? RecordWithId<E>
      : { id: string; value: [E] extends [Container] ? NestedIds<E, ElementJson<E>> : ElementJson<E> }

/** The members by which the handle of a record is recognized. */
type RecordHandle = {
  /** The record's id, or its own field of that name. */
  readonly id: unknown
  /** Returns the record's fields as plain data. */
  toJSON(): unknown
}

/** A record with its element id. If the record has its own `id` field and it is set, that takes precedence. */
type RecordWithId<H> =
  NestedIds<H, ElementJson<H>> extends infer J
    ? 'id' extends keyof J
      ? Omit<J, 'id'> & { id: string | NonNullable<J['id']> }
      : J & { id: string }
    : never

/** Adds an `id` property to every list record nested in `J`, the JSON type of the handle `H`. */
type NestedIds<H, J> = H extends { idAt: unknown; get(index: number): infer E | undefined }
  ? ([E] extends [RecordHandle] ? RecordWithId<E> : NestedIds<E, ElementJson<E>>)[]
  : H extends { setLww: unknown; get(key: string): infer V | undefined }
    ? Record<string, NestedIds<V, J[keyof J]>>
    : H extends RecordHandle
      ? { [K in keyof J]: K extends keyof H ? NestedIds<H[K], J[K]> : J[K] }
      : J

/** The type of a plain map value, as written by `setLww`. */
export type PlainJson<H> = H extends LwwRegister<infer T> ? T : JsonValue

/** The initial values of a new element: some or all of its plain data. */
export type InitialValues<E> = E extends { toJSON(): infer J extends object } ? J : never

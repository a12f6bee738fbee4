/**
 * A schema declares a document's root fields and their types, from which TypeScript infers the whole shape.
 *
 *     const schema = defineSchema({ title: lww<string>(), items: list(struct({ done: ewFlag() })) })
 *
 * A schema does not restrict the content: undeclared fields are still stored and replicated.
 */

import type { JsonValue } from '../codec/json.ts'
import { Struct, type ViewClass } from '../containers/struct.ts'
import { Text as TextContainer } from '../containers/text.ts'
import { refuse } from '../errors.ts'
import { type Container, collectionsOf, type Place, type TypeTable } from '../kernel/container.ts'
import { enableDeferral } from '../kernel/deferral.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import { type HandleOf, recordSpecs, requireResettable, type Spec, type TreeSpec } from '../kernel/spec.ts'
import { rewriteNodes } from '../map/rewrite.ts'
import type { Unless } from '../mistakes.ts'
import { explain } from '../platform/platform.ts'
import { thisCopy } from '../platform/uses.ts'
import { BoundedCounter } from '../types/bounded-counter.ts'
import { DisableWinsFlag } from '../types/disable-wins-flag.ts'
import { EnableWinsFlag } from '../types/enable-wins-flag.ts'
import { fill, fillNodes } from '../types/fill.ts'
import { GCounter } from '../types/g-counter.ts'
import { GSet } from '../types/g-set.ts'
import type { MemberJson, PlainJson, ValueJson } from '../types/json-of.ts'
import { LwwRegister } from '../types/lww-register.ts'
import { MvRegister } from '../types/mv-register.ts'
import { OrMap } from '../types/or-map.ts'
import { OrSet } from '../types/or-set.ts'
import { PnCounter } from '../types/pn-counter.ts'
import { Rga } from '../types/rga.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import { Tree } from '../types/tree.ts'
import { TwoPhaseSet } from '../types/two-phase-set.ts'
import type { SchemaMigration } from './schema-migration.ts'

/** Field names and their types. */
export type FieldSpecs = Readonly<Record<string, Spec>>

/** The handles of a struct's fields. */
export type Fields<S extends FieldSpecs> = { readonly [K in keyof S]: HandleOf<S[K]> }

/** The handles of a document's root fields, plus a `toJSON` method that returns their plain data. */
export type RootFields<S extends FieldSpecs> = Fields<S> & { toJSON(): JsonOf<S> }

/** The type of a document's root, which is a struct. */
export interface Schema<S extends FieldSpecs = FieldSpecs> extends Spec<Fields<S>> {
  readonly fields: S
  /** The migrations that lead to this schema, oldest first. `defineMigration` adds them. */
  readonly migrations?: readonly SchemaMigration[]
}

/** The type of a struct. */
export interface StructSpec<S extends FieldSpecs = FieldSpecs> extends Spec<StructFields<S>> {
  readonly fields: S
}

/** The handles of a struct's fields, its plain data, and its id. */
export type StructFields<S extends FieldSpecs> = RootFields<S> & RecordId<S>

/** The stable id of a list element, or the key of a map value. A field named `id` overrides it. */
type RecordId<S extends FieldSpecs> = 'id' extends keyof S ? unknown : { readonly id: string }

/**
 * The plain data that `toJSON()` returns for a schema, or for any type in it. Fields never written are omitted.
 *
 *     const item = struct({ name: lww<string>(), tags: orSet<string>() })
 *     type Item = JsonOf<typeof item> // { name?: string; tags?: string[] }
 */
export type JsonOf<S extends Spec | FieldSpecs> = S extends Spec
  ? S extends { readonly fields: infer F extends FieldSpecs }
    ? JsonOf<F>
    : MemberJson<HandleOf<S>>
  : string extends keyof S
    ? JsonValue
    : { -readonly [K in keyof S]?: MemberJson<HandleOf<S[K]>> } extends infer J extends JsonValue
      ? J
      : never

/** Creates the spec for a container type that has no nested specs. */
function specBy<C extends Container>(tag: number, Type: new (place: Place) => C): Spec<C> {
  return {
    tag,
    resettable: tags.isResettable(tag),
    create: (place) => new Type(place),
    handle: (container) => container as C,
  }
}

/** Returns a table of all types in a schema, at any depth, so that bundlers can drop the other types. */
export function typesIn(schema: Spec | undefined): TypeTable {
  const known = new Map<number, Spec>()
  const learn = (spec: Spec): void => {
    if (!known.has(spec.tag)) known.set(spec.tag, spec)
    for (const inner of spec.inner ?? []) learn(inner)
  }
  if (schema !== undefined) learn(schema)
  return (tag, place) => {
    if (place.removable) collectionsOf(place.site)?.requireResettable(tag)
    return known.get(tag)?.create(place)
  }
}

/** Excludes types that are clearly not JSON. `JsonValue` is too strict, as interfaces are not assignable to it. */
type Storable<E> = Unless<
  E,
  Date | RegExp | bigint | symbol | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | ArrayBufferView,
  'values must be JSON: store a Date as a string or number, and a Map as an object'
>

/** A counter that only goes up. */
export const gCounter = (): Spec<GCounter> => specBy(tags.gcounter, GCounter)
/** A counter that goes up and down. */
export const pnCounter = (): Spec<PnCounter> => specBy(tags.pncounter, PnCounter)
/** A counter that never goes below zero. */
export const boundedCounter = (): Spec<BoundedCounter> => specBy(tags.bcounter, BoundedCounter)
/** A set that only grows. */
export function gSet<T extends JsonValue>(): Spec<GSet<T>>
export function gSet<T extends Storable<T>>(): Spec<GSet<ValueJson<T>>>
export function gSet(): Spec<GSet> {
  return specBy(tags.gset, GSet)
}
/** A set whose removals are final. */
export function twoPhaseSet<T extends JsonValue>(): Spec<TwoPhaseSet<T>>
export function twoPhaseSet<T extends Storable<T>>(): Spec<TwoPhaseSet<ValueJson<T>>>
export function twoPhaseSet(): Spec<TwoPhaseSet> {
  return specBy(tags.twoPhaseSet, TwoPhaseSet)
}
/** A set in which an addition wins over a concurrent removal. */
export function orSet<T extends JsonValue>(): Spec<OrSet<T>>
export function orSet<T extends Storable<T>>(): Spec<OrSet<ValueJson<T>>>
export function orSet(): Spec<OrSet> {
  return specBy(tags.orset, OrSet)
}
/** A register that holds one value. The last write wins. */
export function lww<T extends JsonValue>(): Spec<LwwRegister<T>>
export function lww<T extends Storable<T>>(): Spec<LwwRegister<ValueJson<T>>>
export function lww(): Spec<LwwRegister> {
  return specBy(tags.lww, LwwRegister)
}
/** A register that keeps all concurrently written values. */
export function mvRegister<T extends JsonValue>(): Spec<MvRegister<T>>
export function mvRegister<T extends Storable<T>>(): Spec<MvRegister<ValueJson<T>>>
export function mvRegister(): Spec<MvRegister> {
  return specBy(tags.mvreg, MvRegister)
}
/** A boolean flag. Enabling wins over a concurrent disable. */
export const ewFlag = (): Spec<EnableWinsFlag> => specBy(tags.ewflag, EnableWinsFlag)
/** A boolean flag. Disabling wins over a concurrent enable. */
export const dwFlag = (): Spec<DisableWinsFlag> => specBy(tags.dwflag, DisableWinsFlag)
/** A plain-text field for collaborative editing. */
export const text = (): Spec<Text> => specBy(tags.text, TextContainer)

/** The types whose content cannot be reset, and which therefore cannot be nested under a removable key. */
type Lasting = GSet | TwoPhaseSet | BoundedCounter

/** Finds the types that cannot be reset when a map key is removed. Searches the value and its struct fields. */
type LastingIn<H> = [0] extends [1 & H]
  ? never
  : H extends Container
    ? Extract<H, Lasting>
    : H extends { toJSON(): unknown }
      ? LastingIn<H[keyof H]>
      : never

/** Restricts map values to types that can be reset. */
type Removable<H> = Unless<
  LastingIn<H>,
  Lasting,
  'a map cannot hold gSet, twoPhaseSet or boundedCounter: use orSet or pnCounter'
>

/** A map with removable keys. Throws `CORE_SCHEMA_INVALID` for values that cannot be reset. */
export function orMap<H = unknown>(values?: Spec<H> & Removable<H>): Spec<OrMap<H, PlainJson<H>>> {
  if (values !== undefined) requireResettable(values)
  return {
    tag: tags.ormap,
    resettable: true,
    inner: values === undefined ? [] : [values],
    create: (place) => new OrMap<H>(place),
    handle: (container) => (container as OrMap<H>)[$.bind](values),
    json: (container) => (container as OrMap<H>)[$.bind](values).toJSON(),
  }
}

/** A list: of JSON values (`list<string>()`), or of containers of one type (`list(struct({…}))`). */
export function list<E extends Storable<E> = JsonValue>(): Spec<Rga<E, E>>
export function list<H>(elements: Spec<H>): Spec<Rga<H, MemberJson<H>>>
export function list<E>(elements?: Spec<E>): Spec<Rga<E>> {
  return {
    tag: tags.rga,
    resettable: true,
    inner: elements ? [elements] : [],
    create: (place) => new Rga<E>(place),
    handle: (container) => (container as Rga<E>)[$.bind](elements, fill),
    json: (container) => (container as Rga<E>)[$.bind](elements).toJSON(),
  }
}

/**
 * A tree of records, such as an outline: `tree(struct({ title: text() }))`. Throws `CORE_SCHEMA_INVALID` for the
 * reserved field names `id` and `children`, and for fields that cannot be reset.
 */
export function tree<S extends FieldSpecs>(nodes: StructSpec<S>): Spec<Tree<StructFields<S>>> {
  requireResettable(nodes)
  for (const name of ['id', 'children']) {
    if (Object.hasOwn(nodes.fields, name)) refuse('CORE_SCHEMA_INVALID', explain(`field name "${name}" is reserved`))
  }
  const spec: TreeSpec<Tree<StructFields<S>>> = {
    tag: tags.tree,
    fillNodes,
    rewriteNodes,
    resettable: true,
    inner: [nodes],
    create: (place) => new Tree<StructFields<S>>(place),
    handle: (container) => (container as Tree<StructFields<S>>)[$.bind](nodes, fill),
    json: (container) => (container as Tree<StructFields<S>>)[$.bind](nodes).toJSON(),
  }
  return spec
}

/** Options of `struct`. */
export interface StructOptions<S extends FieldSpecs> {
  /**
   * Fields (`lww` or `mvRegister`) that must have a value for a record in a map or graph to be visible. This hides the
   * fragments that a deletion of format 1 and a concurrent edit have left.
   */
  readonly required?: readonly (keyof S & string)[]
}

/**
 * A record with fixed fields of any type. Throws `CORE_SCHEMA_INVALID` if a required field is not a register, or if the
 * struct is inside a map and has a field that cannot be reset.
 */
export function struct<S extends FieldSpecs>(fields: S, { required = [] }: StructOptions<S> = {}): StructSpec<S> {
  enableDeferral()
  for (const name of required) {
    // Only registers can be required: a field of another type may be empty just because a user cleared it.
    const isValue = [tags.lww, tags.mvreg].includes(fields[name]?.tag as number)
    if (!isValue) refuse('CORE_SCHEMA_INVALID', explain(`required field "${name}" must be lww or mvRegister`))
  }
  return Object.assign(recordSpec(fields), required.length > 0 && { required })
}

/** The spec of a document's root or of a nested record. */
export function recordSpec<S extends FieldSpecs>(fields: S): StructSpec<S> {
  const View = viewOf(fields)
  const spec: StructSpec<S> = {
    [$.madeBy]: thisCopy,
    tag: tags.struct,
    fields,
    resettable: Object.values(fields).every((field) => field.resettable),
    inner: Object.values(fields),
    create: (place) => new Struct(place),
    handle: (container) => (container as Struct).view(View) as StructFields<S>,
    json: (container) => (container as Struct)[$.jsonOf](fields),
  }
  recordSpecs.add(spec)
  return spec
}

/** Declares the root fields of a document. */
export function defineSchema<S extends FieldSpecs>(fields: S): Schema<S> {
  const schema = recordSpec(fields)
  learnTypes(schema)
  return schema
}

/** One spec of each type that this program's schemas have, and one of rich text. */
const definedTypes = /* @__PURE__ */ new Map<number | 'anchored', Spec>()

function learnTypes(spec: Spec): void {
  const kind = 'anchoring' in spec ? 'anchored' : spec.tag
  if (!definedTypes.has(kind)) definedTypes.set(kind, spec)
  for (const inner of spec.inner ?? []) learnTypes(inner)
}

/** Returns a schema without fields that decodes the types of all schemas so far. It adds no type to a bundle. */
export function standInSchema(): Schema<FieldSpecs> {
  return Object.assign(recordSpec<FieldSpecs>({}), { inner: [...definedTypes.values()] })
}

/**
 * A class with a getter per field, shared by all handles of a schema. The struct is private, so that fields may have
 * any name.
 */
export function viewOf(fields: FieldSpecs): ViewClass {
  class View extends Handle {
    readonly #struct: Struct
    readonly #handles: unknown[] = []
    /** Returns the unproxied view. This is a function because deep proxies wrap objects but not functions. */
    readonly [$.self] = (): View => this

    constructor(struct: Struct) {
      super()
      this.#struct = struct
    }

    /** Returns the struct as plain data, for `JSON.stringify`. */
    toJSON(): JsonValue {
      const struct = View.#unwrap(this).#struct
      struct[$.place].site.onRead?.(struct)
      return struct[$.jsonOf](fields)
    }

    /** Exposes the struct to code that tracks what selectors read. */
    get [$.parts](): unknown {
      return [View.#unwrap(this).#struct, { fields }]
    }

    /** The record's id. A schema field named `id` replaces this getter on the prototype. */
    get id(): string {
      return View.#unwrap(this).#struct.id
    }

    /** Returns the view that a proxy wraps, because private fields are not accessible through a proxy. */
    static #unwrap(view: Pick<View, typeof $.self>): View {
      return #struct in view ? view : view[$.self]()
    }

    static getter(name: string, spec: Spec, index: number): PropertyDescriptor & ThisType<View> {
      return {
        enumerable: true,
        get() {
          const view = View.#unwrap(this)
          const struct = view.#struct
          view.#handles[index] ??= spec.handle(struct.field(name, spec))
          const handle = view.#handles[index]
          return struct[$.place].site.onRead?.(struct, struct.field(name, spec), handle, spec) ?? handle
        },
      }
    }
  }
  for (const [i, [name, spec]] of Object.entries(fields).entries())
    Object.defineProperty(View.prototype, name, View.getter(name, spec, i))
  return View
}

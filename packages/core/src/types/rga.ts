/**
 * RGA: a replicated list (Roh et al., "Replicated abstract data types", 2011), ordered by Fugue (Weidner and Kleppmann
 * 2023).
 *
 * Elements are JSON values, or containers (records, maps, texts) whose content merges. Conflicts: concurrent insertions
 * at one position never interleave; deleting an element wins over concurrent edits inside it; an insertion into a
 * concurrently deleted range survives; the latest concurrent move wins, and edits follow the moved element. Space: the
 * visible elements, plus a few numbers per move and per run of ids, including deleted runs.
 */

import type { Actor } from '../causality/actor.ts'
import { type JsonValue, normalizeAll } from '../codec/json.ts'
import { attachCollections } from '../collections.ts'
import { CoreError, refuse } from '../errors.ts'
import { causalCodec } from '../kernel/causal-codec.ts'
import type { Container, Inverse, Place, TypeTable } from '../kernel/container.ts'
import type { StandaloneCodec } from '../kernel/contract.ts'
import { ArrayMethods } from '../kernel/lists/array-methods.ts'
import { assignments } from '../kernel/lists/assign-undo.ts'
import { formatElementIds, lookUpElementId } from '../kernel/lists/element-id.ts'
import { type Item, Nested } from '../kernel/lists/items.ts'
import { isOthersAt, renewElements, sparedElements } from '../kernel/lists/list-undo.ts'
import { repeatItems } from '../kernel/lists/repeated-items.ts'
import * as $ from '../kernel/members.ts'
import { mergeInverses } from '../kernel/merge-inverses.ts'
import type { Repeater } from '../kernel/repetition.ts'
import { type Spec, typesOf } from '../kernel/spec.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as limits from '../limits.ts'
import type { fill } from './fill.ts'
import type { ElementJson, ElementWithId, InitialValues } from './json-of.ts'
import type { Struct } from './struct.ts'
import * as tags from './tag-numbers.ts'

/**
 * An ordered list of JSON values, or of records, maps or texts whose content merges. Concurrent insertions at one
 * position never interleave. Deleting an element wins over concurrent edits inside it. The latest concurrent move wins,
 * and edits follow the moved element.
 * @typeParam E the type that `get` returns: a JSON value, or a container's handle.
 * @typeParam V the type of a value to insert: a JSON value, or a container's plain data.
 */
export class Rga<E = JsonValue, V = JsonValue> extends ArrayMethods<E, V, ElementJson<E>> {
  /** @internal */
  readonly [$.tag]: number = tags.rga
  /** Writes initial values. Supplied by the schema, so that bundles without lists of records omit the code. */
  #fill: typeof fill | undefined

  /**
   * @param elements the type of the elements, if they are containers.
   * @param types creates containers received from other replicas. Default: only the type of `elements`.
   */
  constructor(at: Actor | Place, elements?: Spec<E>, types?: TypeTable) {
    super(at)
    this[$.elements] = elements
    const { site } = this[$.place]
    attachCollections(site)
    if (site.standalone) site.types ??= types ?? typesOf(elements)
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<E = JsonValue>(bytes: Uint8Array, actor: Actor, elements?: Spec<E>, types?: TypeTable): Rga<E> {
    return loadEncoded(new Rga<E>(actor, elements, types), bytes)
  }

  /** Sets the element type, which a list created by a remote change does not know yet. @internal */
  [$.bind](elements: Spec<E> | undefined, write?: typeof fill): this {
    this[$.elements] ??= elements
    this.#fill ??= write
    return this
  }

  /**
   * Inserts values before an index. If the schema declares container elements, creates one from each value, as `create`
   * does. A value that does not fit the schema is stored as a plain value, whose members cannot be edited. O(log n +
   * values). Throws `CORE_POSITION_INVALID`, `CORE_VALUE_INVALID`.
   */
  insert(index: number, ...values: V[]): void {
    this.insertAll(index, values)
  }

  /** Like `insert`, but accepts an array, which avoids the engine's limit on the number of arguments. */
  insertAll(index: number, values: readonly V[]): void {
    this[$.checkRange](index, 0)
    this.#insertItems(index, this.#itemsFor(values as readonly JsonValue[]))
    this.#fillFrom(index, values as readonly JsonValue[], true)
  }

  #insertItems(index: number, items: readonly Item[]): void {
    if (items.length === 0) return
    this[$.touch]()
    this[$.insertIds](index, items.length)
    this[$.insertContent](index, items, 0, items.length)
  }

  /** Appends values. */
  push(...values: V[]): void {
    this.insertAll(this.length, values)
  }

  /**
   * Inserts values after an element, which may be deleted, or at the start if `id` is undefined. Returns the ids of the
   * new elements. Throws `CORE_POSITION_INVALID` for an unknown id.
   */
  insertAfter(id: string | undefined, ...values: V[]): string[] {
    return this.insertAllAfter(id, values)
  }

  /** Like `insertAfter`, but accepts an array. */
  insertAllAfter(id: string | undefined, values: readonly V[]): string[] {
    const items = this.#itemsFor(values as readonly JsonValue[])
    const ids = formatElementIds(this[$.place].site, this[$.insertBehind](id, items, items.length), items.length)
    if (ids[0] === undefined || !this.#fill || !this[$.elements]) return ids
    const index = this.indexOf(ids[0]) as number
    this.#fillFrom(index, values as readonly JsonValue[], true)
    return ids.map((_, i) => this.idAt(index + i) as string)
  }

  /** Returns the items to insert: the normalised values, or one container placeholder per value. */
  #itemsFor(values: readonly JsonValue[]): readonly Item[] {
    if (!this.#fill || !this[$.elements]) return normalizeAll(values)
    this.#checkDepth()
    const { tag } = this[$.elements]
    return values.map(() => new Nested(tag))
  }

  /**
   * Writes the initial values of new containers.
   * @param keepsMisfits whether to store a value that does not fit the schema as a plain value instead of throwing.
   */
  #fillFrom(index: number, values: readonly JsonValue[], keepsMisfits: boolean): void {
    if (!this.#fill || !this[$.elements]) return
    try {
      for (const [i, value] of values.entries()) {
        try {
          this.#fill(this[$.find](index + i) as Container, this[$.elements], value)
        } catch (error) {
          if (!keepsMisfits || !(error instanceof CoreError) || error.code !== 'CORE_VALUE_INVALID') throw error
          this.#insertItems(index + i + 1, normalizeAll([value]))
          this.delete(index + i)
        }
      }
    } catch (error) {
      // Remove the partial elements, in case the application catches the error and continues the change.
      this.delete(index, values.length)
      throw error
    }
  }

  #checkDepth(): void {
    if (this[$.place].depth >= limits.containerDepthMax)
      refuse('CORE_LIMIT_EXCEEDED', 'limits.containerDepthMax exceeded')
  }

  /**
   * Inserts a new container before an index, by default at the end, and returns its handle.
   * @param spec the container's type. Default: the list's element type.
   */
  create(index?: number): E
  create<O>(index: number | undefined, spec: Spec<O>): O
  /**
   * Inserts a new container with initial values, given in the form that `toJSON` returns. Throws `CORE_VALUE_INVALID`
   * for fields that are not in the schema and for values of the wrong type.
   */
  create(values: InitialValues<E>, index?: number): E
  create(first: unknown = this.length, second?: unknown): unknown {
    if (typeof first === 'object') return this.#createWith(first as JsonValue, second as number | undefined)
    return this.#create(first as number, (second as Spec | undefined) ?? this[$.elements])
  }

  #create(index: number, type: Spec | undefined): unknown {
    this[$.checkRange](index, 0)
    if (type === undefined) throw new TypeError('an untyped list needs a type argument')
    if (typeof type?.create !== 'function') throw new TypeError('expected create(values, index) or create(index, type)')
    // Check the depth first, so that a failure leaves the list unchanged.
    this.#checkDepth()
    this[$.touch]()
    this[$.insertIds](index, 1)
    const dot = this[$.dotAt](index)
    const child = type.create(this[$.placeOf](dot, false))
    this.children.set(dot, child)
    this[$.insertContent](index, [new Nested(type.tag)], 0, 1)
    return type.handle(child)
  }

  #createWith(values: JsonValue, index: number = this.length): unknown {
    if (!this.#fill || !this[$.elements]) throw new TypeError('initial values need a schema')
    this[$.checkRange](index, 0)
    this.#insertItems(index, this.#itemsFor([values]))
    this.#fillFrom(index, [values], false)
    return this.get(index)
  }

  /** Deletes `count` elements starting at an index. O(log n + runs). Throws `CORE_POSITION_INVALID`. */
  delete(index: number, count = 1): void {
    this[$.checkRange](index, count)
    if (count === 0) return
    this[$.touch]()
    this[$.deleteRange](index, count)
  }

  /** Returns the element at an index, or undefined if out of range. O(1) for values, O(log n) for containers. */
  get(index: number): E | undefined {
    if (!Number.isInteger(index) || index < 0 || index >= this.length) return undefined
    const item = this.items.get(index)
    if (!(item instanceof Nested)) return item as E
    const child = this[$.child](this[$.dotAt](index), item)
    if (!child) return undefined
    return this[$.elements]?.tag === item.tag ? this[$.elements].handle(child) : (child as E)
  }

  /** The elements in order. */
  values(): IterableIterator<E> {
    // Use a plain iterator, because a generator would take twice as long.
    let index = 0
    const next = (): IteratorResult<E> => {
      if (index >= this.length) return { done: true, value: undefined }
      const item = this.items.get(index)
      const value = (item instanceof Nested ? this.get(index) : item) as E
      index += 1
      return { done: false, value }
    }
    return {
      next,
      [Symbol.iterator]() {
        return this
      },
    }
  }

  /** Iterates over the elements, like `values()`. */
  [Symbol.iterator](): IterableIterator<E> {
    return this.values()
  }

  /** Returns the element with the given id, or undefined if it is deleted or unknown. O(log n). */
  byId(id: string): E | undefined {
    return this.get(this.indexOf(id) ?? -1)
  }

  /**
   * Returns the index of the element with an id, or undefined if it is deleted or unknown. An element restored by undo
   * is also found by its former id. O(log n).
   */
  indexOf(id: string): number | undefined {
    const element = lookUpElementId(this[$.place].site, id)
    return element === undefined ? undefined : this[$.shownAt](this[$.named](element))
  }

  /**
   * Moves an element before another one, or to the end. Concurrent moves of the same element converge on one position.
   * O(log n). Throws `CORE_POSITION_INVALID` if either element is deleted or unknown.
   */
  moveBefore(id: string, otherId?: string): void {
    const from = this.indexOf(id)
    const to = otherId === undefined ? this.length : this.indexOf(otherId)
    if (from === undefined || to === undefined) refuse('CORE_POSITION_INVALID', 'no such element')
    this.move(from, to > from ? to - 1 : to)
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    if (inverse[0] === 'assign') assignments.revert?.(this, inverse)
    else super[$.revert](inverse)
  }

  /** @internal */
  [$.spared](inverse: Inverse): readonly string[] {
    return sparedElements(this, inverse)
  }

  /** @internal */
  [$.renew](inverse: Inverse): Inverse {
    return renewElements(this, inverse)
  }

  /** @internal */
  protected override [$.isOthersAt](position: number, inserted?: number): boolean {
    return isOthersAt(this, position, inserted)
  }

  /**
   * Returns the elements as plain data with ids. Records, including those in nested lists, get an `id` property. Other
   * elements of this list become `{ id, value }`.
   */
  override toJSON(options: { readonly ids: true }): ElementWithId<E>[]
  /** Returns the elements as plain data. */
  override toJSON(): ElementJson<E>[]
  override toJSON(options?: { readonly ids: true }): unknown[] {
    const json = super.toJSON()
    if (!options?.ids) return json
    return json.map((item, i) => {
      const element = this[$.find](i)
      const value = withIds(element, item)
      return element?.[$.tag] === tags.struct ? value : { id: this.idAt(i), value }
    })
  }

  /** @internal */
  override [$.codec](): StandaloneCodec {
    return causalCodec
  }

  /** @internal */
  override [$.merge](earlier: Inverse, later: Inverse): Inverse | undefined {
    return mergeInverses(earlier, later)
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatItems
  }
}

/** Recursively adds an `id` property to every list record in a container's plain data. */
function withIds(container: Container | undefined, json: JsonValue): JsonValue {
  const tag = container?.[$.tag]
  const below = (step: string | number, value: JsonValue): JsonValue => withIds(container?.[$.find]?.(step), value)
  if (tag === tags.rga) return (json as JsonValue[]).map((item, i) => below(i, item))
  if (tag !== tags.struct && tag !== tags.ormap) return json
  const members = Object.entries(json as object).map(([key, value]) => [key, below(key, value)])
  const isRecord = tag === tags.struct && container?.[$.place].parent instanceof Rga
  return Object.fromEntries(isRecord ? [['id', (container as Struct).id], ...members] : members)
}

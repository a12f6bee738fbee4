/** Base class of G-Set and 2P-Set: a grow-only collection of elements. */

import { type JsonValue, normalizeJson } from '../../codec/json.ts'
import { valueKey } from '../../codec/value-key.ts'
import { refuse } from '../../errors.ts'
import { Container, type Decoder, type Encoder, emit } from '../container.ts'
import type { Apply, StandaloneCodec } from '../contract.ts'
import * as $ from '../members.ts'
import { repeatMembers } from '../repeated-values.ts'
import type { Repeater } from '../repetition.ts'
import { isReproducible } from '../reproducible.ts'
import { plainCodec } from '../standalone.ts'
import { Elems, readElems } from './elems.ts'

export abstract class GrowingSet<T extends JsonValue> extends Container {
  /** @internal */
  protected [$.elems]: Elems<T> = new Elems<T>()

  /** Adds an element. O(1). Throws `CORE_VALUE_INVALID` if it is not JSON. */
  add(elem: T): void {
    const value = normalizeJson(elem)
    this[$.requireAddable]?.(value)
    this[$.touch]()
    this[$.place].site.mark()
    this[$.insert](value, true)
  }

  /** Throws if an element cannot be added. @internal */
  protected [$.requireAddable]?(elem: T): void

  /** Adds an element if it is absent. If `local` is true, also queues it for the next delta. @internal */
  protected [$.insert](elem: T, local: boolean): void {
    const key = valueKey(elem)
    if (this[$.elems].has(key)) return
    this[$.elems].add(key, elem, local)
    emit(this, (path) => ({ type: 'add', path, elem }))
  }

  /** Returns whether the set contains `elem`. Elements are compared by value. */
  has(elem: T): boolean {
    return this[$.elems].has(valueKey(elem))
  }

  /** The number of elements in the set. */
  get size(): number {
    return this[$.elems].size
  }

  /** Returns the elements in the order of `toJSON`. */
  values(): IterableIterator<T> {
    return isReproducible(this) ? this[$.elems].values() : this.toJSON().values()
  }

  /** The same as `values`, as in a `Set`. */
  keys(): IterableIterator<T> {
    return this.values()
  }

  /** Calls `visit` for each element. Changes to the set during the call do not affect the iteration. */
  forEach(visit: (elem: T) => void): void {
    new Set(this).forEach(visit)
  }

  /** Iterates over the elements, like `values()`. */
  [Symbol.iterator](): IterableIterator<T> {
    return this.values()
  }

  /** The elements in canonical order, the same on every replica. */
  toJSON(): NoInfer<T>[] {
    return this[$.elems].sorted()
  }

  /** @internal */
  override [$.copy](): JsonValue {
    return [...this.values()]
  }

  /** @internal */
  override [$.paste](copied: JsonValue): void {
    for (const elem of copied as readonly T[]) this.add(elem)
  }

  /** @internal */
  isBottom(): boolean {
    return this[$.elems].size === 0
  }

  /** @internal */
  [$.mentions](): boolean {
    return false
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    this[$.elems].writePending(out)
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    this[$.elems].writeState(out)
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const elems = readElems<T>(input)
    return () => {
      for (const elem of elems) this[$.insert](elem, false)
    }
  }

  /** @internal */
  [$.reset](): void {
    refuse('CORE_PRECONDITION_FAILED', 'cannot reset this type')
  }

  /** @internal */
  [$.clear](): void {
    this[$.elems] = new Elems()
  }

  /** @internal */
  override [$.codec](): StandaloneCodec {
    return plainCodec
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatMembers
  }
}

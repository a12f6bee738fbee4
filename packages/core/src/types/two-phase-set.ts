/**
 * 2P-Set: a set with permanent removal, built from two grow-only sets: added and removed (Shapiro et al. 2011).
 *
 * Use it for data such as revocation lists. Conflicts: the removal always wins. Space: all elements ever added,
 * including removed ones. Not supported: adding a removed element again (see `OrSet`), and reset.
 */
import type { Actor } from '../causality/actor.ts'
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import { valueKey } from '../codec/value-key.ts'
import { refuse } from '../errors.ts'
import { type Decoder, type Encoder, emit } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import * as $ from '../kernel/members.ts'
import { Elems, readElems } from '../kernel/sets/elems.ts'
import { GrowingSet } from '../kernel/sets/growing-set.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** A set of JSON values in which a removal is final: the element cannot be added again. */
export class TwoPhaseSet<T extends JsonValue = JsonValue> extends GrowingSet<T> {
  /** @internal */
  readonly [$.tag]: number = tags.twoPhaseSet
  #removed = new Elems<T>()

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): TwoPhaseSet<T> {
    return loadEncoded(new TwoPhaseSet<T>(actor), bytes)
  }

  /** Makes `add` throw `CORE_PRECONDITION_FAILED` for an element that was removed: it cannot come back. @internal */
  protected override [$.requireAddable](elem: T): void {
    if (this.wasRemoved(elem)) refuse('CORE_PRECONDITION_FAILED', 'cannot re-add a removed element')
  }

  /** Removes an element permanently. O(1). Does nothing and returns false if it is not in the set. */
  remove(elem: T): boolean {
    if (!this.has(elem)) return false
    this[$.touch]()
    this[$.place].site.mark()
    this.#remove(normalizeJson(elem), true)
    return true
  }

  /** The same as `remove`. */
  delete(elem: T): boolean {
    return this.remove(elem)
  }

  #remove(elem: T, local: boolean): void {
    const key = valueKey(elem)
    if (this.#removed.has(key)) return
    // If the element's addition is still pending, the next delta lists the removal instead.
    this.#removed.add(key, elem, local || this[$.elems].isPending(key))
    if (this[$.elems].delete(key)) emit(this, (path) => ({ type: 'remove', path, elem }))
  }

  /** @internal */
  protected override [$.insert](elem: T, local: boolean): void {
    if (!this.wasRemoved(elem)) super[$.insert](elem, local)
  }

  /** Whether an element has been removed, and so can never be added again. */
  wasRemoved(elem: T): boolean {
    return this.#removed.has(valueKey(elem))
  }

  /** @internal */
  override isBottom(): boolean {
    return super.isBottom() && this.#removed.size === 0
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    super[$.writePending](out)
    this.#removed.writePending(out)
  }

  /** @internal */
  override [$.writeState](out: Encoder): void {
    super[$.writeState](out)
    this.#removed.writeState(out)
  }

  /** @internal */
  override [$.read](input: Decoder): Apply {
    const applyAdded = super[$.read](input)
    const removed = readElems<T>(input)
    return () => {
      applyAdded()
      for (const elem of removed) this.#remove(elem, false)
    }
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this.#removed = new Elems()
  }
}

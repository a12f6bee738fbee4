/**
 * 2P-Set: a set from which an element can be removed once and for all (Shapiro et al. 2011). It has two sets that only grow: one of
 * added and one of removed elements.
 *
 * For users: a removal wins over everything, for ever; a removed element never comes back. For revocation lists and the like.
 * Conflicts: the removal wins. Space: all elements ever added, removed ones included. Left out: adding again (see `OrSet`); it cannot be
 * reset.
 */
import type { Actor } from '../causality/actor.ts'
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import { valueKey } from '../codec/value-key.ts'
import { refuse } from '../errors.ts'
import { type Decoder, type Encoder, emit } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { Elems, readElems } from '../kernel/elems.ts'
import { loadEncoded } from '../kernel/frame.ts'
import { GrowingSet } from '../kernel/growing-set.ts'
import * as $ from '../kernel/members.ts'
import * as tags from './tag-numbers.ts'

export class TwoPhaseSet<T extends JsonValue = JsonValue> extends GrowingSet<T> {
  /** @internal */
  readonly [$.tag]: number = tags.twoPhaseSet
  #removed = new Elems<T>()

  /** Loads what `encode` wrote; the actor continues it. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): TwoPhaseSet<T> {
    return loadEncoded(new TwoPhaseSet<T>(actor), bytes)
  }

  /** Makes `add` throw `CORE_PRECONDITION_FAILED` for an element that was removed: it cannot come back. @internal */
  protected override [$.requireAddable](elem: T): void {
    if (this.wasRemoved(elem)) refuse('CORE_PRECONDITION_FAILED', 'removed for ever')
  }

  /** Removes an element for ever. O(1). Answers false, and does nothing, when it is not in the set. */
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
    // An addition that no delta has listed yet is listed as a removal.
    this.#removed.add(key, elem, local || this[$.elems].isPending(key))
    if (this[$.elems].delete(key)) emit(this, (path) => ({ type: 'remove', path, elem }))
  }

  /** @internal */
  protected override [$.insert](elem: T, local: boolean): void {
    if (!this.wasRemoved(elem)) super[$.insert](elem, local)
  }

  /** True for an element that was in the set and never can be again. */
  wasRemoved(elem: T): boolean {
    return this.#removed.has(valueKey(elem))
  }

  /** @deprecated Not part of the public API. */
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

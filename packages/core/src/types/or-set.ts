/**
 * OR-Set without tombstones: a set in which an addition wins over a concurrent removal (Bieniusa et al., "An optimized
 * conflict-free replicated set", 2012; deltas after Almeida et al. 2018).
 *
 * Elements are JSON values and can be added and removed repeatedly. A removal affects only the additions that its
 * author had seen. Space: one dot per concurrent addition of an element, nearly always one, and nothing for removed
 * elements. The set does not expose which replica added an element.
 *
 * Merging: each addition has a dot, and an element is in the set while it has dots. A delta lists the dots that it
 * removes. A full state instead has a causal context of all dots that its author knew, and a dot in that context
 * without an element has been removed. Either way `#join` drops the dots, and this replica's causal context prevents
 * them from being added again.
 */

import type { Actor } from '../causality/actor.ts'
import { dotActor } from '../causality/dot.ts'
import { type JsonValue, normalizeJson, readJson, writeJson } from '../codec/json.ts'
import { type ValueKey, valueKey } from '../codec/value-key.ts'
import { causalCodec } from '../kernel/causal-codec.ts'
import { CausalContainer } from '../kernel/causal-container.ts'
import { type Decoder, type Encoder, emit, type Inverse, isOwn, noteInverse } from '../kernel/container.ts'
import type { Apply, StandaloneCodec } from '../kernel/contract.ts'
import { dotOrder, readDots, readOwnDot, writeDot, writeDots } from '../kernel/dots.ts'
import { NONE } from '../kernel/key-rows.ts'
import * as $ from '../kernel/members.ts'
import { mentionsActor } from '../kernel/registers/writes.ts'
import { repeatMembers } from '../kernel/repeated-values.ts'
import type { Repeater } from '../kernel/repetition.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import { isPending, isPrivate, knows, sees } from '../kernel/seen.ts'
import { type Additions, readAdditions, writeAdditions } from '../kernel/sets/additions.ts'
import { ElementTable } from '../kernel/sets/element-table.ts'
import { isKeptByUndo, isSharedEdit, markSharedEdit, unmarkSharedEdit } from '../kernel/shared-edit-marks.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** A copied element, and whether another user also added that element. */
type CopiedElem<T> = readonly [elem: T, shared: boolean]

/** A set of JSON values. If one replica adds an element while another removes it, the element stays. */
export class OrSet<T extends JsonValue = JsonValue> extends CausalContainer {
  /** @internal */
  readonly [$.tag]: number = tags.orset
  #table = new ElementTable<T>()
  /** Additions for the next delta, as `[row, dot, row, dot, …]`. */
  #added: number[] = []
  /** Removed dots to include in the next delta. */
  #gone: number[] = []
  /** Dots whose removal arrived before their addition. */
  readonly #deferred = new Set<number>()

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): OrSet<T> {
    return loadEncoded(new OrSet<T>(actor), bytes)
  }

  /** Adds an element. Adding an existing element again makes it survive concurrent removals. O(1). */
  add(elem: T): void {
    const value = normalizeJson(elem)
    this[$.touch]()
    const key = valueKey(value)
    const row = this.#table.rowOf(key)
    const dot = this[$.place].site.dot()
    if (row === NONE) {
      unmarkSharedEdit(this, `${key}`)
      noteInverse(this, 'unadd', value)
      this.#added.push(this.#insert(key, value, dot), dot)
    } else {
      this.#added.push(row, dot)
      // The new dot replaces all of the element's dots that the author has seen.
      this.#table.setDots(row, [...this.#unseen(row), dot])
    }
  }

  /** Removes an element, unless another replica adds it concurrently. Returns whether it was in the set. O(1). */
  remove(elem: T): boolean {
    const row = this.#table.rowOf(valueKey(elem))
    if (row === NONE) return false
    this[$.touch]()
    this.#removeSeen(row)
    return true
  }

  /** The same as `remove`. */
  delete(elem: T): boolean {
    return this.remove(elem)
  }

  /** Removes all elements. Concurrent additions by other replicas are kept. */
  override clear(): void {
    if (this.size > 0) this.observedReset()
  }

  /** @internal */
  [$.reset](): void {
    for (const row of this.#table.rows()) this.#removeSeen(row)
  }

  #removeSeen(row: number): void {
    if (this[$.place].site.inverses) {
      // Record the stored element, because the application may later mutate the object that it passed.
      const elem = this.#table.elemAt(row)
      noteInverse(this, 'add', elem, this.#isShared(row))
      unmarkSharedEdit(this, `${valueKey(elem)}`)
    }
    this.#setDots(row, this.#unseen(row))
  }

  /** Queues the removal of the element's dots that the current author has seen, and returns the remaining dots. */
  #unseen(row: number): number[] {
    const { site } = this[$.place]
    return this.#table.dotsOf(row).filter((dot) => {
      if (!sees(site, dot)) return true
      // Allocate a dot only when something is removed, so that a no-op does not create a change.
      site.mark()
      if (!isPrivate(site, dot)) this.#gone.push(dot)
      return false
    })
  }

  #setDots(row: number, dots: readonly number[]): void {
    const elem = this.#table.elemAt(row)
    this.#table.setDots(row, dots)
    if (dots.length === 0 && this[$.place].site.patches) this.#emit('remove', elem)
  }

  #insert(key: ValueKey, elem: T, dot: number): number {
    if (this[$.place].site.patches) this.#emit('add', elem)
    return this.#table.insert(key, elem, dot)
  }

  #emit(type: 'add' | 'remove', elem: T): void {
    emit(this, (path) => ({ type, path, elem }))
  }

  #isByOthers(row: number): boolean {
    return this.#table.dotsOf(row).some((dot) => !isOwn(this, dot))
  }

  #isShared(row: number): boolean {
    return this.#isByOthers(row) || isSharedEdit(this, `${valueKey(this.#table.elemAt(row))}`)
  }

  /** @internal */
  override [$.revert]([does, ...needs]: Inverse): void {
    if (does === 'add') this.#addCopy(needs as unknown as CopiedElem<T>)
    else this.#unadd(needs[0] as T)
  }

  #addCopy([elem, shared]: CopiedElem<T>): void {
    if (this.has(elem)) return
    this.add(elem)
    if (shared) markSharedEdit(this, `${valueKey(elem)}`)
  }

  /** Undoes an addition, unless another replica has added the element, too. */
  #unadd(elem: T): void {
    const key = valueKey(elem)
    const row = this.#table.rowOf(key)
    if (row !== NONE && !this.#isByOthers(row) && !isKeptByUndo(this, `${key}`)) this.remove(elem)
  }

  /** @internal */
  override [$.copy](): JsonValue {
    return this.#table.rows().map((row) => [this.#table.elemAt(row), this.#isShared(row)])
  }

  /** @internal */
  override [$.paste](copied: JsonValue): void {
    for (const elem of copied as unknown as CopiedElem<T>[]) this.#addCopy(elem)
  }

  /** Returns whether the set contains `elem`. Elements are compared by value. */
  has(elem: T): boolean {
    return this.#table.rowOf(valueKey(elem)) !== NONE
  }

  /** The number of elements in the set. */
  get size(): number {
    return this.#table.size
  }

  /** Returns the elements in the order of `toJSON`. */
  values(): IterableIterator<T> {
    return isReproducible(this) ? this.#table.elems() : this.toJSON().values()
  }

  /** The same as `values`, as in a `Set`. */
  keys(): IterableIterator<T> {
    return this.values()
  }

  /** Calls `visit` for each element that is present when iteration starts. */
  forEach(visit: (elem: T) => void): void {
    new Set(this).forEach(visit)
  }

  /** Iterates over the elements, like `values()`. */
  [Symbol.iterator](): IterableIterator<T> {
    return this.values()
  }

  /** The elements in canonical order, the same on every replica. */
  toJSON(): NoInfer<T>[] {
    const { actors } = this[$.place].site
    const order = (a: number, b: number): number => actors.compare(dotActor(a), dotActor(b)) || a - b
    return [...new Map(this.#table.additions(order).elems.map((elem) => [valueKey(elem), elem])).values()]
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number, elem: T) => void): void {
    for (const row of this.#table.rows()) for (const dot of this.#table.dotsOf(row)) visit(dot, this.#table.elemAt(row))
  }

  /** @internal */
  isBottom(): boolean {
    this.#settleDeferred()
    return this.#table.size === 0 && this.#deferred.size === 0
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    this.#settleDeferred()
    return mentionsActor(this.#deferred, actor)
  }

  /** @internal */
  [$.clear](): void {
    this.#table = new ElementTable()
    this.#added = []
    this.#gone = []
    this.#deferred.clear()
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    const { writer } = out
    const added = this.#added
    // Fast path for the common case of a single addition.
    if (added.length === 2 && this.#gone.length === 0 && this.#table.holds(added[0] as number, added[1] as number)) {
      writer.byte(1)
      writeDot(out, added.pop() as number)
      writeJson(writer, this.#table.elemAt(added.pop() as number))
      writer.byte(0)
      return
    }
    if (added.length > 0) this.#added = []
    const elems: T[] = []
    const dots: number[] = []
    for (let i = 0; i < added.length; i += 2) {
      const row = added[i] as number
      const dot = added[i + 1] as number
      // The element may since have been removed, or re-added with a new dot.
      if (!this.#table.holds(row, dot)) continue
      elems.push(this.#table.elemAt(row))
      dots.push(dot)
    }
    writeAdditions(out, { elems, dots })
    writeDots(out, this.#gone)
    if (this.#gone.length > 0) this.#gone = []
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    writeAdditions(out, this.#table.additions(dotOrder(out)))
    this.#settleDeferred()
    writeDots(out, [...this.#deferred])
  }

  /** Forgets removals that arrived before their additions, once those additions have arrived too. */
  #settleDeferred(): void {
    const { site } = this[$.place]
    for (const dot of this.#deferred) if (knows(site, dot)) this.#deferred.delete(dot)
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const additions = readAdditions<T>(input)
    const removed = readDots(input)
    return () => this.#join(input, additions, removed)
  }

  /**
   * Fast path: merges a delta with a single addition. Unlike `#join`, it need not check whether the dot is known,
   * because it is only called for new changes and the dot belongs to that change.
   * @internal
   */
  override [$.joinPlain](input: Decoder): boolean {
    const { reader } = input
    if (reader.byte() !== 1 || this.#deferred.size > 0) return false
    const dot = readOwnDot(input)
    const elem = readJson(reader) as T
    if (!reader.endsInZeros(1)) return false
    this.#joinAddition(elem, dot)
    return true
  }

  #join({ site, context }: Decoder, { elems, dots }: Additions<T>, removed: readonly number[]): void {
    if (context && this.#table.size > 0) {
      const shown = new Set(dots)
      for (const dot of this.#table.dots()) if (context.has(dot) && !shown.has(dot)) this.#joinRemoval(dot)
    }
    for (const dot of removed) {
      this.#joinRemoval(dot)
      if (knows(site, dot)) continue
      this.#deferred.add(dot)
      site.mentioned.add(dotActor(dot))
    }
    for (let i = 0; i < dots.length; i += 1) {
      const dot = dots[i] as number
      // Skip known dots: their elements are either in the set already or have been removed.
      if (!knows(site, dot) && !this.#deferred.has(dot)) this.#joinAddition(elems[i] as T, dot)
    }
  }

  #joinAddition(elem: T, dot: number): void {
    const key = valueKey(elem)
    const row = this.#table.rowOf(key)
    if (row === NONE) this.#insert(key, elem, dot)
    else this.#table.addDot(row, dot)
  }

  #joinRemoval(dot: number): void {
    const row = this.#table.rowWith(dot)
    if (row === undefined) return
    // Another replica saw this pending addition in a full state and removed it. Repeat the removal in the next delta.
    if (isPending(this[$.place].site, dot)) this.#gone.push(dot)
    this.#setDots(
      row,
      this.#table.dotsOf(row).filter((other) => other !== dot),
    )
  }

  /** @internal */
  override [$.codec](): StandaloneCodec {
    return causalCodec
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatMembers
  }
}

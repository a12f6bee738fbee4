/** Base class of the three counters: one state for increments and, if supported, one for decrements. */

import type { Actor } from '../../causality/actor.ts'
import type { JsonValue } from '../../codec/json.ts'
import { refuse } from '../../errors.ts'
import {
  Container,
  type ContainerSite,
  type Decoder,
  type Encoder,
  emitValue,
  type Inverse,
  noteInverse,
  type Place,
  unrecorded,
} from '../container.ts'
import type { Apply, StandaloneCodec } from '../contract.ts'
import * as $ from '../members.ts'
import { repeatCount } from '../repeated-values.ts'
import type { Repeater } from '../repetition.ts'
import { plainCodec } from '../standalone.ts'
import { CounterState } from './counter-state.ts'

/** The totals of either the increments or the decrements. */
type State = CounterState<ContainerSite>

function newState(place: Place): State {
  const { cutTally } = place.site
  return place.removable && cutTally ? cutTally(place) : new CounterState(place)
}

export abstract class Counter extends Container {
  /** @internal */
  declare protected readonly [$.up]: State
  /** The decrements. In a grow-only counter, this is the same object as `up`. @internal */
  declare protected readonly [$.down]: State
  readonly #states: readonly State[]

  /** @param directions 1 for a counter that only goes up, 2 for one that also goes down. */
  constructor(at: Actor | Place, directions: 1 | 2) {
    super(at)
    const up = newState(this[$.place])
    const down = directions === 1 ? up : newState(this[$.place])
    this[$.up] = up
    this[$.down] = down
    this.#states = directions === 1 ? [up] : [up, down]
  }

  /** @internal */
  protected [$.count](state: State, by: number): void {
    const { site, parent } = this[$.place]
    state.requireRoom(by)
    // A standalone counter is always writable and has no parent to notify.
    if (parent) this[$.touch]()
    if (site.inverses) noteInverse(this, state === this[$.up] ? 'up' : 'down', by)
    state.raise(by)
    if (site.patches) emitValue(this)
  }

  /** Undoes an increment or decrement by applying its opposite. Does nothing in a grow-only counter. @internal */
  protected [$.uncount](state: State, by: number): void {
    if (this[$.up] !== this[$.down]) this[$.count](state === this[$.up] ? this[$.down] : this[$.up], by)
  }

  /** The value, summed over all replicas. Throws `CORE_VALUE_UNSAFE` outside ±(2^53-1). O(actors). */
  get value(): number {
    const up = this[$.up].total()
    const down = this.#states[1]?.total() ?? 0
    // Use bigint for large totals, because rounding could hide a small difference between them.
    const exact = Number.isSafeInteger(up) && Number.isSafeInteger(down) ? up - down : Number(this.bigValue)
    if (!Number.isSafeInteger(exact)) refuse('CORE_VALUE_UNSAFE', 'counter is not a safe integer: use bigValue')
    return exact
  }

  /** The exact value as a bigint. */
  get bigValue(): bigint {
    return this[$.up].bigTotal() - (this.#states[1]?.bigTotal() ?? 0n)
  }

  /** Returns the value. Outside ±(2^53-1) it is a decimal string, although the declared type is `number`. */
  toJSON(): number {
    const number = Number(this.bigValue)
    return Number.isSafeInteger(number) ? number : (this.bigValue.toString() as unknown as number)
  }

  /** @internal */
  override [$.revert]([counted, by]: Inverse): void {
    if (counted === 'reset') {
      this[$.paste](by as JsonValue)
      return
    }
    const state = counted === 'up' ? this[$.up] : this[$.down]
    // Do not subtract an amount that a reset has already removed.
    const left = Math.min(by as number, state.ownShown())
    if (left > 0) this[$.uncount](state, left)
  }

  /** @internal */
  override [$.merge](earlier: Inverse, later: Inverse): Inverse | undefined {
    const sum = amountOf(earlier) + amountOf(later)
    return Number.isSafeInteger(sum) ? [sum < 0 ? 'down' : 'up', Math.abs(sum)] : undefined
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    for (const state of this.#states) state.visitAuthors(visit)
  }

  /** Returns the increment and decrement totals, so that undo can restore both. @internal */
  override [$.copy](): JsonValue {
    // A purge leaves the increments that it had not seen, which a rescue must not add again.
    if (this[$.place].site.repairs.isRescuing) return this.#states.map((state) => state.shares())
    return this.#states.map((state) => Math.min(state.total(), Number.MAX_SAFE_INTEGER))
  }

  /** @internal */
  override [$.paste](copied: JsonValue): void {
    // The counter of a list's record keeps its totals when the record is emptied.
    if (!this[$.place].removable && !this.isBottom()) return
    let net = 0
    for (const [i, state] of this.#states.entries()) {
      const saved = (copied as (number | [number, number][])[])[i] ?? 0
      const isTotal = typeof saved === 'number'
      const by = Math.min(isTotal ? saved : state.lostOf(saved), Number.MAX_SAFE_INTEGER - state.own())
      if (by <= 0 || (isTotal && CounterState.hasOther(state, by))) continue
      this[$.touch]()
      unrecorded(this, () => this[$.count](state, by))
      state.noteRestored?.(this, by)
      net += i === 0 ? by : -by
    }
    // Record only the net amount. Reverting both directions would double both totals on each undo and redo.
    if (net !== 0) noteInverse(this, net > 0 ? 'up' : 'down', Math.abs(net))
  }

  /** @internal */
  isBottom(): boolean {
    return this.#states.every((state) => state.isBottom())
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    return this.#states.some((state) => state.mentions(actor))
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    for (const state of this.#states) state.writePending(out)
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    for (const state of this.#states) state.writeState(out)
  }

  /** Fast path: merges a delta that contains only its author's totals. @internal */
  override [$.joinPlain](input: Decoder): boolean {
    const up = this[$.up]
    const down = this[$.down]
    const author = input.author as number
    const upTo = up.readOwn(input)
    const downTo = up === down || upTo < 0 ? 0 : down.readOwn(input)
    if (upTo < 0 || downTo < 0 || input.reader.remaining > 0) return false
    if (upTo > 0) up.joinTotal(author, upTo)
    if (downTo > 0) down.joinTotal(author, downTo)
    emitValue(this)
    return true
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const deltas = this.#states.map((state) => state.read(input))
    return () => {
      for (const [i, state] of this.#states.entries()) state.join(deltas[i] ?? [])
      emitValue(this)
    }
  }

  /** @internal */
  [$.reset](): void {
    const { inverses, twin, repairs } = this[$.place].site
    if (repairs.isExpiring && !this[$.place].removable) return
    if (inverses) noteInverse(this, 'reset', this[$.copy]())
    const seen = twin ? twin(this) : this
    const seenStates = seen instanceof Counter && seen[$.tag] === this[$.tag] ? seen.#states : []
    for (const [i, state] of this.#states.entries()) state.cut(seenStates[i])
    emitValue(this)
  }

  /** @internal */
  [$.clear](): void {
    for (const state of this.#states) state.clear()
  }

  /** @internal */
  override [$.codec](): StandaloneCodec {
    return plainCodec
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatCount
  }
}

/** Returns the amount that an effect added to a counter, or NaN for other effects. */
function amountOf([does, by]: Inverse): number {
  return does === 'up' ? (by as number) : does === 'down' ? -(by as number) : NaN
}

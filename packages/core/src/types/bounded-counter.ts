/**
 * Bounded counter: a counter that never goes below its bound, without coordination (Balegas et al., "Extending
 * eventually consistent cloud databases for enforcing numeric invariants", 2015).
 *
 * Use it for credits, stock or quotas. Incrementing gives a replica the right to decrement by the same amount, and
 * rights can be transferred. A decrement beyond this replica's rights throws `CORE_PRECONDITION_FAILED`, even if other
 * replicas have rights left. Conflicts: none, as each number is increased by one actor only. Space: two numbers per
 * actor, and one per pair that ever transferred. The bound holds if changes are applied in causal order, as in
 * documents; a standalone value may read lower while a delta is missing. Not supported: reset, and requesting rights,
 * which needs a protocol.
 */
import { type Actor, type ActorId, parseActorId } from '../causality/actor.ts'
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { refuse } from '../errors.ts'
import { reusedActor } from '../kernel/codec.ts'
import type { ContainerSite, Decoder, Encoder, Place } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { Counter } from '../kernel/counters/counter.ts'
import type { CounterState } from '../kernel/counters/counter-state.ts'
import * as $ from '../kernel/members.ts'
import { SELF, type Site } from '../kernel/site.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** The actor indices of a transfer's sender and receiver, packed into one number. */
type Pair = number

/**
 * A counter for credits or stock, which cannot be overdrawn even offline. A replica may subtract only what it has added
 * or been transferred; subtracting more throws `CORE_PRECONDITION_FAILED`.
 */
export class BoundedCounter extends Counter {
  /** @internal */
  readonly [$.tag]: number = tags.bcounter
  /** The total amount of rights transferred, per sender and receiver. */
  readonly #transfers = new Map<Pair, number>()
  readonly #pending = new Set<Pair>()

  constructor(at: Actor | Place) {
    super(at, 2)
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode(bytes: Uint8Array, actor: Actor): BoundedCounter {
    return loadEncoded(new BoundedCounter(actor), bytes)
  }

  /** Increments the value and this replica's rights. O(1). Throws `CORE_VALUE_INVALID`, `CORE_LIMIT_EXCEEDED`. */
  increment(by = 1): void {
    this[$.count](this[$.up], by)
  }

  /** Decrements, spending rights. O(transfers). Throws `CORE_PRECONDITION_FAILED` if `by` exceeds `rights()`. */
  decrement(by = 1): void {
    this[$.down].requireRoom(by)
    this.#requireRights(by)
    this[$.count](this[$.down], by)
  }

  /** Undo skips an increment if its rights have since been spent or transferred. @internal */
  protected override [$.uncount](state: CounterState<ContainerSite>, by: number): void {
    if (state === this[$.down] || this.rights() >= by) super[$.uncount](state, by)
  }

  /**
   * Transfers rights to another actor. Throws `CORE_PRECONDITION_FAILED` if `amount` exceeds `rights()` or `to` is the
   * local actor, and `CORE_ID_INVALID` for a malformed id.
   */
  transfer(to: ActorId, amount: number): void {
    this.#requireRights(amount)
    const { site } = this[$.place]
    if (!(amount > 0) || !Number.isSafeInteger(amount)) refuse('CORE_VALUE_INVALID', 'expected a positive safe integer')
    const receiver = site.actors.intern(parseActorId(to))
    if (receiver === SELF) refuse('CORE_PRECONDITION_FAILED', 'cannot transfer to self')
    const pair = packDot(SELF, receiver)
    const total = this.#transferred(pair) + amount
    if (total > Number.MAX_SAFE_INTEGER) refuse('CORE_LIMIT_EXCEEDED', 'counter overflow')
    this[$.touch]()
    site.mark()
    site.mentioned.add(receiver)
    this.#transfers.set(pair, total)
    this.#pending.add(pair)
  }

  #transferred(pair: Pair): number {
    return this.#transfers.get(pair) ?? 0
  }

  #requireRights(amount: number): void {
    const held = this.rights()
    if (amount > held) refuse('CORE_PRECONDITION_FAILED', `cannot spend ${amount}: this replica has ${held}`)
  }

  /** Returns the amount by which this replica may decrement, capped at 2^53 - 1. */
  rights(): number {
    // Use bigint, because intermediate sums may exceed the safe integer range.
    let held = BigInt(this[$.up].own()) - BigInt(this[$.down].own())
    for (const [pair, amount] of this.#transfers) {
      if (dotCounter(pair) === SELF) held += BigInt(amount)
      if (dotActor(pair) === SELF) held -= BigInt(amount)
    }
    return held > Number.MAX_SAFE_INTEGER ? Number.MAX_SAFE_INTEGER : Number(held)
  }

  /** @internal */
  override isBottom(): boolean {
    return super.isBottom() && this.#transfers.size === 0
  }

  /** @internal */
  override [$.mentions](actor: number): boolean {
    if (super[$.mentions](actor)) return true
    for (const pair of this.#transfers.keys()) if (dotActor(pair) === actor || dotCounter(pair) === actor) return true
    return false
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    super[$.writePending](out)
    this.#write(out, [...this.#pending])
    this.#pending.clear()
  }

  /** @internal */
  override [$.writeState](out: Encoder): void {
    super[$.writeState](out)
    const reference = (pair: Pair): number => packDot(out.reference(dotActor(pair)), out.reference(dotCounter(pair)))
    this.#write(
      out,
      [...this.#transfers.keys()].sort((a, b) => reference(a) - reference(b)),
    )
  }

  #write(out: Encoder, pairs: readonly Pair[]): void {
    out.writer.varint(pairs.length)
    for (const pair of pairs) {
      out.actor(dotActor(pair))
      out.actor(dotCounter(pair))
      out.writer.varint(this.#transferred(pair))
    }
  }

  /** Disables lazy decoding, because transfers may refer to actors that have no dots. @internal */
  [$.pass](): boolean {
    return false
  }

  /** @internal */
  override [$.read](input: Decoder): Apply {
    const apply = super[$.read](input)
    const { reader, author, site } = input
    const transfers: [Pair, number][] = []
    for (let count = reader.count(3); count > 0; count -= 1) {
      const from = input.actor()
      const to = input.actor()
      const amount = reader.varint()
      if (amount === 0 || from === to) reader.invalid('invalid transfer')
      if (author !== undefined && from !== author) reader.invalid('wrong author')
      const pair = packDot(from, to)
      if (from === SELF && this.#mustKnow(site) && amount > this.#transferred(pair)) reusedActor()
      transfers.push([pair, amount])
    }
    return () => {
      for (const [pair, amount] of transfers) {
        this.#transfers.set(pair, Math.max(amount, this.#transferred(pair)))
        site.mentioned.add(dotActor(pair)).add(dotCounter(pair))
      }
      apply()
    }
  }

  /** Whether to reject unknown transfers by the local actor. They indicate lost state, and risk double spending. */
  #mustKnow({ standalone, resuming }: Site): boolean {
    return standalone && !resuming && !this[$.place].parent
  }

  /** @internal */
  override [$.reset](): void {
    refuse('CORE_PRECONDITION_FAILED', 'cannot reset boundedCounter')
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this.#transfers.clear()
    this.#pending.clear()
  }
}

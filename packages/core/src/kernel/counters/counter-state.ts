/**
 * Counter state: one total per actor, which only that actor increases, merged by maximum (G-Counter, Shapiro et al.
 * 2011). Counters under a removable key use `RemovableCounterState` instead.
 */
import { refuse } from '../../errors.ts'
import { type Decoder, type Encoder, reusedActor } from '../codec.ts'
import { SELF, type Site } from '../site.ts'

export interface Entry {
  readonly actor: number
  readonly sum: number
}

const NONE: readonly number[] = []
const OWN: readonly number[] = [SELF]

/** @typeParam S the counter's `Site` type. */
export class CounterState<S extends Site = Site, E extends Entry = Entry> {
  declare protected readonly site: S
  /** The total of the local actor. */
  #mine = 0
  /** The totals of other actors. Stored sparsely, because a document may have thousands of actors or counters. */
  #others: Map<number, number> | undefined
  protected raised = false
  /** True for a standalone counter, which needs no dots because comparing totals is enough to merge. */
  readonly #dotless: boolean

  constructor({ site, parent }: { readonly site: S; readonly parent: unknown }) {
    this.site = site
    this.#dotless = site.standalone && parent === undefined
  }

  /** Returns the local actor's total in its current entry. */
  own(): number {
    return this.#mine
  }

  protected sum(actor: number): number {
    return actor === SELF ? this.#mine : (this.#others?.get(actor) ?? 0)
  }

  protected setSum(actor: number, sum: number): void {
    if (actor === SELF) this.#mine = sum
    else {
      this.#others ??= new Map()
      this.#others.set(actor, sum)
    }
  }

  /** Returns the actors that may have a non-zero total. */
  protected counters(): readonly number[] {
    return this.#others ? [SELF, ...this.#others.keys()] : OWN
  }

  /** Validates an amount for `raise`. Throws `CORE_VALUE_INVALID` or `CORE_LIMIT_EXCEEDED`. */
  requireRoom(by: number): void {
    if (!(by > 0) || !Number.isSafeInteger(by)) {
      refuse('CORE_VALUE_INVALID', 'expected a positive safe integer')
    }
    if (this.own() + by > Number.MAX_SAFE_INTEGER) refuse('CORE_LIMIT_EXCEEDED', 'counter overflow')
  }

  /** Raises the total of the local actor. The caller must first validate `by` with `requireRoom`. */
  raise(by: number): void {
    this.raised = true
    if (!this.#dotless) this.site.mark()
    this.#mine += by
  }

  /** Returns an actor's contribution to the value. */
  protected counted(actor: number): number {
    return this.sum(actor)
  }

  /** Returns the sum over all actors. Loses precision beyond the safe integer range. */
  total(): number {
    let total = this.counted(SELF)
    if (this.#others) for (const actor of this.#others.keys()) total += this.counted(actor)
    return total
  }

  /** Returns the local user's contribution to the value, across their current and earlier actors. */
  ownShown(): number {
    let shown = 0
    for (const actor of this.site.selves) shown += this.counted(actor)
    return shown
  }

  /** Whether another user has contributed exactly `total`, which suggests that their undo already restored it. */
  static hasOther(state: CounterState, total: number): boolean {
    const { selves } = state.site
    return state.counters().some((actor) => !selves.has(actor) && state.counted(actor) === total)
  }

  /** Called after undo has restored a removed total. @internal */
  noteRestored?(counter: unknown, total: number): void

  /** Returns each actor's contribution, for `lostOf`. @internal */
  shares(): [actor: number, counted: number][] {
    return this.counters().map((actor) => [actor, this.counted(actor)])
  }

  /** Returns how much of earlier `shares` has been removed since. @internal */
  lostOf(shares: readonly (readonly [actor: number, counted: number])[]): number {
    return shares.reduce((sum, [actor, counted]) => sum + Math.max(0, counted - this.counted(actor)), 0)
  }

  visitAuthors(visit: (actor: number) => void): void {
    for (const actor of this.counters()) if (this.counted(actor) > 0) visit(actor)
  }

  bigTotal(): bigint {
    let total = 0n
    for (const actor of this.counters()) total += BigInt(this.counted(actor))
    return total
  }

  /**
   * Marks as removed the part of each actor's total that the change's author had seen.
   * @param _seen this state as the author saw it, possibly in another document; undefined if it did not exist then.
   */
  cut(_seen: CounterState<S> | undefined): void {
    refuse('CORE_PRECONDITION_FAILED', 'cannot reset this type')
  }

  mentions(actor: number): boolean {
    return this.sum(actor) > 0
  }

  isBottom(): boolean {
    return this.#mine === 0 && !this.#others
  }

  clear(): void {
    this.#mine = 0
    this.#others = undefined
    this.raised = false
  }

  writePending(out: Encoder<S>): void {
    this.write(out, this.raised ? OWN : NONE)
    this.raised = false
  }

  writeState(out: Encoder<S>): void {
    const actors = this.counters().filter((actor) => this.mentions(actor))
    this.write(out, inOrder(out, actors))
  }

  protected write(out: Encoder<S>, actors: readonly number[]): void {
    out.writer.varint(actors.length)
    for (let i = 0; i < actors.length; i += 1) {
      out.actor(actors[i] as number)
      this.writeEntry(out, actors[i] as number)
    }
  }

  protected writeEntry({ writer }: Encoder<S>, actor: number): void {
    writer.varint(this.sum(actor))
  }

  /** Decodes and validates a block without applying it. */
  read(input: Decoder<S>): E[] {
    const entries: E[] = []
    for (let count = input.reader.count(2); count > 0; count -= 1) {
      const actor = input.actor()
      const sum = input.reader.varint()
      if (sum === 0) input.reader.invalid('invalid encoding')
      entries.push(this.readEntry(input, { actor, sum }))
    }
    return entries
  }

  protected readEntry({ reader, author, site }: Decoder<S>, entry: Entry): E {
    const { actor, sum } = entry
    if (author !== undefined && actor !== author) reader.invalid('wrong author')
    if (actor === SELF && this.#dotless && !site.resuming && sum > this.own()) reusedActor()
    return entry as E
  }

  /** Fast path: returns the author's total if it is the only entry, 0 for an empty block, and -1 otherwise. */
  readOwn(input: Decoder<S>): number {
    const count = input.reader.byte()
    if (count === 0) return 0
    return count === 1 && input.actor() === input.author ? input.reader.varint() || -1 : -1
  }

  join(entries: readonly E[]): void {
    for (const entry of entries) this.joinEntry(entry)
  }

  /** Merges one actor's total, keeping the larger value. */
  joinTotal(actor: number, sum: number): void {
    const known = this.sum(actor)
    if (known === 0 && !this.#dotless) this.site.mentioned.add(actor)
    if (sum > known) this.setSum(actor, sum)
  }

  protected joinEntry({ actor, sum }: E): void {
    this.joinTotal(actor, sum)
  }
}

/** Sorts actors by their position in the block's actor table. */
function inOrder(out: Encoder, actors: readonly number[]): readonly number[] {
  return actors.length < 2 ? actors : [...actors].sort((a, b) => out.reference(a) - out.reference(b))
}

/** Base class of the four register types, which differ only in how they derive a value from their writes. */

import type { Actor } from '../../causality/actor.ts'
import { dotActor } from '../../causality/dot.ts'
import { type JsonValue, normalizeJson } from '../../codec/json.ts'
import { valueKey } from '../../codec/value-key.ts'
import { refuse } from '../../errors.ts'
import { noteRegister } from '../../platform/uses.ts'
import { causalCodec } from '../causal-codec.ts'
import { CausalContainer } from '../causal-container.ts'
import {
  type Decoder,
  type Encoder,
  emitValue,
  type Inverse,
  isOwn,
  noteInverse,
  type Place,
  unrecorded,
} from '../container.ts'
import type { Apply, StandaloneCodec } from '../contract.ts'
import * as $ from '../members.ts'
import { mergeInverses } from '../merge-inverses.ts'
import { sees } from '../seen.ts'
import { isSelfIn, isSharedEdit, markSharedEdit, unmarkSharedEdit } from '../shared-edit-marks.ts'
import { readRegister } from './register-block.ts'
import { DotWrites, type Keep, type RegisterState } from './register-state.ts'
import {
  after,
  type CopiedWrites,
  checkStamp,
  FALLBACK,
  isRestored,
  isShownOnce,
  RESTORED,
  RESTORED_ONCE,
  repeatedTime,
  type Stamp,
  type Write,
  withoutFallbacks,
  withTime,
} from './writes.ts'

/**
 * A register that keeps only its winning write cannot be emptied. Undoing its first write therefore writes null with
 * this marker as the timestamp's replica. Earlier library versions read that as null.
 */
export const UNWRITTEN = 'unwritten'

/** Whether a register was never written, or its first write was undone. */
export function isUnwritten({ dot, by, value }: Write): boolean {
  return dot === 0 || (by === UNWRITTEN && value === null)
}

/**
 * The undo record of a write: the written value, the previous values, whether other users wrote any of those, how many
 * concurrent values undo restored with it, and the previous winner's time (absent in undo formats 2 and 3).
 */
type WriteNote = readonly [
  does: string,
  written: JsonValue,
  former: JsonValue[],
  shared: boolean,
  beside?: number,
  time?: number,
]

export abstract class Register extends CausalContainer {
  readonly #state: RegisterState
  readonly #keep: Keep

  /** @param all true if the register exposes all concurrent writes, false if it exposes only the latest. */
  constructor(at: Actor | Place, all: boolean, state: RegisterState = new DotWrites()) {
    super(at)
    noteRegister()
    this.#keep = all ? 'unseen' : this[$.place].removable ? 'younger' : 'winner'
    this.#state = state
  }

  /** @internal */
  get state(): RegisterState {
    return this.#state
  }

  /** @internal */
  protected [$.write](value: JsonValue, stamp?: Stamp): void {
    const normal = normalizeJson(value)
    if (stamp !== undefined) checkStamp(stamp)
    this[$.touch]()
    const { site } = this[$.place]
    if (site.inverses) this[$.noteWrite](normal)
    this.#state.set(site, normal, stamp, this.#keep)
    site.migration?.onWrite?.(this)
    if (site.patches) emitValue(this)
  }

  /**
   * Records how to undo the write that is about to be made.
   * @param beside the number of concurrent values that undo is about to restore along with this one.
   * @internal
   */
  [$.noteWrite](written: JsonValue, beside = 0): void {
    if (isUnwritten(this.#state)) unmarkSharedEdit(this)
    // A write that is redone beside others replaces nothing.
    const former = this.#hasFallbacks() && !sees(this[$.place].site, this.#state.dot) ? [] : this.#values()
    const shared = isSharedEdit(this) || this.#state.live().some(({ dot }) => !isSelfIn(this, dotActor(dot)))
    noteInverse(this, 'write', written, former, shared, beside, this.#state.time)
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    const [does, value, former, hadLost] = inverse
    if (does === 'write') this.#takeBack(inverse as WriteNote)
    else if (does === 'rewrite') this.#rewrite(value as JsonValue)
    else {
      // Redo gives a winning write a new timestamp. Undo keeps the old timestamp, to avoid hiding other users' writes.
      const time = this[$.place].site.joint?.isRedoing && !hadLost ? undefined : (former as number | undefined)
      this.#seeing(0, () => this[$.write](value as JsonValue, this.#stampBy(undefined, time)))
    }
  }

  /**
   * Undoes a write if it is still live. The write is matched by value as well as author, because an earlier undo may
   * have restored another user's value under the local actor. Concurrent writes by other users are kept, because they
   * also replaced the previous values.
   */
  #takeBack([, written, former, shared, beside = 0, time]: WriteNote): void {
    const all = this.#state.live()
    const live = withoutFallbacks(all)
    const equal = all.filter(({ value }) => valueKey(value) === valueKey(written))
    const own = equal.find(({ dot, by }) => isOwn(this, dot) || isRestored(by))
    if (!own) return
    const undone = equal.filter((write) => write === own || [write, own].every(isShownOnce))
    const others = (former.length > 0 ? live : all).filter((write) => !undone.includes(write))
    if (!live.includes(own) || others.some(({ dot, by }) => !isOwn(this, dot) || by === FALLBACK)) {
      this[$.touch]()
      if (live.includes(own)) noteInverse(this, 'write beside', written, own.time, own !== live[0])
      else if (former[0] !== undefined) noteInverse(this, 'write', former[0], [written], shared, 0, own.time)
      for (const dot of undone.map(({ dot }) => dot)) this.#seeing(dot, () => this.#state.remove(this[$.place].site))
      this.#addFallback(former[0], time)
      this.#emitShown()
    } else if (live.length > 1 + beside) {
      // Rewrite the remaining values, because a removal would also delete values that undo restored in this change.
      this.#writeAll(live.filter((write) => write !== own).map(({ value }) => value))
      markSharedEdit(this)
    } else if (former.length > 0) {
      this.#writeAll(former, shared, this.#restoringTime(time))
      if (shared) markSharedEdit(this)
    } else this.#unwrite()
  }

  /** Whether undo can restore a value behind other writes. */
  #hasFallbacks(): boolean {
    return this.#keep !== 'winner'
  }

  /** Restores a value behind the remaining writes, whose authors may be undoing them concurrently. */
  #addFallback(value: JsonValue | undefined, time = 0): void {
    const { site, parent, step } = this[$.place]
    if (value === undefined || !this.#hasFallbacks() || parent?.observer?.mergesWrites?.(step as string)) return
    const oldest = withoutFallbacks(this.#state.live()).at(-1)?.time ?? 0
    const timeMicros = Math.min(repeatedTime(time, site.time()), oldest - 1)
    if (timeMicros >= 0)
      this.#seeing(0, () => this.#state.set(site, value, { timeMicros, replica: FALLBACK }, 'unseen'))
  }

  /**
   * The earliest time at which undo can restore a value, so that it hides as few concurrent writes as possible.
   * Returns undefined if the current time should be used.
   */
  #restoringTime(former?: number): number | undefined {
    const { joint } = this[$.place].site
    const time = this.#keep === 'winner' ? this.#state.time : former
    if (time === undefined || joint?.isRedoing || joint?.isProvisional?.(time)) return undefined
    return this.#keep === 'winner' ? after(time) : time
  }

  /** Emits a patch with the visible value. In a map, a value of another type may be hiding this register. */
  #emitShown(): void {
    const { parent, step } = this[$.place]
    emitValue(parent?.[$.showsChild](this) === false ? (parent[$.find]?.(step) ?? this) : this)
  }

  /** Runs a task as if its author had seen only the write with the given dot. */
  #seeing(dot: number, task: () => void): void {
    const { site } = this[$.place]
    const { observes } = site
    site.observes = (seen) => seen === dot
    task()
    site.observes = observes
  }

  /** Resets the register to its unwritten state. In a map, removes the key instead, which is undoable. */
  #unwrite(): void {
    const { parent } = this[$.place]
    if (this.#keep === 'winner') {
      noteInverse(this, 'rewrite', this[$.copy]())
      unrecorded(this, () => this[$.write](null, this.#stampBy(UNWRITTEN, this.#restoringTime())))
    } else if (parent?.[$.removeChild]) parent[$.removeChild](this)
    else this.observedReset()
  }

  /**
   * Restores values that were concurrent, winner first.
   * @param mayBeOthers whether another user may have written the winner, and may want to undo that write.
   * @param time the winner's timestamp. Default: now.
   */
  #writeAll([winner, ...others]: readonly JsonValue[], mayBeOthers = false, time?: number): void {
    if (winner === undefined) return
    this[$.touch]()
    const { site, parent } = this[$.place]
    if (site.inverses) this[$.noteWrite](winner, others.length)
    // Remove the current writes first, because a write with an earlier time would not replace them.
    if (time !== undefined && this.#keep === 'younger') this.#state.remove(site)
    // A flag has one value, which must be that of a concurrent write. An `mvRegister` can show both.
    const marker = typeof this.toJSON() === 'boolean' ? FALLBACK : RESTORED_ONCE
    const replica = time !== undefined && this.#keep === 'unseen' ? marker : mayBeOthers ? RESTORED : undefined
    unrecorded(this, () => this[$.write](winner, this.#stampBy(replica, time)))
    for (const value of others) this.#state.add(site, value)
    if (others.length > 0 || parent?.[$.showsChild](this) === false) this.#emitShown()
  }

  /** Returns the stamp for an undo write. Increments a tied time, so that the replica id does not decide the winner. */
  #stampBy(replica: string | undefined, former?: number): Stamp | undefined {
    const { time, by } = this.#state
    const now = this[$.place].site.time()
    const named = replica === undefined ? undefined : { replica }
    if (former !== undefined) {
      const timeMicros = this.#keep === 'winner' ? former : repeatedTime(former, now)
      return { ...named, timeMicros }
    }
    const isTied = this.#keep === 'winner' && (replica ?? by) !== undefined && time === now
    return isTied ? { ...named, timeMicros: after(time) } : named
  }

  /** The values of all concurrent writes, the winner first. */
  #values(): JsonValue[] {
    return isUnwritten(this.#state) ? [] : withoutFallbacks(this.#state.live()).map(({ value }) => value)
  }

  /** @internal */
  override [$.copy](): CopiedWrites {
    const values = this.#values()
    return this.#keep === 'younger' ? { values, time: this.#state.time } : values
  }

  /** Restores a value with its original time, so that it loses to a newer write that is still in transit. @internal */
  override [$.paste](copied: JsonValue): void {
    const isEmptied = this.#keep === 'winner' && this.#state.dot !== 0
    this.#rewrite(copied, isEmptied ? after(this.#state.time) : undefined)
  }

  #rewrite(copied: JsonValue, at?: number): void {
    const { actors, selves } = this[$.place].site
    const { values, time } = withTime(copied as CopiedWrites)
    if (isUnwritten(this.#state)) this.#writeAll(values, actors.ids.length > selves.size, at ?? time)
  }

  /** @internal */
  isBottom(): boolean {
    return this.#state.isBottom(this[$.place].site)
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    return this.#state.mentions(this[$.place].site, actor)
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    this.#state.writePending(out)
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    this.#state.writeState(out)
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const delta = readRegister(input)
    return () => {
      if (this.#state.join(input, delta, this.#keep)) emitValue(this)
    }
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    if (!this.#state.joinPlain(input, this.#keep)) return false
    emitValue(this)
    return true
  }

  /** @internal */
  [$.reset](): void {
    const { site } = this[$.place]
    if (this.#keep === 'winner') {
      if (!site.repairs.isExpiring) refuse('CORE_PRECONDITION_FAILED', 'cannot reset this type')
      // The earliest time lets every concurrent write win.
      const stamp = { replica: UNWRITTEN, timeMicros: after(this.#state.time) }
      if (!isUnwritten(this.#state)) this.#state.set(site, null, stamp, 'winner')
      return
    }
    if (this[$.place].site.inverses) noteInverse(this, 'rewrite', this[$.copy]())
    this.#state.remove(this[$.place].site)
    emitValue(this)
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number) => void): void {
    for (const { dot } of this.#state.live()) visit(dot)
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    for (const { dot } of withoutFallbacks(this.#state.live())) visit(dotActor(dot))
  }

  /** @internal */
  [$.clear](): void {
    this.#state.clear()
  }

  /** @internal */
  override [$.codec](): StandaloneCodec {
    return causalCodec
  }

  /** @internal */
  override [$.merge](earlier: Inverse, later: Inverse): Inverse | undefined {
    return mergeInverses(earlier, later)
  }
}

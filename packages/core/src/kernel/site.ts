/**
 * What the containers of one document, or of one stand-alone value, share: the table of actors, the dots that are known, the clock, and the
 * change in progress. Containers have no identity and no causality of their own; they ask their site.
 *
 * The names of its members are part of released types and stay.
 */

import { type Actor, ActorTable } from '../causality/actor.ts'
import type { CausalContext } from '../causality/causal-context.ts'
import type { HybridClock } from '../causality/hybrid-clock.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import type { OnRead } from '../reads/root-fields.ts'
import type { Copies } from './copies.ts'
import type { Patch } from './patch.ts'
import { SELF } from './self.ts'
import type { SharedEdits } from './shared-edits.ts'

export { SELF }

const UNKNOWN = -1

export class Site {
  readonly actors: ActorTable = new ActorTable()
  declare readonly clock: HybridClock
  /**
   * The dots that are known; absent where no container merges by causality. Of the local actor it has the dots of finished changes;
   * `settle` adds those of the change in progress.
   */
  declare context: CausalContext | undefined
  /**
   * Actors that a state may refer to although none of their dots is known, as in early removals and transfers. The encoded table of actors
   * needs them, too.
   */
  get mentioned(): Set<number> {
    this.#mentioned ??= new Set()
    return this.#mentioned
  }
  /** Counter of the last dot handed out. */
  last = 0
  /** First counter of the change in progress. Dots of the local actor from here on are pending. */
  first = 1
  /** Last pending counter that others may have seen, because a whole state was encoded before the delta was taken. */
  shown = 0
  /** Number of the change in progress. Containers compare it to know whether they were touched in it. */
  stamp = 1
  /** Whether mutators may run: in a document only during `change`. */
  declare open: boolean
  declare readonly standalone: boolean
  /** The latest time that is accepted in what is read. */
  timeMax: number = Number.POSITIVE_INFINITY
  /** How many containers were made so far. */
  made = 0
  /** During a roll-back: how many containers there were before the changes that are undone. */
  madeMax: number = Number.POSITIVE_INFINITY
  /** True while a state is loaded that the local actor has written. */
  resuming = false
  /** Whether the author of the change in progress had seen a dot; absent where it had seen all. */
  observes: ((dot: number) => boolean) | undefined
  /** The local actor, and those under which this user wrote before, as far as undo knows. */
  get selves(): Set<number> {
    this.#selves ??= new Set([SELF])
    return this.#selves
  }
  /** Copies of list elements that undo has made, by the elements that they stand for. */
  copies: Copies | undefined
  /** Shared-edit markers, where there is an undo manager. See `shared-edits.ts`. */
  joint: SharedEdits | undefined
  /** Patches of the change in progress, where there are subscribers. */
  patches: Patch[] | undefined
  /** Set while a selector runs. @internal */
  onRead: OnRead | undefined
  #mentioned: Set<number> | undefined
  #selves: Set<number> | undefined
  /** Time of the change in progress, once it was needed. */
  #time = UNKNOWN

  constructor(actor: Actor, standalone: boolean, context?: CausalContext) {
    this.context = context
    this.clock = actor.clock
    this.actors.intern(actor.id)
    this.standalone = standalone
    this.open = standalone
  }

  /** A new dot of the local actor. */
  dot(): number {
    return this.dots(1)
  }

  /** `count` consecutive new dots; answers the first. */
  dots(count: number): number {
    if (this.last + count > limits.dotCounterMax) refuse('CORE_LIMIT_EXCEEDED', 'above limits.dotCounterMax')
    const first = this.last + 1
    this.last += count
    return first
  }

  /**
   * The dot that operations of the change in progress share: removals, increments, and writes to different registers need a dot, but not
   * one each.
   */
  mark(): number {
    const own = this.shown < this.first ? this.first : this.shown + 1
    return this.last < own ? this.dot() : own
  }

  /** Time of the change in progress in microseconds. A document's change has one, a stand-alone value one per write. */
  time(): number {
    if (this.standalone) return this.clock.now()
    if (this.#time === UNKNOWN) this.#time = this.clock.now()
    return this.#time
  }

  /** Sets the time of the change in progress. */
  startAt(micros: number): void {
    this.#time = micros
  }

  /** Refuses a time later than `timeMax`, and answers any other. */
  believed(time: number): number {
    if (time > this.timeMax) refuse('CORE_TIME_AHEAD', 'a time is later than accepted here')
    return time
  }

  /** Called before a whole state is encoded: others may see what is pending from then on. */
  show(): void {
    this.settle()
    this.shown = this.last
    this.stamp += 1
  }

  /** Adds the dots of the change in progress to the context. */
  settle(): void {
    if (this.last > 0) this.context?.advance(SELF, this.last)
  }

  /** Reads a part of the stored state that was left unread: against an empty context, and without patches. */
  load(read: () => void): void {
    const { context, patches, resuming } = this
    this.context = undefined
    this.patches = undefined
    this.resuming = true
    try {
      read()
    } finally {
      this.context = context
      this.patches = patches
      this.resuming = resuming
    }
  }

  /** Ends the change in progress. */
  next(): void {
    this.settle()
    this.first = this.last + 1
    this.stamp += 1
    this.#time = UNKNOWN
    this.joint?.settle()
  }

  /** Drops the change in progress, after its containers were cleared. */
  abandon(): void {
    this.last = this.first - 1
    this.stamp += 1
    this.#time = UNKNOWN
    this.joint?.abandon()
    // Their ids are used again.
    this.copies?.dropFrom(this.first)
  }

  /** Called after loading: the next dot follows `last`. */
  resumeAfter(last: number): void {
    this.last = last
    this.next()
  }
}

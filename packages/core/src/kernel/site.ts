/**
 * The state shared by all containers of one document or standalone value: the actor table, the known dots, the clock
 * and the current change. Containers get their identity and causal context from their site.
 *
 * The member names are published API and must not change.
 */

import { spend } from '../budget.ts'
import { type Actor, ActorTable, replicaOf } from '../causality/actor.ts'
import type { DotPrefixes } from '../causality/dot-prefixes.ts'
import type { HybridClock } from '../causality/hybrid-clock.ts'
import { DERIVED } from '../causality/reserved-actors.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import type { Copies } from './copies.ts'
import type { Patch } from './patch.ts'
import { Repairs } from './repairs.ts'
import { SELF } from './self.ts'
import type { UndoState } from './shared-edits.ts'

export { SELF }

const UNKNOWN = -1

export class Site {
  readonly actors: ActorTable = new ActorTable()
  declare readonly clock: HybridClock
  /**
   * The known dots, or undefined if no container needs a causal context to merge. Excludes the dots of the change in
   * progress until `settle` is called.
   */
  declare context: DotPrefixes | undefined
  /** The dots for which a document has stand-ins, known or not. Undefined if it has none. @internal */
  declare reserved: DotPrefixes | undefined
  /**
   * Actors that the state may refer to although none of their dots is known, as when a removal or transfer arrives
   * before their writes. The encoded actor table must include them.
   */
  get mentioned(): Set<number> {
    this.#mentioned ??= new Set()
    return this.#mentioned
  }
  /** The derived actors that the applied changes list. A snapshot lists them too. @internal */
  derived: Set<number> | undefined
  /** Counter of the last dot handed out. */
  last = 0
  /** First counter of the change in progress. Local dots with this counter or a higher one are pending. */
  first = 1
  /** The last pending counter that was included in an encoded full state, and so may be known to other replicas. */
  shown = 0
  /** Sequence number of the current change. A container with the same stamp was already edited in this change. */
  stamp = 1
  /** Whether a mutator has run in the current change of a document. @internal */
  touched = false
  /** Whether mutators may run: in a document only during `change`. */
  declare open: boolean
  declare readonly standalone: boolean
  /** The highest format among a document's changes, including the open one. 1 for a standalone value. @internal */
  format = 1
  /** The latest timestamp accepted in decoded input. */
  timeMax: number = Infinity
  /** The creation time that was last given to a value of a map, in milliseconds. @internal */
  createdLast = 0
  /** The number of containers created so far. */
  made = 0
  /** During a rollback: the number of containers that existed before the changes being rolled back. */
  madeMax: number = Infinity
  /** True while loading a state that the local actor wrote. */
  resuming = false
  /** Tests whether the author of the current change had seen a dot. Undefined if the author had seen all dots. */
  observes: ((dot: number) => boolean) | undefined
  /** Tests whether an insertion that replaces nothing must stay apart from concurrent words. @internal */
  separates: ((text: Pick<string, 'slice'>, position: number, inserted: string) => boolean) | undefined
  /** The local actor, plus any earlier actors of the same user that the undo manager knows about. */
  get selves(): Set<number> {
    this.#selves ??= new Set([SELF])
    return this.#selves
  }
  /** Maps list elements to the copies that undo has created for them. */
  copies: Copies | undefined
  /** Records the deletion of ids that a list or text lacks. Set once a standalone value merges. @internal */
  declare deferDeletion: ((list: object, ids: { actor: number; counter: number; count: number }) => void) | undefined
  /** Only set if there is an undo manager. See `shared-edits.ts`. */
  joint: UndoState | undefined
  /** The edits that merges have made necessary. @internal */
  get repairs(): Repairs {
    this.#repairs ??= new Repairs()
    return this.#repairs
  }
  /** The patches of the current change. Only set if there are subscribers. */
  patches: Patch[] | undefined
  /** Tracks reads of records and fields. Set by `observe` while a selector runs. @internal */
  onRead: ((record: object, field?: object, handle?: unknown, spec?: object) => unknown) | undefined
  #mentioned: Set<number> | undefined
  #selves: Set<number> | undefined
  #repairs: Repairs | undefined
  /** The timestamp of the current change, assigned on first use. */
  #time = UNKNOWN

  constructor(actor: Actor, standalone: boolean, context?: DotPrefixes) {
    this.context = context
    this.reserved = undefined
    this.clock = actor.clock
    this.actors.intern(actor.id)
    this.standalone = standalone
    this.open = standalone
  }

  /** Whether an actor is the local one, or another one of this device, such as the actor before a restart. @internal */
  isOfDevice(actor: number): boolean {
    return this.selves.has(actor) || replicaOf(this.actors.id(actor)) === replicaOf(this.actors.id(SELF))
  }

  /** Whether an actor names the content of a converted value. Its dots are in no causal context. @internal */
  isDerived(actor: number): boolean {
    return !this.standalone && this.actors.id(actor).startsWith(DERIVED)
  }

  /** Call with the actors of each change or snapshot that becomes part of the document. @internal */
  noteDerived(actors: readonly number[]): void {
    for (const actor of actors) if (this.isDerived(actor)) this.derived = (this.derived ?? new Set<number>()).add(actor)
  }

  /** Call with the format of each change or snapshot that becomes part of the document. @internal */
  raiseFormat(format: number): void {
    if (format > this.format) this.format = format
  }

  /** Allocates a dot of the local actor. */
  dot(): number {
    return this.dots(1)
  }

  /** Allocates `count` consecutive dots and returns the first. */
  dots(count: number): number {
    if (this.last + count > limits.dotCounterMax)
      refuse('CORE_LIMIT_EXCEEDED', explain('limits.dotCounterMax exceeded'))
    spend(0, count)
    const first = this.last + 1
    this.last += count
    return first
  }

  /**
   * Returns the shared dot of the current change, allocating it if needed. Removals, increments and writes to different
   * registers can all use the same dot.
   */
  mark(): number {
    const own = this.shown < this.first ? this.first : this.shown + 1
    return this.last < own ? this.dot() : own
  }

  /** Returns the time for a write in microseconds: one per change in a document, a new one each call if standalone. */
  time(): number {
    if (this.standalone) return this.clock.now()
    if (this.#time === UNKNOWN) this.#time = this.clock.now()
    return this.#time
  }

  /** Sets the time of the change in progress. */
  startAt(micros: number): void {
    this.#time = micros
  }

  /** Returns `time`, or throws if it is later than `timeMax`. */
  believed(time: number): number {
    if (time > this.timeMax) refuse('CORE_TIME_AHEAD', explain('timestamp is too far ahead'))
    return time
  }

  /** Called before a full state is encoded, which may expose pending writes to other replicas. */
  show(): void {
    this.settle()
    this.shown = this.last
    this.stamp += 1
  }

  /** Adds the dots of the change in progress to the context. */
  settle(): void {
    if (this.last > 0) this.context?.advance(SELF, this.last)
  }

  /** Runs the deferred decoding of stored state, with an empty context and without emitting patches. */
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
    this.joint?.marks?.settle()
  }

  /** Discards the change in progress. Call after the containers that it edited have been cleared. */
  abandon(): void {
    this.last = this.first - 1
    this.stamp += 1
    this.#time = UNKNOWN
    this.joint?.marks?.abandon()
    // Drop the copies made by the abandoned change, because their ids will be reused.
    this.copies?.dropFrom(this.first)
  }

  /** Continues allocating dots from `last + 1`. Called after loading. */
  resumeAfter(last: number): void {
    this.last = last
    this.next()
  }
}

/**
 * Selective undo and redo of the local actor's changes (Sun et al.). An undo is an ordinary change: it reverts only
 * effects that are still visible, and keeps later remote edits. Deleted content is saved in the undo step, and undo
 * shows it again: under the same ids, or as a copy if it has been purged.
 *
 * Cost: none without a manager; otherwise one entry per mutation, plus the content of each deletion.
 */

import type { JsonValue } from '../codec/json.ts'
import { type Container, type ContainerSite, collectionsOf, type Effect } from '../kernel/container.ts'
import { noteDeleted } from '../kernel/lists/sequence-undo.ts'
import * as $ from '../kernel/members.ts'
import type { UndoState } from '../kernel/shared-edits.ts'
import { SELF } from '../kernel/site.ts'
import type { Spec } from '../kernel/spec.ts'
import * as limits from '../limits.ts'
import { type AddressedEffect, addressed, revert } from './address.ts'
import type { BareDoc } from './bare-doc.ts'
import { Gesture } from './gesture.ts'
import type { FieldSpecs } from './schema.ts'
import { readSteps, type Step, writeSteps } from './undo-steps.ts'

/**
 * How a change is grouped for undo. `joined` adds it to the previous step; `never` excludes it. A function such as
 * `typedIn` returns a key: changes with the same key within `groupMs` form one step, and keyless ones stay separate.
 */
export type UndoManner = 'joined' | 'never' | ((effects: readonly AddressedEffect[]) => string | undefined)

/** Options of `doc.undoManager`. */
export interface UndoOptions {
  /** Changes less than this many milliseconds apart are undone together. Default 500; 0 disables grouping. */
  readonly groupMs?: number
  /** Returns how to group the current change. By default, all changes within `groupMs` are undone together. */
  readonly manner?: () => UndoManner | undefined
  /** The result of `manager.steps()` from an earlier session. */
  readonly steps?: JsonValue
  /**
   * Whether a clock correction may later rewrite a timestamp. Undo does not reuse such a timestamp in a new write,
   * because the correction would miss that write.
   * @internal
   */
  readonly isProvisional?: (timeMicros: number) => boolean
}

/** Runs `mutate` as a document change. */
type Change = (mutate: () => void) => Uint8Array | undefined

/** Gives the SDK access to the `UndoManager` members that are stripped from the published type declarations. */
export interface GestureUndoManager extends UndoManager {
  beginStep(): void
  endStep(): void
  readonly isStepOpen: boolean
}

/**
 * Undoes and redoes the local actor's changes. An undo is an ordinary change: it reverts only effects that are still
 * visible, and keeps later remote edits. Create one with `doc.undoManager()`.
 */
export class UndoManager {
  readonly #change: Change
  readonly #root: Container
  readonly #schema: Spec | undefined
  readonly #state: UndoState
  readonly #site: ContainerSite
  readonly #groupMicros: number
  readonly #manner: UndoOptions['manner']
  #done: Step[] = []
  #undone: Step[] = []
  /** The kind of the current change, which determines the stack that records its effects. */
  #mode: 'new' | 'undo' | 'redo' = 'new'
  /** Whether the next change begins a new step. */
  #closed = true
  /** The grouping key of the previous change. */
  #edited: string | undefined
  /** The step that `beginStep` has opened. */
  #gesture: Gesture | undefined

  /**
   * @internal Created by `doc.undoManager()`.
   * @param beforeReload callbacks that run before the document's state is reloaded. The manager adds one.
   */
  constructor(
    change: Change,
    root: Container,
    { groupMs = 500, steps, manner, isProvisional }: UndoOptions = {},
    beforeReload: (() => void)[] = [],
    schema?: Spec,
  ) {
    const { site } = root[$.place]
    this.#change = change
    this.#root = root
    this.#schema = schema
    site.noteDeleted = noteDeleted as typeof site.noteDeleted
    site.steps = () => [this.#done, this.#undone]
    this.#state = { isRedoing: false, isProvisional, restored: new Set(), stored: [], marks: undefined }
    site.joint = this.#state
    this.#site = site
    this.#groupMicros = groupMs * 1000
    this.#manner = manner
    beforeReload.push(() => this.#renew())
    if (steps !== undefined) [this.#done, this.#undone] = readSteps(steps, site, this.#state)
  }

  /** Whether there is a step to undo. */
  get canUndo(): boolean {
    return this.#done.length > 0
  }

  /** Whether there is an undone step to redo. */
  get canRedo(): boolean {
    return this.#undone.length > 0
  }

  /** Undoes the last step. Returns the bytes of the change, or undefined if there was nothing left to revert. */
  undo(): Uint8Array | undefined {
    return this.#run(this.#done, 'undo')
  }

  /** Redoes the step that was undone last. */
  redo(): Uint8Array | undefined {
    return this.#run(this.#undone, 'redo')
  }

  /** Starts a new undo step with the next change, regardless of `groupMs`. */
  stopGrouping(): void {
    this.#closed = true
    this.#gesture = undefined
  }

  /**
   * Groups all changes until `endStep` into one step, for example during a drag. The step also ends on `undo`, `redo`,
   * `stopGrouping`, `beginStep`, or an unrelated edit after a pause of `limits.undoStepIdleMsMax`.
   * @internal
   */
  beginStep(): void {
    this.#closed = true
    this.#gesture = new Gesture()
  }

  /** Ends the step started by `beginStep`, if it is still open. @internal */
  endStep(): void {
    if (this.#gesture) this.stopGrouping()
  }

  /** Whether a step started by `beginStep` is open and has not timed out. @internal */
  get isStepOpen(): boolean {
    return this.#gesture?.isIdle(this.#site.clock.wallMicros()) === false
  }

  /** Clears the undo and redo stacks. */
  clear(): void {
    this.endStep()
    this.#done = []
    this.#undone = []
    // Also drop the map from deleted elements to their restored copies, which only undo steps need.
    this.#site.copies = undefined
    Object.assign(this.#state, { restored: new Set(), stored: [], marks: undefined })
  }

  /**
   * Serializes the steps, including deleted content, as JSON. Pass the result as `UndoOptions.steps` when the document
   * is reloaded, under any actor. O(steps).
   * @param most the maximum number of recent steps to keep from each of the undo and redo stacks.
   */
  steps(most: number = limits.undoStepsMax): JsonValue {
    this.#renew()
    const youngest = (steps: readonly Step[]): readonly Step[] => steps.slice(Math.max(0, steps.length - most))
    return writeSteps([youngest(this.#done), youngest(this.#undone)], this.#site, this.#state)
  }

  #renew(): void {
    collectionsOf(this.#site)?.renewSteps(this.#root, [...this.#done, ...this.#undone])
  }

  #run(from: Step[], mode: 'undo' | 'redo'): Uint8Array | undefined {
    this.endStep()
    const step = from.pop()
    if (!step) return undefined
    this.#mode = mode
    this.#state.isRedoing = mode === 'redo'
    this.#closed = true
    try {
      return this.#change(() => {
        const effects = collectionsOf(this.#site)?.beginUndo(this.#root, step.effects, this.#schema) ?? step.effects
        for (const effect of effects.toReversed()) revert(this.#root, effect, this.#schema)
      })
    } catch (error) {
      from.push(step)
      throw error
    } finally {
      this.#state.isRedoing = false
      this.#mode = 'new'
      this.#closed = true
    }
  }

  /** Whether a change joins the previous step. Time-based grouping ends after `groupMs` or if the clock goes back. */
  #belongs(last: Step | undefined, now: number, effects: readonly AddressedEffect[], manner?: UndoManner): boolean {
    const before = this.#edited
    this.#edited = typeof manner === 'function' ? manner(effects) : undefined
    if (manner === 'joined') return true
    if (this.#gesture?.takes(effects, now)) return true
    this.endStep()
    const micros = now - (last?.timeMicros ?? 0)
    const isSame = manner === undefined || (before !== undefined && before === this.#edited)
    return isSame && micros >= 0 && micros < this.#groupMicros
  }

  /** Records a change. @internal */
  note(noted: readonly Effect[]): void {
    const isNew = this.#mode === 'new'
    const manner = isNew ? this.#manner?.() : 'joined'
    if (noted.length === 0 || manner === 'never') return
    const effects = noted.map(addressed)
    // Use the wall clock: the change's own timestamp may be ahead because of other replicas' clocks.
    const timeMicros = this.#site.clock.wallMicros()
    const { first: from, last: to, actors } = this.#site
    const actor = actors.id(SELF)
    if (isNew) this.#undone = []
    const steps = this.#mode === 'undo' ? this.#undone : this.#done
    let step = steps.at(-1)
    // Changes that a listener makes in response to an undo join the same step, regardless of the elapsed time.
    if (!this.#belongs(step, timeMicros, effects, manner) || this.#closed || !step) {
      step = { effects: [], timeMicros, dots: [actor, from, to] }
      steps.push(step)
    }
    if (this.#gesture) this.#gesture.add(step.effects, noted, timeMicros)
    else for (const effect of effects) step.effects.push(effect)
    step.timeMicros = timeMicros
    step.dots = step.dots?.[0] === actor ? [actor, step.dots[1], to] : undefined
    this.#closed = false
    if (this.#done.length > limits.undoStepsMax) this.#done.shift()
  }
}

/** Returns a document's undo manager, creating it on the first call. See `SchemaDoc.undoManager`. */
export function undoManagerOf<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, options?: UndoOptions): UndoManager {
  const replica = doc[$.replica]
  replica.undo ??= new UndoManager(
    (mutate) => doc.change(mutate),
    replica.root,
    options,
    replica.beforeReload,
    replica.schema,
  )
  return replica.undo as UndoManager
}

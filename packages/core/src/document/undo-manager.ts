/**
 * Undo and redo of changes by the local actor. Undo is a change like any other: it reverts an effect only where that still shows, and leaves
 * what others wrote since (selective undo of own operations, Sun et al.). A deletion saves the deleted content here; undo inserts it again in the
 * same place, as a copy with new ids.
 *
 * Cost: nothing without a manager; with one an entry per mutation, which for a deletion holds the deleted content.
 */
import type { JsonValue } from '../codec/json.ts'
import type { Container, Effect } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { type Address, SharedEdits } from '../kernel/shared-edits.ts'
import { SELF, type Site } from '../kernel/site.ts'
import { anchoringIn, type Spec } from '../kernel/spec.ts'
import * as limits from '../limits.ts'
import { type AddressedEffect, addressed, renewed, revert, sparedBy } from './address.ts'
import { Gesture } from './gesture.ts'
import { readSteps, type Step, writeSteps } from './undo-steps.ts'

/**
 * How a change is undone. `joined`: with the change before. `never`: it stays. A function names what the change edits, such as `typedIn`: changes with the
 * same name within `groupMs` are undone together, those without a name each on its own.
 */
export type UndoManner = 'joined' | 'never' | ((effects: readonly AddressedEffect[]) => string | undefined)

export interface UndoOptions {
  /** Changes within this time of the one before are undone together; 500 by default, 0 for each on its own. */
  readonly groupMs?: number
  /** Answers how the change in progress is undone. Without one, all changes within `groupMs` are undone together. */
  readonly manner?: () => UndoManner | undefined
  /** Steps that `manager.steps()` answered in an earlier session. */
  readonly steps?: JsonValue
  /**
   * Whether a time is that of a change that may yet be restamped. Undo does not repeat such a time in a write, where
   * correcting a wrong clock would miss it.
   * @internal
   */
  readonly isProvisional?: (timeMicros: number) => boolean
}

/** Makes a change of the document. */
type Change = (mutate: () => void) => Uint8Array | undefined

const isWithin = (address: Address, outer: Address): boolean => outer.every((step, i) => address[i] === step)

/** Every undo manager is one. The SDK uses these members, which the declaration of the class leaves out. */
export interface GestureUndoManager extends UndoManager {
  beginStep(): void
  endStep(): void
  readonly isStepOpen: boolean
  readonly needsRepair: boolean
  repair(): void
}

export class UndoManager {
  readonly #change: Change
  readonly #root: Container
  readonly #schema: Spec | undefined
  readonly #sharedEdits: SharedEdits
  readonly #site: Site
  readonly #groupMicros: number
  readonly #manner: UndoOptions['manner']
  #done: Step[] = []
  #undone: Step[] = []
  /** What the change in progress is, which decides where its effects are recorded. */
  #mode: 'new' | 'undo' | 'redo' = 'new'
  /** Whether the next change begins a new step. */
  #closed = true
  /** What the last change edited. */
  #edited: string | undefined
  /** The step that `beginStep` has opened. */
  #gesture: Gesture | undefined

  /**
   * @internal Made by `doc.undoManager()`.
   * @param beforeReload gets a task to run before another state replaces the present one.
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
    site.anchoring = anchoringIn(schema)
    site.joint ??= new SharedEdits()
    site.joint.isProvisional = isProvisional
    this.#sharedEdits = site.joint
    this.#site = site
    this.#groupMicros = groupMs * 1000
    this.#manner = manner
    beforeReload.push(() => this.#renew())
    if (steps === undefined) return
    const { done, undone } = readSteps(steps, site)
    this.#done = done
    this.#undone = undone
  }

  get canUndo(): boolean {
    return this.#done.length > 0
  }

  get canRedo(): boolean {
    return this.#undone.length > 0
  }

  /** Undoes the last step. Answers the bytes of the change; undefined when none of its effects shows any more. */
  undo(): Uint8Array | undefined {
    return this.#run(this.#done, 'undo')
  }

  /** Redoes the step that was undone last. */
  redo(): Uint8Array | undefined {
    return this.#run(this.#undone, 'redo')
  }

  /** Makes the next change a new step, however soon it comes. */
  stopGrouping(): void {
    this.#closed = true
    this.#gesture = undefined
  }

  /**
   * Makes all changes until `endStep` one step, such as those of a drag. The step also ends with `undo`, `redo`,
   * `stopGrouping`, the next `beginStep`, and a change of something else after a pause of `limits.undoStepIdleMsMax`.
   * @internal
   */
  beginStep(): void {
    this.#closed = true
    this.#gesture = new Gesture()
  }

  /** Ends the step that `beginStep` has begun, if it is still open. @internal */
  endStep(): void {
    if (this.#gesture !== undefined) this.stopGrouping()
  }

  /** Whether `beginStep` has begun a step that the next change would join, whatever it edits. @internal */
  get isStepOpen(): boolean {
    return this.#gesture?.isIdle(this.#site.clock.wallMicros()) === false
  }

  /** Whether another user's undo has arrived that restores the same total of a counter as one made here. @internal */
  get needsRepair(): boolean {
    return this.#sharedEdits.repairs.length > 0
  }

  /** Removes the duplicate totals. To be called in a change of its own, which is not an undo step. @internal */
  repair(): void {
    const { site } = this.#root[$.place]
    site.inverses = undefined
    // Like a migration, it must not revive what is deleted concurrently.
    site.migration = { deleted: new Set() }
    try {
      for (const repair of this.#sharedEdits.repairs.splice(0)) repair()
    } finally {
      site.migration = undefined
    }
  }

  /** Forgets all steps. */
  clear(): void {
    this.endStep()
    this.#done = []
    this.#undone = []
    // Only steps refer to the originals of copies.
    this.#site.copies = undefined
    this.#sharedEdits.clear()
  }

  /**
   * The steps with the content that they deleted, as JSON to be stored. Pass it as `UndoOptions.steps` when the document is loaded again, under
   * the same or another actor. O(steps).
   * @param most the number of latest steps to keep in each direction.
   */
  steps(most: number = limits.undoStepsMax): JsonValue {
    this.#renew()
    const youngest = (steps: readonly Step[]): readonly Step[] => steps.slice(Math.max(0, steps.length - most))
    return writeSteps({ done: youngest(this.#done), undone: youngest(this.#undone) }, this.#site)
  }

  /** Adds to the saved content of deletions what others have written in it since, before the document forgets that. */
  #renew(): void {
    for (const { effects } of [...this.#done, ...this.#undone]) {
      for (const [i, effect] of effects.entries()) effects[i] = renewed(this.#root, effect)
    }
  }

  #run(from: Step[], mode: 'undo' | 'redo'): Uint8Array | undefined {
    this.endStep()
    const step = from.pop()
    if (step === undefined) return undefined
    this.#mode = mode
    this.#sharedEdits.isRedoing = mode === 'redo'
    this.#closed = true
    try {
      return this.#change(() => {
        // What is kept because others have edited it is kept whole.
        const spared = step.effects.flatMap((effect) => sparedBy(this.#root, effect, this.#schema))
        for (const effect of step.effects.toReversed()) {
          if (!spared.some((address) => isWithin(effect.address, address))) revert(this.#root, effect)
        }
      })
    } catch (error) {
      from.push(step)
      throw error
    } finally {
      this.#sharedEdits.isRedoing = false
      this.#mode = 'new'
      this.#closed = true
    }
  }

  /** Whether a new change belongs to the step before. Not if it comes too late, or if the clock was set back. */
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

  /** Records a change. @deprecated Not part of the public API. */
  note(noted: readonly Effect[]): void {
    const isNew = this.#mode === 'new'
    const manner = isNew ? this.#manner?.() : 'joined'
    if (noted.length === 0 || manner === 'never') return
    const effects = noted.map(addressed)
    // Not the time of the change, which may be ahead because of other clocks.
    const timeMicros = this.#site.clock.wallMicros()
    const { first: from, last: to, actors } = this.#site
    const actor = actors.id(SELF)
    if (isNew) this.#undone = []
    const steps = this.#mode === 'undo' ? this.#undone : this.#done
    let step = steps.at(-1)
    // Changes that a listener makes in response to an undo belong to that undo, however late they are.
    if (!this.#belongs(step, timeMicros, effects, manner) || this.#closed || step === undefined) {
      step = { effects: [], timeMicros, dots: [actor, from, to] }
      steps.push(step)
    }
    if (this.#gesture !== undefined) this.#gesture.add(step.effects, effects, timeMicros)
    else for (const effect of effects) step.effects.push(effect)
    step.timeMicros = timeMicros
    step.dots = step.dots?.[0] === actor ? [actor, step.dots[1], to] : undefined
    this.#closed = false
    if (this.#done.length > limits.undoStepsMax) this.#done.shift()
  }
}

/**
 * Undo and redo of a document. The steps survive when another state replaces the document's, and when the process or page begins again. They are
 * saved with a delay: after a crash the youngest may be missing, and what they did stays done.
 */
import { type ActorId, type JsonValue, type SchemaDoc, typedIn, type UndoManner } from '@joinery/core'
import type { GestureUndoManager } from '@joinery/core/internal'
import type { Host } from '@joinery/http-client/common'
import type { LiveLimits } from './limits.ts'
import type { LocalChange } from './local/pending-changes.ts'
import type { Shelf } from './storage-provider.ts'

type Undoable = Pick<SchemaDoc, 'actor' | 'incarnation' | 'undoManager' | 'version'>

/** The saved steps, with the incarnation of the document that they belong to (`life`, as earlier releases named it). */
interface KeptSteps {
  readonly life: string
  readonly steps: JsonValue
}

export interface UndoHistoryOptions {
  /** Names the saved steps of this document. */
  readonly name: string
  readonly host: Host
  readonly limits: LiveLimits
  readonly doc: () => Undoable
  /** Whether a time is that of a change which the server has not stored. */
  readonly isProvisional: (timeMicros: number) => boolean
  /** Whether changes are grouped by time alone, whatever they edit. */
  readonly isByTime?: boolean
  /** Undefined where nothing can be saved. */
  readonly shelf: () => Promise<Shelf | undefined>
}

export class UndoHistory {
  readonly #options: UndoHistoryOptions
  #of: Undoable | undefined
  #manager: GestureUndoManager | undefined
  #cancel: (() => void) | undefined
  #isResumed = false
  #isWanted = false
  /** Ends the step that was begun last. */
  #end: (() => void) | undefined
  /** Ends the step of the group whose function is running. Steps that begin and end in it are a part of it. */
  #endGroup: (() => void) | undefined
  /** How the change in progress is undone. */
  #manner: UndoManner = typedIn

  constructor(options: UndoHistoryOptions) {
    this.#options = options
  }

  /** Undefined until the saved steps are read: a document has one manager, which begins with them. */
  get manager(): GestureUndoManager | undefined {
    this.#isWanted = true
    return this.#isResumed ? this.#current() : undefined
  }

  /** Runs something whose changes are undone in this manner. What is in a change that stays, stays too. */
  as<R>(manner: UndoManner, run: () => R): R {
    const before = this.#manner
    if (before !== 'never') this.#manner = manner
    try {
      return run()
    } finally {
      this.#manner = before
    }
  }

  get isResumed(): boolean {
    return this.#isResumed
  }

  /** Begins a step that stays open. Returns a function that ends it, unless another one has begun since. */
  begin(): () => void {
    const end = (): void => {
      if (this.#end === end) this.end()
    }
    this.#end = end
    if (!this.#endGroup) this.manager?.beginStep()
    return end
  }

  end(): void {
    this.#end = this.#endGroup
    if (!this.#end) this.#manager?.endStep()
  }

  /** Runs something whose changes are undone together, up to the end of the promise if it returns one. */
  group<R>(run: () => R): R {
    const { manager } = this
    // A group in another one, or in an open step, is a part of it.
    if (this.#manner !== typedIn) return run()
    if (manager?.isStepOpen) return this.as('joined', run)
    const end = this.begin()
    this.#endGroup = end
    let result: R | undefined
    try {
      result = this.as('joined', run)
      return result instanceof Promise ? (result.finally(end) as R) : result
    } finally {
      this.#endGroup = undefined
      if (!(result instanceof Promise)) end()
    }
  }

  #current(gone: readonly LocalChange[] = []): GestureUndoManager {
    const doc = this.#options.doc()
    if (this.#manager === undefined || doc !== this.#of) {
      const before = this.#of
      const steps = before && goesOn(before, doc, gone) ? this.#manager?.steps() : undefined
      const isStepOpen = this.#manager?.isStepOpen
      this.#manager = this.#open(doc, gone.length > 0 ? without(steps, gone) : steps)
      // The rest of a gesture is one more step, not one for each change.
      if (isStepOpen) this.#manager.beginStep()
      this.#of = doc
    }
    return this.#manager
  }

  /** Reads the saved steps. To be called when the document is loaded, before it is changed. */
  async resume(): Promise<void> {
    const kept = await this.#read().catch(() => {
      // Undo starts without the steps of the last visit. The document does not depend on them.
      return undefined
    })
    const doc = this.#options.doc()
    this.#isResumed = true
    if (kept?.life === doc.incarnation) {
      this.#manager = this.#open(doc, kept.steps)
      this.#of = doc
    } else if (this.#isWanted) this.#current()
    if (this.#end !== undefined) this.#manager?.beginStep()
  }

  /** Ignores steps that cannot be used. */
  #open(doc: Undoable, steps: JsonValue | undefined): GestureUndoManager {
    const manner = () => (this.#options.isByTime && this.#manner === typedIn ? undefined : this.#manner)
    const options = { manner, isProvisional: this.#options.isProvisional }
    try {
      return doc.undoManager(steps === undefined ? options : { ...options, steps }) as GestureUndoManager
    } catch {
      // The saved steps are damaged, or belong to another state of the document.
      return doc.undoManager(options) as GestureUndoManager
    }
  }

  /** Rejects where it cannot be read. */
  async #read(): Promise<KeptSteps | undefined> {
    const shelf = await this.#options.shelf()
    const text = await shelf?.read(this.#options.name)
    return text === undefined ? undefined : (JSON.parse(text) as KeptSteps)
  }

  /** The next document is another person's, and gets none of these steps. */
  forget(): void {
    this.#of = undefined
  }

  /** The document changed, or was replaced. @param gone changes made here that the new one is without. */
  changed(gone?: readonly LocalChange[]): void {
    if (this.#manager === undefined) return
    // The manager has to exist before the next change.
    this.#current(gone)
    this.#cancel ??= this.#options.host.setTimer(this.#options.limits.markDelayMs, () => void this.flush())
  }

  /** An earlier version was restored, so the steps no longer describe the document. Unsaved edits keep theirs. */
  restored(replica: { readonly pending: number }): void {
    if (replica.pending === 0 && !this.#manager?.isStepOpen) this.#manager?.clear()
  }

  /**
   * Corrects counters that this user and another have both restored, after the changes that are being applied. It waits
   * until no edit is pending: if this user's restoration were discarded, the correction would remove the only total.
   */
  repair(doc: { change(mutate: () => void): unknown }, replica: { readonly pending: number }): void {
    if (!this.#manager?.needsRepair) return
    Promise.resolve()
      .then(() => replica.pending === 0 && doc.change(() => this.#manager?.repair()))
      .catch(() => {
        // The document takes no edits now. The next change retries, and the other user makes the same correction.
      })
  }

  /** Saves the steps now, if they changed. */
  async flush(): Promise<void> {
    if (this.#cancel === undefined) return
    this.#cancel()
    this.#cancel = undefined
    try {
      const shelf = await this.#options.shelf()
      await shelf?.write(this.#options.name, this.#text())
    } catch {
      // The steps stay in memory, and are written again after the next edit.
    }
  }

  /** The youngest steps, as many as there is room for. */
  #text(): string | undefined {
    const { undoStepsMax, undoTextLengthMax } = this.#options.limits
    for (let most = undoStepsMax; most >= 1; most = Math.floor(most / 2)) {
      const kept: KeptSteps = { life: this.#options.doc().incarnation, steps: this.#current().steps(most) }
      const text = JSON.stringify(kept)
      if (text.length <= undoTextLengthMax) return text
    }
    return undefined
  }
}

/** Whether a document has all changes of the one before, except those that are gone. A document that began from the server has not. */
function goesOn(before: Undoable, next: Undoable, gone: readonly LocalChange[]): boolean {
  const there = next.version()
  const isThere = ([actor, last]: readonly [ActorId, number]): boolean =>
    there.get(actor) >= gone.reduce((end, own) => (own.actor === actor ? Math.min(end, own.first - 1) : end), last)
  const done = [...before.version().entries()]
  return done.every(isThere) && (there.get(before.actor.id) > 0 || before.incarnation === next.incarnation)
}

type KeptStep = readonly [timeMicros: number, effects: JsonValue, dots?: readonly [ActorId, number, number]]

/** Leaves out the steps of changes that are gone: taking them back would change something else. */
function without(steps: JsonValue | undefined, gone: readonly LocalChange[]): JsonValue | undefined {
  if (steps === undefined) return undefined
  const { done, undone, ...rest } = steps as unknown as { done: readonly KeptStep[]; undone: readonly KeptStep[] }
  const isLeft = ([, , dots]: KeptStep): boolean =>
    dots !== undefined &&
    !gone.some(({ actor, first, last }) => actor === dots[0] && first <= dots[2] && last >= dots[1])
  return { ...rest, done: done.filter(isLeft), undone: undone.filter(isLeft) } as unknown as JsonValue
}

/**
 * A document's undo and redo history. It survives state replacements, reloads and restarts. Steps are saved with a
 * delay, so after a crash the most recent edits may be impossible to undo.
 */

import { type ActorId, type JsonValue, typedIn, type UndoManner } from '@joinery/core'
import type { GestureUndoManager } from '@joinery/core/internal'
import { planOf, undoManagerOf, usesMigrations } from '@joinery/core/internal'
import { contentCipherOf } from '../document/context.ts'
import type { Document } from '../document/documents.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import { undoName } from '../local/records.ts'
import type { Shelf } from '../local/storage-provider.ts'

type Undoable = Document['replica']['doc']

/** Saved undo steps. `life` is the document's incarnation id; the name is kept for storage compatibility. */
interface KeptSteps {
  readonly life: string
  readonly steps: JsonValue
  /** How many of the schema's migrations the document had. */
  readonly level?: number | undefined
}

export class UndoHistory {
  readonly #document: Document
  #of: Undoable | undefined
  #manager: GestureUndoManager | undefined
  #cancel: (() => void) | undefined
  /** See `KeptSteps`. */
  #level: number | undefined
  #isResumed = false
  #isWanted = false
  /** Ends the most recently started undo step. */
  #end: (() => void) | undefined
  /** Ends the step of the running `group` call. Steps begun inside that call become part of it. */
  #endGroup: (() => void) | undefined
  /** The undo mode of the change in progress: whether it is recorded, and how it is grouped. */
  #manner: UndoManner = typedIn

  constructor(document: Document) {
    this.#document = document
  }

  /** The undo manager. Undefined until the saved steps are loaded, because it is created from them only once. */
  get manager(): GestureUndoManager | undefined {
    this.#isWanted = true
    return this.#isResumed ? this.#current() : undefined
  }

  /** Calls `run` with the given undo mode. Inside a `never` call, the mode stays `never`. */
  as<R>(manner: UndoManner, run: () => R): R {
    const before = this.#manner
    if (before !== 'never') this.#manner = manner
    try {
      return run()
    } finally {
      this.#manner = before
    }
  }

  /** Opens an undo step. Returns a function that ends the step, or does nothing if a newer step has begun. */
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

  /** Groups the changes made by `run` into one step. If it returns a promise, the step ends when that settles. */
  group<R>(run: () => R): R {
    const { manager } = this
    // If a group or step is already open, add these changes to it.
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
    const doc = this.#document.replica.doc
    if (!this.#manager || doc !== this.#of) {
      const before = this.#of
      const steps = before && goesOn(before, doc, gone) ? this.#manager?.steps() : undefined
      const isStepOpen = this.#manager?.isStepOpen
      this.#manager = this.#open(doc, gone.length > 0 ? without(steps, gone) : steps)
      // Reopen the step, so that the rest of the gesture is still grouped.
      if (isStepOpen) this.#manager.beginStep()
      this.#of = doc
      this.#prune(doc)
    }
    return this.#manager
  }

  #prune(doc: Undoable): void {
    const plans = usesMigrations ? this.#document.options.schema.migrations?.map(planOf) : undefined
    this.#level = plans?.[0]?.pruneUndo?.(plans, doc, this.#level)
  }

  /** Loads the saved undo steps. Call this after the document has loaded and before its first change. */
  async resume(): Promise<void> {
    const kept = await this.#read().catch(() => {
      // Start with an empty undo history. The document itself is unaffected.
      return undefined
    })
    const doc = this.#document.replica.doc
    this.#isResumed = true
    if (kept) {
      this.#manager = this.#open(doc, kept.steps)
      this.#of = doc
      this.#level = kept.level
      this.#prune(doc)
    } else if (this.#isWanted) this.#current()
    if (this.#end) this.#manager?.beginStep()
  }

  /** Creates an undo manager from saved steps, ignoring them if they are unusable. */
  #open(doc: Undoable, steps: JsonValue | undefined): GestureUndoManager {
    const manner = () => this.#manner
    const isProvisional = (time: number) =>
      !!this.#document.replica.state?.pending.some(({ timeMicros }) => timeMicros === time)
    const options = { manner, isProvisional }
    try {
      return undoManagerOf(doc, steps === undefined ? options : { ...options, steps }) as GestureUndoManager
    } catch {
      // Start with an empty history: the saved steps are damaged, or belong to another state of the document.
      return undoManagerOf(doc, options) as GestureUndoManager
    }
  }

  get #name(): string {
    return undoName(this.#document.replicas.context.scope, this.#document.id)
  }

  /** Returns the storage for undo steps, or undefined if there is none. */
  async #shelf(): Promise<Shelf | undefined> {
    const { context, id } = this.#document
    const store = context.shelf ? undefined : (await context.storage())?.store
    const shelf: Shelf | undefined = store
      ? { read: (name) => store.value(name), write: (name, text) => store.setValue(name, text) }
      : context.shelf
    return shelf && (contentCipherOf(context, id)?.shelf(shelf) ?? shelf)
  }

  /** Reads the saved steps, if they belong to the document. Rejects if they are unreadable. */
  async #read(): Promise<KeptSteps | undefined> {
    const shelf = await this.#shelf()
    const text = await shelf?.read(this.#name)
    if (text === undefined) return undefined
    const kept = JSON.parse(text) as KeptSteps
    const { doc } = this.#document.replica
    return kept.life === doc.incarnation || hasChangesOf(doc, kept.steps) ? kept : undefined
  }

  /** Prevents the steps from carrying over to the next user's copy of the document. */
  forget(): void {
    this.#of = undefined
  }

  /** Called when the document changes or is replaced. `gone` lists local changes that the replacement dropped. */
  changed(gone?: readonly LocalChange[]): void {
    if (!this.#manager) return
    // Create the undo manager for a replaced document now, so that it records the next change.
    this.#current(gone)
    const { replica, options } = this.#document
    if (usesMigrations && this.#level !== options.schema.migrations?.length) this.#prune(replica.doc)
    this.#cancel ??= this.#document.context.host.setTimer(
      this.#document.context.limits.markDelayMs,
      () => void this.flush(),
    )
  }

  /** Clears the history after an earlier version was restored, unless edits are pending or a step is open. */
  restored(): void {
    if (this.#document.replica.pending === 0 && !this.#manager?.isStepOpen) this.#manager?.clear()
  }

  /** Saves the steps now, if they changed. */
  async flush(): Promise<void> {
    if (!this.#cancel) return
    this.#cancel()
    this.#cancel = undefined
    try {
      const shelf = await this.#shelf()
      await shelf?.write(this.#name, this.#text())
    } catch {
      // Ignore write errors: the steps stay in memory, and are written again after the next edit.
    }
  }

  /** Serializes as many of the most recent steps as the limits allow. */
  #text(): string | undefined {
    const { undoStepsMax, undoTextLengthMax } = this.#document.context.limits
    for (let most = undoStepsMax; most >= 1; most = Math.floor(most / 2)) {
      const steps = this.#current().steps(most)
      const kept: KeptSteps = { life: this.#document.replica.doc.incarnation, steps, level: this.#level }
      const text = JSON.stringify(kept)
      if (text.length <= undoTextLengthMax) return text
    }
    return undefined
  }
}

/** Returns whether `next` has all changes of `before` except `gone`. False after a reset to the server's copy. */
function goesOn(before: Undoable, next: Undoable, gone: readonly LocalChange[]): boolean {
  const there = next.version()
  const isThere = ([actor, last]: readonly [ActorId, number]): boolean =>
    there.get(actor) >= gone.reduce((end, own) => (own.actor === actor ? Math.min(end, own.first - 1) : end), last)
  const done = [...before.version().entries()]
  return done.every(isThere) && (there.get(before.actor.id) > 0 || before.incarnation === next.incarnation)
}

type KeptStep = readonly [timeMicros: number, effects: JsonValue, dots?: readonly [ActorId, number, number]]
type StepLists = Readonly<Record<'done' | 'undone', readonly KeptStep[]>>

/** Edits that were made offline keep their dots when another replica moves them into the server's incarnation. */
function hasChangesOf(doc: Undoable, steps: JsonValue): boolean {
  const { done, undone } = steps as unknown as StepLists
  return [...done, ...undone].every(([, , dots]) => dots && doc.known(dots[0]) >= dots[2])
}

/** Removes the steps of dropped changes, since undoing them would affect other content. */
function without(steps: JsonValue | undefined, gone: readonly LocalChange[]): JsonValue | undefined {
  if (steps === undefined) return undefined
  const { done, undone, ...rest } = steps as unknown as StepLists
  const isLeft = ([, , dots]: KeptStep): boolean =>
    dots !== undefined &&
    !gone.some(({ actor, first, last }) => actor === dots[0] && first <= dots[2] && last >= dots[1])
  return { ...rest, done: done.filter(isLeft), undone: undone.filter(isLeft) } as unknown as JsonValue
}

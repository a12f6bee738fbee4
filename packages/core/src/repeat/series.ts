/** Walks through a history, and applies the difference that each edit made there to another document. */

import type { ActorId } from '../causality/actor.ts'
import type { BareDoc } from '../document/bare-doc.ts'
import { type Change, openChange } from '../document/change.ts'
import { writtenFields } from '../document/change-fields.ts'
import type { ChangeOptions } from '../document/doc-types.ts'
import type { FieldSpecs } from '../document/schema.ts'
import { CoreError } from '../errors.ts'
import { collectionsOf } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch } from '../kernel/patch.ts'
import type { Difference, RepeatedEdits } from './edits.ts'
import type { Deleted } from './undone.ts'

type Version = Pick<BareDoc, 'find' | 'known'>

/** The refinements for a target with concurrent changes. See `concurrent.ts`. */
export interface SeriesTools {
  /** Whether two edits are repeated as one change. Default: if they type in the same text. */
  readonly continues?: (last: Made, next: Made) => boolean
  /** Returns what an edit deletes, and a later one restores. */
  undoneLater?(made: Made, before: Version, after: Version): Deleted[]
  refine?(run: readonly Made[], before: Version, after: Version): Partial<Difference>
  /** Limits what an edit overwrites to what its author had seen. */
  observed?(before: Version, actor: ActorId): ChangeOptions['observed']
}

export interface SeriesOptions<S extends FieldSpecs> {
  /** Loads the document as it was before the first edit. */
  readonly load: () => BareDoc<S>
  readonly tools?: SeriesTools | undefined
  readonly again: RepeatedEdits
  /** The document to change. Without one, every edit fails. */
  readonly target: BareDoc<S> | undefined
}

type Outcome = 'complete' | 'partial' | 'failed'

export interface Made<E = { readonly bytes: Uint8Array }> {
  readonly edit: E
  readonly change: Change
  readonly fields: readonly string[]
  readonly patches: readonly Patch[]
}

/** Ignores list indices, which shift when earlier edits are missing. */
const pathOf = ({ path }: Patch): string => JSON.stringify(path.map((step) => (typeof step === 'number' ? 0 : step)))

const effectOf = (patches: readonly Patch[]): string => patches.map((patch) => patch.type + pathOf(patch)).join()

function applyTo<S extends FieldSpecs>(doc: BareDoc<S>, bytes: Uint8Array): readonly Patch[] {
  let patches: readonly Patch[] = []
  const end = doc.subscribe((event) => {
    patches = event.patches
  })
  try {
    doc.apply(bytes)
    return patches
  } finally {
    end()
  }
}

function isInOneText(last: Made, next: Made): boolean {
  const patches = [...last.patches, ...next.patches]
  const isTyping = (patch: Patch): boolean =>
    patch.type === 'delete' || (patch.type === 'insert' && typeof patch.value === 'string')
  return (
    last.patches.length * next.patches.length > 0 && new Set(patches.map(pathOf)).size === 1 && patches.every(isTyping)
  )
}

export class RepeatedSeries<S extends FieldSpecs, E extends { readonly bytes: Uint8Array }> {
  /** The new changes, each with the first of the edits that it repeats. */
  readonly changes: { readonly bytes: Uint8Array; readonly edit: E }[] = []
  readonly incomplete: (Made<E> & { readonly outcome: Outcome })[] = []
  /** The edits whose effect depends on something that the target lacks. */
  readonly dependent: E[] = []
  readonly #options: SeriesOptions<S>
  #before!: BareDoc<S>
  #after!: BareDoc<S>
  /** Provides an edit's patches before the run in `#after` has ended. */
  #ahead!: BareDoc<S>
  /** The counters whose totals differ in the target. */
  readonly #counters = new Set<string>()
  /** Edits to repeat as one change. */
  readonly #run: Made<E>[] = []
  /** What the run has deleted, and a later edit will restore. */
  #awaited: Deleted[] = []
  #lastMicros = 0

  constructor(options: SeriesOptions<S>) {
    this.#options = options
    this.rewind()
  }

  /** Returns to the start of the history, to repeat other edits on top of those so far. */
  rewind(): void {
    const { load } = this.#options
    this.#before = load()
    this.#after = load()
    this.#ahead = load()
    this.#awaited = []
  }

  repeat(edit: E): void {
    const { continues = isInOneText, undoneLater } = this.#options.tools ?? {}
    const change = openChange(edit.bytes)
    const fields = writtenFields(change).map(({ name }) => name)
    const patches = applyTo(this.#ahead, edit.bytes)
    this.#noteCounters(patches)
    const [last, made] = [this.#run.at(-1), { edit, change, fields, patches }]
    if (last && this.#awaited.length === 0 && !continues(last, made)) this.flush()
    const undone = undoneLater?.(made, this.#after, this.#ahead) ?? []
    this.#awaited = [...this.#awaited.filter((shows) => !shows(this.#ahead)), ...undone]
    this.#after.apply(edit.bytes)
    this.#run.push(made)
  }

  /** Steps over a part of the history without repeating it. */
  pass(part: Uint8Array): void {
    this.#noteCounters(this.#step(part))
  }

  /** Applies an edit's own operations to the target, as `bytes`. Returns false if the target rejects them. */
  keep(edit: E, bytes: Uint8Array): boolean {
    const { target, again } = this.#options
    const patches = this.#step(edit.bytes)
    let shown: readonly Patch[] | undefined
    try {
      shown = target && applyTo(target, bytes)
      this.changes.push({ bytes, edit })
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
    }
    // A counter change carries a total that includes earlier increments.
    const isCounted = patches.some((patch) => this.#counters.has(pathOf(patch)))
    if (!shown || isCounted || effectOf(shown) !== effectOf(patches) || !again.corresponds(patches, patches)) {
      this.dependent.push(edit)
      this.#noteCounters(patches)
    }
    return shown !== undefined
  }

  #step(part: Uint8Array): readonly Patch[] {
    this.flush()
    for (const doc of [this.#before, this.#after]) doc.apply(part)
    return applyTo(this.#ahead, part)
  }

  #noteCounters(patches: readonly Patch[]): void {
    for (const patch of patches)
      if ('increment' in Object(this.#ahead.find(patch.path))) this.#counters.add(pathOf(patch))
  }

  flush(): void {
    const run = this.#run.splice(0)
    if (run.length === 0) return
    const { target, again } = this.#options
    const outcome = target ? this.#apply(target, run) : 'failed'
    for (const made of run) {
      if (outcome !== 'complete') this.incomplete.push({ ...made, outcome })
      if (again.isDependent) this.dependent.push(made.edit)
      this.#before.apply(made.edit.bytes)
    }
  }

  #differenceOf(run: readonly Made<E>[]): Difference {
    const [before, after] = [this.#before, this.#after]
    const fields = new Set(run.flatMap((made) => made.fields))
    const scope = this.#options.tools?.refine?.(run, before, after) ?? {
      steps: collectionsOf(after[$.replica].site)?.stepsIn(
        after,
        run.flatMap((made) => made.patches),
      ),
    }
    return { before, after, fields, ...scope }
  }

  #apply(target: BareDoc<S>, run: readonly Made<E>[]): Outcome {
    const { again, tools } = this.#options
    const { timeMicros, message } = (run.at(-1) as Made<E>).change.header
    // Keep the original timestamp, which decides conflicts.
    this.#lastMicros = Math.max(timeMicros, this.#lastMicros + 1)
    const observed = tools?.observed?.(this.#before, target.actor.id)
    const options = {
      timeMicros: this.#lastMicros,
      ...(observed && { observed }),
      ...(message !== undefined && { message }),
    }
    again.isComplete = true
    try {
      const bytes = again.repeat(target, this.#differenceOf(run), options)
      if (bytes) this.changes.push({ bytes, edit: (run[0] as Made<E>).edit })
      return again.isComplete ? 'complete' : 'partial'
    } catch (error) {
      // The edit has become invalid, as when a bounded counter would go below zero.
      if (error instanceof CoreError) return 'failed'
      throw error
    }
  }
}

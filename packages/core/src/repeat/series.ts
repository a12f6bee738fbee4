/** Walks through a history, and applies the difference that each edit made there to another document. */
import { type ActorId, replicaOf } from '../causality/actor.ts'
import type { Dot } from '../causality/dot.ts'
import { type Change, openChange } from '../document/change.ts'
import { writtenFields } from '../document/change-fields.ts'
import type { SchemaDoc } from '../document/doc.ts'
import { editedPlace } from '../document/edited-place.ts'
import type { FieldSpecs } from '../document/schema.ts'
import { CoreError } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import { blockFormat } from '../kernel/frame.ts'
import type { Patch } from '../kernel/patch.ts'
import type { Difference, RepeatedEdits } from './edits.ts'
import { stepsIn } from './steps.ts'
import { typingIn } from './typing.ts'
import { type Deleted, deletedBy } from './undone.ts'
import { WritesSince } from './writes.ts'

export interface SeriesOptions<S extends FieldSpecs> {
  /** Loads the document as it was before the first edit. */
  readonly load: () => SchemaDoc<S>
  /** The document after the last edit. */
  readonly final: SchemaDoc<S>
  readonly again: RepeatedEdits
  /** The document to change. Without one, every edit fails. */
  readonly target: SchemaDoc<S> | undefined
  /** Copies of the target, one for each other node among the authors. Their incomplete edits are not reported. */
  readonly peers?: readonly SchemaDoc<S>[]
  /** Selects actors of the target whose writes stand for ones that the authors saw. Default: those of their nodes. */
  readonly isSeen?: (actor: ActorId) => boolean
}

type Outcome = 'complete' | 'partial' | 'failed'

interface Made<E> {
  readonly edit: E
  readonly change: Change
  readonly place: string | undefined
  readonly patches: readonly Patch[]
}

const fieldsOf = ({ change }: Made<unknown>): string[] => writtenFields(change).map(({ name }) => name)

const nodeOf = ({ change }: Made<unknown>): string => replicaOf(change.header.actor)

/** Whether typing goes on where the previous keystroke ended. */
function isAdjacent(previous: readonly Patch[], patches: readonly Patch[]): boolean {
  const isTyping = (patch: Patch) => patch.type === 'insert' || patch.type === 'delete'
  const [last, next] = [previous.findLast(isTyping), patches.find(isTyping)]
  if (!last || !next) return last === next
  const caret = last.index + (last.type === 'insert' ? `${last.value}`.length : 0)
  return next.index === caret || (next.type === 'delete' && next.index + next.count === caret)
}

function continues(last: Made<unknown>, next: Made<unknown>): boolean {
  const { actor, message } = last.change.header
  if (next.place === undefined || next.place !== last.place || next.change.header.actor !== actor) return false
  return isAdjacent(last.patches, next.patches) && message === undefined && `${fieldsOf(next)}` === `${fieldsOf(last)}`
}

export class RepeatedSeries<S extends FieldSpecs, E extends { readonly bytes: Uint8Array }> {
  /** The new changes, each with the first of the edits that it repeats. */
  readonly changes: { readonly bytes: Uint8Array; readonly edit: E }[] = []
  readonly incomplete: (Made<E> & { readonly outcome: Outcome })[] = []
  readonly #options: SeriesOptions<S>
  readonly #before: SchemaDoc<S>
  readonly #after: SchemaDoc<S>
  /** Provides an edit's patches before the run in `#after` has ended. */
  readonly #ahead: SchemaDoc<S>
  #patches: readonly Patch[] = []
  /** Edits to repeat as one change: of one register, at one position of a text, or from a deletion to its undo. */
  readonly #run: Made<E>[] = []
  /** What the run has deleted, and a later edit will restore. */
  #awaited: Deleted[] = []
  #lastMicros = 0

  constructor(options: SeriesOptions<S>) {
    this.#options = options
    this.#before = options.load()
    this.#after = options.load()
    this.#ahead = options.load()
    this.#ahead.subscribe(({ patches }) => {
      this.#patches = patches
    })
  }

  repeat(edit: E): void {
    const change = openChange(edit.bytes)
    this.#patches = []
    this.#ahead.apply(edit.bytes)
    const [last, made] = [this.#run.at(-1), { edit, change, place: editedPlace(change), patches: this.#patches }]
    const awaitsUndo = this.#awaited.length > 0 && last !== undefined && nodeOf(last) === nodeOf(made)
    if (last && !awaitsUndo && !continues(last, made)) this.flush()
    // In format 1, undo makes a copy anyway.
    const deleted = blockFormat(edit.bytes) === 2 ? deletedBy(this.#after, this.#ahead, made.patches) : []
    const undone = deleted.filter((shows) => shows(this.#options.final))
    this.#awaited = [...this.#awaited.filter((shows) => !shows(this.#ahead)), ...undone]
    this.#after.apply(edit.bytes)
    this.#run.push(made)
  }

  /** Steps over a part of the history without repeating it. */
  pass(part: Uint8Array): void {
    this.flush()
    for (const doc of [this.#before, this.#after, this.#ahead]) doc.apply(part)
  }

  flush(): void {
    const run = this.#run.splice(0)
    const author = run[0]?.change.header.actor
    if (!author) return
    const { target, peers = [] } = this.#options
    const peer = peers.find(({ actor }) => replicaOf(actor.id) === replicaOf(author))
    const outcome = target ? this.#apply(peer ?? target, [target, ...peers], run) : 'failed'
    for (const made of run) {
      if (outcome !== 'complete' && !peer) this.incomplete.push({ ...made, outcome })
      this.#before.apply(made.edit.bytes)
    }
  }

  #differenceOf(run: readonly Made<E>[]): Difference {
    const [before, after] = [this.#before, this.#after]
    const patches = run.flatMap((each) => each.patches)
    const fields = new Set(run.flatMap(fieldsOf))
    const writes = new WritesSince(before)
    const isOnePlace = run.every(({ place }) => place !== undefined && place === run[0]?.place)
    // Adding an element that a set already has makes no patch, so the patches do not lead to that set.
    const added = isOnePlace ? 0 : writes.added(after.find([]) as Container).length
    const steps = added > patches.filter(({ type }) => type === 'add').length ? undefined : stepsIn(after, patches)
    return { before, after, fields, steps, writes, typing: typingIn(after, patches, isOnePlace) }
  }

  #apply(target: SchemaDoc<S>, copies: readonly SchemaDoc<S>[], run: readonly Made<E>[]): Outcome {
    const { again, isSeen } = this.#options
    const { timeMicros, message } = (run.at(-1) as Made<E>).change.header
    // Keep the original timestamp, which decides conflicts.
    this.#lastMicros = Math.max(timeMicros, this.#lastMicros + 1)
    // The edit overwrites only what its author had seen, although the target may have later changes.
    const sees = ({ actor, counter }: Dot): boolean =>
      counter <= this.#before.known(actor) ||
      actor === target.actor.id ||
      (isSeen?.(actor) ?? copies.some((doc) => replicaOf(actor) === replicaOf(doc.actor.id)))
    const options = { timeMicros: this.#lastMicros, observed: { sees }, ...(message !== undefined && { message }) }
    again.isComplete = true
    try {
      const bytes = again.repeat(target, this.#differenceOf(run), options)
      if (bytes) this.changes.push({ bytes, edit: (run[0] as Made<E>).edit })
      for (const doc of copies) if (bytes && doc !== target) doc.apply(bytes)
      return again.isComplete ? 'complete' : 'partial'
    } catch (error) {
      // The edit has become invalid, as when a bounded counter would go below zero.
      if (error instanceof CoreError) return 'failed'
      throw error
    }
  }
}

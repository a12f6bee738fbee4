/** Makes own edits again in a document that lacks changes on which they depend. */
import {
  type Container,
  CoreError,
  type Dot,
  type FieldSpecs,
  type Patch,
  replicaOf,
  type SchemaDoc,
} from '@joinery/core'
import { toBase64 } from '@joinery/core/base64'
import { anchoringIn, writtenFields } from '@joinery/core/internal'
import { sameMeaning } from '@joinery/core/internal/repeat-guard'
import { typingIn } from '@joinery/core/internal/repeat-typing'
import { WritesSince } from '@joinery/core/internal/repeat-writes'
import { type Difference, RepeatedEdits, stepsIn } from '@joinery/core/repeat'
import type { LocalCopy } from '../local/local-copy.ts'
import { editIdOf, type LocalChange, localChange, nameOf } from '../local/pending-changes.ts'
import type { ParkedEdit } from '../local/records.ts'
import { type Replay, replayOn } from '../recovery/building-on.ts'
import { nameOfPart, recordOf } from './changes.ts'

type Loader<S extends FieldSpecs> = Pick<LocalCopy<S>, 'load' | 'drawActor' | 'schema'>

export interface Repeated {
  readonly changes: LocalChange[]
  /** The edits that could not be made again, or only in part. */
  readonly parked: ParkedEdit[]
}

/**
 * @param history the parts of the document in which the edits were made, including each edit as a part of its own.
 * @param target the document to change. Without one, all edits are parked.
 * @param peers copies of the target, one for each other node among the edits. Only own edits are parked.
 */
export function repeatEdits<S extends FieldSpecs>(
  loader: Loader<S>,
  history: readonly Uint8Array[],
  edits: readonly LocalChange[],
  target: SchemaDoc<S> | undefined,
  peers: readonly SchemaDoc<S>[] = [],
): Repeated {
  const left = new Map(edits.map((edit) => [nameOf(edit), edit]))
  const start = edits.length === 0 ? -1 : history.findIndex((part) => left.has(nameOfPart(part)))
  if (start < 1) return { changes: [], parked: edits.map((edit) => describe(edit, [])) }
  const repetition = new Repetition(loader, history.slice(0, start), target, peers)
  for (const part of history.slice(start)) {
    const name = nameOfPart(part)
    const edit = left.get(name)
    left.delete(name)
    if (edit) repetition.repeat(edit)
    else if (left.size > 0) repetition.pass(part)
  }
  repetition.flush()
  for (const edit of left.values()) repetition.parked.push(describe(edit, []))
  return repetition
}

function describe(edit: LocalChange, patches: readonly Patch[]): ParkedEdit {
  return {
    id: editIdOf(edit),
    code: 'missing_dependencies',
    message: "depends on another device's change that the server has not stored",
    madeAtMs: Math.floor(edit.timeMicros / 1000),
    patches,
    change: toBase64(edit.bytes),
  }
}

const fieldsOf = (edit: LocalChange): string[] => writtenFields(recordOf(edit)).map(({ name }) => name)

/** Whether typing goes on where the previous keystroke ended. Both are repeated or parked together. */
function isAdjacent(previous: readonly Patch[], patches: readonly Patch[]): boolean {
  const isTyping = (patch: Patch) => patch.type === 'insert' || patch.type === 'delete'
  const [last, next] = [previous.findLast(isTyping), patches.find(isTyping)]
  if (!last || !next) return last === next
  const caret = last.index + (last.type === 'insert' ? `${last.value}`.length : 0)
  return next.index === caret || (next.type === 'delete' && next.index + next.count === caret)
}

function continues({ edit: last, patches: previous }: Made, { edit, patches }: Made): boolean {
  if (edit.place === undefined || edit.place !== last.place || edit.actor !== last.actor) return false
  if (!isAdjacent(previous, patches)) return false
  return recordOf(last).header.message === undefined && fieldsOf(edit).join() === fieldsOf(last).join()
}

interface Made {
  readonly edit: LocalChange
  readonly patches: readonly Patch[]
}

/** Walks through a history, and applies the difference that each edit made there to the target. */
class Repetition<S extends FieldSpecs> implements Repeated {
  readonly changes: LocalChange[] = []
  readonly parked: ParkedEdit[] = []
  readonly #target: SchemaDoc<S> | undefined
  readonly #peers: readonly SchemaDoc<S>[]
  readonly #before: SchemaDoc<S>
  readonly #after: SchemaDoc<S>
  /** Provides an edit's patches before the run in `#after` has ended. */
  readonly #ahead: Replay<S>
  readonly #again: RepeatedEdits
  /** Consecutive edits of one register, or at one position of a text. They are repeated as one change. */
  #run: Made[] = []
  #lastMicros = 0

  constructor(
    loader: Loader<S>,
    base: readonly Uint8Array[],
    target: SchemaDoc<S> | undefined,
    peers: readonly SchemaDoc<S>[],
  ) {
    this.#target = target
    this.#peers = peers
    this.#before = loader.load(base, loader.drawActor())
    this.#after = loader.load(base, loader.drawActor())
    this.#ahead = replayOn(loader.load(base, loader.drawActor()))
    this.#again = new RepeatedEdits({ anchoring: anchoringIn(loader.schema), guard: sameMeaning })
  }

  repeat(edit: LocalChange): void {
    const [last, made] = [this.#run.at(-1), { edit, patches: this.#ahead.apply(edit.bytes) ?? [] }]
    if (last && !continues(last, made)) this.flush()
    this.#after.apply(edit.bytes)
    this.#run.push(made)
  }

  pass(part: Uint8Array): void {
    this.flush()
    for (const doc of [this.#before, this.#after, this.#ahead.doc]) doc.apply(part)
  }

  flush(): void {
    const run = this.#run.splice(0)
    const [first] = run
    if (first === undefined) return
    const peer = this.#peers.find(({ actor }) => replicaOf(actor.id) === replicaOf(first.edit.actor))
    const isComplete = this.#target !== undefined && this.#apply(peer ?? this.#target, run)
    for (const { edit, patches } of run) {
      if (!isComplete && !peer) this.parked.push(describe(edit, patches))
      this.#before.apply(edit.bytes)
    }
  }

  #differenceOf(run: readonly Made[]): Difference {
    const [before, after] = [this.#before, this.#after]
    const patches = run.flatMap((each) => each.patches)
    const fields = new Set(run.flatMap(({ edit }) => fieldsOf(edit)))
    const writes = new WritesSince(before)
    const isOnePlace = run[0]?.edit.place !== undefined
    // Adding an element that a set already has makes no patch, so the patches do not lead to that set.
    const added = isOnePlace ? 0 : writes.added(after.find([]) as Container).length
    const steps = added > patches.filter(({ type }) => type === 'add').length ? undefined : stepsIn(after, patches)
    return { before, after, fields, steps, writes, typing: typingIn(after, patches, isOnePlace) }
  }

  /** Returns whether all of the difference could be applied. */
  #apply(target: SchemaDoc<S>, run: readonly Made[]): boolean {
    const { edit } = run.at(-1) as Made
    const record = recordOf(edit)
    // Keep the original timestamp, which decides conflicts.
    this.#lastMicros = Math.max(edit.timeMicros, this.#lastMicros + 1)
    const { message } = record.header
    const docs = [this.#target ?? target, ...this.#peers]
    // The edit overwrites only what its author had seen, although the target may have later changes.
    const sees = ({ actor, counter }: Dot): boolean =>
      counter <= this.#before.known(actor) || docs.some((doc) => replicaOf(actor) === replicaOf(doc.actor.id))
    const options = { timeMicros: this.#lastMicros, observed: { sees }, ...(message !== undefined && { message }) }
    this.#again.isComplete = true
    try {
      const bytes = this.#again.repeat(target, this.#differenceOf(run), options)
      // The first order of the run, so that `saved()` of any of its edits waits for this change.
      if (bytes) this.changes.push(localChange(bytes, (run[0] as Made).edit.order, 'made'))
      for (const doc of docs) if (bytes && doc !== target) doc.apply(bytes)
      return this.#again.isComplete
    } catch (error) {
      // The edit has become invalid, as when a bounded counter would go below zero.
      if (error instanceof CoreError) return false
      throw error
    }
  }
}

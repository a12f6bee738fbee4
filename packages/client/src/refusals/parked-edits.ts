/** Tracks refused edits: parked ones, which were removed from the document, and those awaiting a decision. */
import type { FieldSpecs, JsonValue } from '@joinery/core'
import { toBase64 } from '@joinery/core/base64'
import type { LocalCopy } from '../local/local-copy.ts'
import { countEdits, splitSeed } from '../local/pending-changes.ts'
import type { ParkedEdit } from '../local/records.ts'
import type { Contents } from '../local/replica-state.ts'
import { describeEdits, type Reason } from './describe-edits.ts'
import { earliestBaseOf } from './earliest-base.ts'
import { refusedError } from './refused-error.ts'

export class ParkedEdits<S extends FieldSpecs> {
  readonly #copy: LocalCopy<S>
  #parked: readonly ParkedEdit[] = []
  #shown: { readonly of: readonly unknown[]; readonly list: readonly ParkedEdit[] } | undefined

  constructor(copy: LocalCopy<S>) {
    this.#copy = copy
  }

  /** Replaces the parked edits in memory. */
  resume(parked: readonly ParkedEdit[]): void {
    this.#parked = []
    this.#add(parked)
  }

  /** Adds edits. If one was parked twice, for example across a crash, the later entry wins. */
  #add(edits: readonly ParkedEdit[]): void {
    const byId = new Map([...this.#parked, ...edits].map((edit) => [edit.id, edit]))
    this.#parked = [...byId.values()]
  }

  get parked(): readonly ParkedEdit[] {
    return this.#parked
  }

  /** The parked edits, followed by the refused pending ones. Cached until its content changes. */
  get list(): readonly ParkedEdit[] {
    const { refusal, pending } = this.#copy.state
    const of = [this.#parked, refusal, refusal && pending, refusal && pending.length]
    if (this.#shown === undefined || of.some((each, i) => each !== this.#shown?.of[i])) {
      this.#shown = { of, list: [...this.#parked, ...(refusal === undefined ? [] : this.describe(refusal))] }
    }
    return this.#shown.list
  }

  get count(): number {
    const { refusal, pending } = this.#copy.state
    return this.#parked.length + (refusal === undefined ? 0 : countEdits(pending))
  }

  /** Describes the pending changes of a state as refused for `reason`. */
  describe(reason: Reason, { doc, pending }: Contents<S> = this.#copy.state): readonly ParkedEdit[] {
    const [seed, edits] = splitSeed(pending)
    if (edits.length === 0) return []
    const base = [...earliestBaseOf({ doc, pending }), ...seed.map(({ bytes }) => bytes)]
    return describeEdits(this.#copy.load(base, this.#copy.drawActor(), doc.incarnation), edits, reason)
  }

  /** Parks and returns all pending edits. The caller must store them with the replacement state. */
  take(reason: Reason): readonly ParkedEdit[] {
    const edits = this.describe(reason)
    this.#add(edits)
    if (edits.length > 0) this.#copy.waiters.rejectParked(refusedError(reason))
    return edits
  }

  /** Keeps the whole document as one parked edit, since no other copy may exist. The caller must store the result. */
  takeCopy(): readonly ParkedEdit[] {
    const { state, storedAtMs } = this.#copy
    // With unknown types there may be several parts, and the first alone would be an outdated copy.
    const [whole, more] = earliestBaseOf(state)
    const copy: ParkedEdit = {
      id: this.#copy.drawName(),
      code: 'incarnation_mismatch',
      message: 'the document cannot be merged with the restored server copy; the previous content is in doc.refused',
      madeAtMs: storedAtMs ?? Math.floor(state.actor.clock.wallMicros() / 1000),
      patches: [],
      value: state.doc.toJSON() as JsonValue,
      change: whole && !more ? toBase64(whole) : '',
    }
    this.#add([copy])
    this.#copy.waiters.rejectParked(refusedError(copy))
    return [copy]
  }

  /** Parks edits returned by `describe`. Resolves when they are written. */
  async park(edits: readonly ParkedEdit[]): Promise<void> {
    if (edits.length === 0) return
    this.#add(edits)
    await this.#copy.log?.park(edits)
  }
}

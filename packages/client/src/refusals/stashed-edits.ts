/** Tracks refused edits: stashed ones, which were removed from the document, and those awaiting a decision. */
import type { FieldSpecs, JsonValue } from '@joinery/core'
import { refusedError } from '../common/refused-error.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { countEdits, splitSeed } from '../local/pending-changes.ts'
import type { StashedEdit } from '../local/records.ts'
import type { Contents } from '../local/replica-state.ts'
import { describeEdits, type Reason } from './describe-edits.ts'
import { earliestBaseOf } from './earliest-base.ts'

export class StashedEdits<S extends FieldSpecs> {
  readonly #copy: LocalCopy<S>
  edits: readonly StashedEdit[] = []
  #shown: { readonly of: readonly unknown[]; readonly list: readonly StashedEdit[] } | undefined

  constructor(copy: LocalCopy<S>) {
    this.#copy = copy
  }

  /** Replaces the stashed edits in memory. */
  resume(stashed: readonly StashedEdit[]): void {
    this.#add(stashed, [])
  }

  /** Adds edits. If one was stashed twice, for example across a crash, the later entry wins. */
  #add(edits: readonly StashedEdit[], earlier = this.edits): void {
    this.edits = [...new Map([...earlier, ...edits].map((edit) => [edit.id, edit])).values()]
  }

  /** The stashed edits, followed by the refused pending ones. Cached until its content changes. */
  get list(): readonly StashedEdit[] {
    const { refusal, pending } = this.#copy.state
    const of = [this.edits, refusal, refusal && pending, refusal && pending.length]
    if (!this.#shown || of.some((each, i) => each !== this.#shown?.of[i])) {
      this.#shown = { of, list: [...this.edits, ...(refusal ? this.describe(refusal) : [])] }
    }
    return this.#shown.list
  }

  get count(): number {
    const { refusal, pending } = this.#copy.state
    return this.edits.length + (refusal ? countEdits(pending.filter((change) => this.#copy.isEdit(change))) : 0)
  }

  /** Describes the pending changes of a state as refused for `reason`. */
  describe(reason: Reason, { doc, pending }: Contents<S> = this.#copy.state): readonly StashedEdit[] {
    const [seed, edits] = splitSeed(pending)
    if (edits.length === 0) return []
    const base = [...earliestBaseOf({ doc, pending }), ...seed.map(({ bytes }) => bytes)]
    return describeEdits(this.#copy.load(base, this.#copy.drawActor(), doc.incarnation), edits, reason, (edit) =>
      this.#copy.isEdit(edit),
    )
  }

  /** Stashes and returns all pending edits. The caller must store them with the replacement state. */
  take(reason: Reason): readonly StashedEdit[] {
    const edits = this.describe(reason)
    this.#add(edits)
    if (edits.length > 0) this.#copy.waiters.rejectStashed(refusedError(reason))
    return edits
  }

  /** Keeps the whole document as one stashed edit, since no other copy may exist. The caller must store the result. */
  takeCopy(): readonly StashedEdit[] {
    const { state, storedAtMs } = this.#copy
    // With unknown types there may be several parts, and the first alone would be an outdated copy.
    const [whole, more] = earliestBaseOf(state)
    const copy: StashedEdit = {
      id: this.#copy.drawName(),
      code: 'incarnation_mismatch',
      message: 'the document cannot be merged with the restored server copy; the old content is in doc.refused',
      madeAtMs: storedAtMs ?? Math.floor(state.actor.clock.wallMicros() / 1000),
      patches: [],
      value: state.doc.toJSON() as JsonValue,
      change: whole && !more ? whole.toBase64() : '',
    }
    this.#add([copy])
    this.#copy.waiters.rejectStashed(refusedError(copy))
    return [copy]
  }

  /** Stashes edits returned by `describe`. Resolves when they are written. */
  async stash(edits: readonly StashedEdit[]): Promise<void> {
    if (edits.length === 0) return
    this.#add(edits)
    await this.#copy.log?.stash(edits)
  }
}

/** Converts outdated edits, by running the migrations on the old form of the document without and with them. */
import { readableSnapshot } from '../document/bare-doc.ts'
import { encodeBundle } from '../document/bundle.ts'
import type { Change } from '../document/change.ts'
import { writtenFields } from '../document/change-fields.ts'
import type { ChangeOptions } from '../document/doc-types.ts'
import { patchesOf } from '../document/history.ts'
import type { TypeTable } from '../kernel/container.ts'
import type { Patch } from '../kernel/patch.ts'
import type { Target } from '../kernel/repetition.ts'
import { anchoringIn } from '../kernel/spec.ts'
import { firstWhere } from '../lists.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { WritesSince } from '../repeat/writes.ts'
import { type Batch, convertingUpTo } from './batches.ts'
import { Counterparts } from './counterparts.ts'
import { Merge } from './merge.ts'
import { type Convertible, type Doc, Trial } from './trial.ts'

/** What could not be converted, as `doc.refused` lists it. */
export interface Unconverted {
  readonly id: string
  readonly madeAtMs: number
  readonly patches: readonly Patch[]
  readonly code: 'unconverted'
  readonly message: string
  /** The edits, as a bundle in base64. */
  readonly change: string
}

/** Each search for an edit that a migration throws for runs it many times. */
const SEARCHES_MAX = 8

const bytesOf = (changes: readonly Change[]): Uint8Array[] => changes.map(({ bytes }) => bytes)

export class Conversion {
  readonly unconverted: Unconverted[] = []
  readonly #migrations: readonly Convertible[]
  readonly #types: TypeTable
  readonly #target: Doc
  #searches = 0

  constructor(migrations: readonly Convertible[], types: TypeTable, target: Doc) {
    this.#migrations = migrations
    this.#types = types
    this.#target = target
  }

  add({ stored, seen, edits, level }: Batch): void {
    const trial = new Trial(this.#migrations.slice(level), this.#types, (edits[0] as Change).header.incarnation)
    const effectsOn = (base: readonly Uint8Array[]) => patchesOf(trial.loadOld(base), bytesOf(edits)).length
    // A migration that has deleted the edited records has left only the version that the author saw.
    const needsSeen = (): boolean =>
      seen.length < stored.length && effectsOn(stored) < effectsOn(seen) && trial.deletesFrom(trial.loadOld(seen))
    let base = stored
    // If the migration throws, the conversion reports that.
    failureOf(() => {
      if (needsSeen()) base = seen
    })
    this.#add(trial, base, edits)
  }

  #add(trial: Trial, base: readonly Uint8Array[], edits: readonly Change[]): void {
    const cause = edits.length > 0 ? failureOf(() => this.#convert(trial, base, edits)) : undefined
    if (cause === undefined) return
    const upTo = (count: number) => [...base, ...bytesOf(edits.slice(0, count))]
    const fails = (count: number) => failureOf(() => trial.migrate(trial.loadOld(upTo(count))))
    this.#searches += 1
    if (this.#searches > SEARCHES_MAX || fails(0) !== undefined || fails(edits.length) === undefined) {
      this.#report(edits, patchesOf(trial.loadOld(base), bytesOf(edits)), cause)
      return
    }
    const index = firstWhere(edits.length - 1, (i) => fails(i + 1) !== undefined)
    this.#add(trial, base, edits.slice(0, index))
    const reverted = this.#takeOut(trial, upTo(index), edits[index] as Change, fails(index + 1))
    this.#add(trial, [...upTo(index + 1), ...reverted], edits.slice(index + 1))
  }

  /** Reverts an edit, which would make every later conversion fail. Returns the change that does so after `base`. */
  #takeOut(trial: Trial, base: readonly Uint8Array[], edit: Change, cause: unknown): Uint8Array[] {
    const [after, before, copy] = [[], [edit.bytes], [edit.bytes]].map((more) =>
      trial.loadOld([...base, ...more], `revert${this.#searches}`),
    ) as [Doc, Doc, Doc]
    this.#report([edit], patchesOf(trial.loadOld(base), [edit.bytes]), cause)
    const difference = { before, after, fields: writtenFields(edit).map(({ name }) => name) }
    const anchoring = anchoringIn(trial.migrations[0]?.from)
    const revert = (doc: Doc, options: ChangeOptions) =>
      new RepeatedEdits({ anchoring }).repeat(doc, difference, options)
    revert(this.#target, { author: convertingUpTo(edit), undo: false })
    const change = revert(copy, { timeMicros: edit.header.timeMicros + 1 })
    return change ? [change] : []
  }

  #convert(trial: Trial, base: readonly Uint8Array[], edits: readonly Change[]): void {
    const last = edits.at(-1) as Change
    const old = trial.loadOld(base)
    const seen = old.version()
    const before = trial.migrate(old)
    for (const { bytes } of edits) old.apply(bytes)
    // The real document has the edits too, beside the migration.
    before.apply(readableSnapshot(old))
    const after = trial.migrate(old)

    const authors = new Set(edits.map(({ header }) => header.actor))
    const written = new WritesSince({ known: (actor) => (authors.has(actor) ? seen.get(actor) : Infinity) })
    const merge = new Merge((trial.migrations.at(-1) as Convertible).to, new Counterparts(trial), written)
    const [was, is, to] = [before, after, this.#target].map((doc) => doc.find([])) as [Target, Target, Target]
    const root = { before: was, after: is, stored: to, timeMicros: last.header.timeMicros }
    this.#target.change(() => merge.write(root), { author: convertingUpTo(last), undo: false })
    const { omitted } = merge
    const patches = omitted.map(({ patch }) => patch)
    if (omitted[0]) this.#report(edits, patches, omitted[0].reason)
  }

  #report(edits: readonly Change[], patches: readonly Patch[], cause: unknown): void {
    const last = edits.at(-1) as Change
    this.unconverted.push({
      id: convertingUpTo(last),
      code: 'unconverted',
      message: `a migration could not convert the edit: ${cause}`,
      madeAtMs: Math.floor(last.header.timeMicros / 1000),
      patches,
      change: encodeBundle(bytesOf(edits)).toBase64(),
    })
  }
}

/** Returns what a function throws. */
function failureOf(run: () => unknown): unknown {
  try {
    run()
    return undefined
  } catch (cause) {
    return cause ?? 'unknown'
  }
}

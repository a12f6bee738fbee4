/** Converts a device's outdated edits, and takes out those for which a migration throws. */
import { encodeBundle } from '../document/bundle.ts'
import type { Change } from '../document/change.ts'
import { writtenFields } from '../document/change-fields.ts'
import type { ChangeOptions } from '../document/doc-types.ts'
import { patchesOf } from '../document/history.ts'
import type { TypeTable } from '../kernel/container.ts'
import type { Patch } from '../kernel/patch.ts'
import { anchoringIn } from '../kernel/spec.ts'
import { firstWhere } from '../lists.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { type Batch, convertingUpTo } from './batches.ts'
import { differenceOf, type Omitted } from './difference.ts'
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

interface Source {
  readonly id: string
  readonly timeMicros: number
  readonly changes: readonly Uint8Array[]
}

export const unconverted = (
  { id, timeMicros, changes }: Source,
  patches: readonly Patch[],
  cause: unknown,
): Unconverted => ({
  id,
  code: 'unconverted',
  message: `a migration could not convert the edit: ${cause}`,
  madeAtMs: Math.floor(timeMicros / 1000),
  patches,
  change: encodeBundle(changes).toBase64(),
})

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
    const write = differenceOf(trial, { base, parts: bytesOf(edits), timeMicros: last.header.timeMicros })
    let omitted: Omitted | undefined
    this.#target.change(
      () => {
        omitted = write(this.#target)
      },
      { author: convertingUpTo(last), undo: false },
    )
    if (omitted) this.#report(edits, omitted.patches, omitted.reason)
  }

  #report(edits: readonly Change[], patches: readonly Patch[], cause: unknown): void {
    const last = edits.at(-1) as Change
    const source = { id: convertingUpTo(last), timeMicros: last.header.timeMicros, changes: bytesOf(edits) }
    this.unconverted.push(unconverted(source, patches, cause))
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

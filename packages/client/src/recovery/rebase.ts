/** Moves edits to a document that lacks some of the changes before them. Touches nothing but that document. */
import type { FieldSpecs, Patch } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import { RepeatedSeries } from '@joinery/core/internal/repeat-series'
import { RepeatedEdits, type RepeatOptions } from '@joinery/core/repeat'
import type { LocalChange } from '../local/pending-changes.ts'

/** One part of the history in which the edits were made. Without `edit`, it stays behind. */
export interface Step {
  readonly bytes: Uint8Array
  readonly edit?: LocalChange | undefined
  /** The edit with its ids, but without the missing dependencies. If absent, the edit is repeated under new ids. */
  readonly relinked?: Uint8Array | undefined
}

interface Rebase<S extends FieldSpecs> {
  /** Loads the document as it was before the first step. */
  readonly load: () => BareDoc<S>
  /** The steps. To reorder edits, list the history again with others selected. */
  readonly passes: readonly (readonly Step[])[]
  /** The document to change. */
  readonly target: BareDoc<S>
  readonly rules: RepeatOptions
}

type Made = { readonly bytes: Uint8Array; readonly edit: LocalChange }

export interface Rebased {
  readonly changes: readonly Made[]
  /** The edits that could be repeated only in part, or not at all. */
  readonly incomplete: readonly { readonly edit: LocalChange; readonly patches: readonly Patch[] }[]
  /** The edits that relinking does not preserve. If one of them was relinked, rebase again and repeat it. */
  readonly dependent: readonly LocalChange[]
  /** Whether a value equals an original one, apart from the new ids. */
  corresponds(value: unknown, original: unknown): boolean
}

export function rebase<S extends FieldSpecs>({ load, passes, target, rules }: Rebase<S>): Rebased {
  const again = new RepeatedEdits(rules)
  const series = new RepeatedSeries<S, LocalChange>({ load, again, target })
  for (const steps of passes) {
    if (steps !== passes[0]) series.rewind()
    for (const { bytes, edit, relinked } of steps.slice(0, steps.findLastIndex(({ edit }) => edit) + 1)) {
      if (edit === undefined) series.pass(bytes)
      else if (relinked === undefined) series.repeat(edit)
      else if (!series.keep(edit, relinked)) break
    }
    series.flush()
  }
  const { changes, incomplete, dependent } = series
  return { changes, incomplete, dependent, corresponds: (value, original) => again.corresponds(value, original) }
}

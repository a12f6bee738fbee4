/**
 * Edits of a copy that is behind the server's row, or was never loaded. A value replaces the row's, but a counter or a
 * text merges with what the copy lacks, so the copy's own value would be wrong.
 */
import { type Container, CoreError, isSeedActor, tags } from '@joinery/core'
import { tagOf } from '@joinery/core/internal'
import type { ListQuery, PlainValue } from '@joinery/sync'
import type { Document } from '../documents.ts'
import { storedVersion } from '../local/replica-state.ts'
import { partsOfDocument } from '../parts.ts'
import { type Shown, shownDocument } from './shown-fields.ts'

const MERGING: readonly number[] = [tags.gcounter, tags.pncounter, tags.bcounter, tags.text]

/** The listed fields that are counters or texts. */
export function mergingFields({ root }: Document, fields: ListQuery['fields']): string[] {
  return Object.keys(fields).filter((name) => MERGING.includes(tagOf(root[name] as Container)))
}

/** The row of a document without its unsent edits, or undefined if its history is too short. Costs a load. */
export function uneditedRow(document: Document, fields: ListQuery['fields']): Shown | undefined {
  const { state } = partsOfDocument(document.facade).replica
  if (state === undefined) return undefined
  // A seed is sent with the first edit, but the server's row has it already.
  const pending = state.pending.filter(({ actor }) => !isSeedActor(actor))
  try {
    return shownDocument(fields, state.doc.at(storedVersion({ doc: state.doc, pending })).root)
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}

type Value = PlainValue | undefined

/**
 * A counter or text of the server's row, with the edits that led from `unedited` to `edited` in the copy. Where an edit
 * lands in a text that the copy does not have is unknown until they merge, so that text stays as it is.
 */
export function merged(row: Value, unedited: Value, edited: Value): Value {
  if (row === unedited) return edited
  const isCount = typeof row === 'number' && typeof unedited === 'number' && typeof edited === 'number'
  return isCount ? row + edited - unedited : row
}

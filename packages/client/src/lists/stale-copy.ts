/**
 * Merges edits from a stale or never-loaded copy into the server's row. Plain values overwrite the row's values.
 * Counters and texts cannot be overwritten, because their local values omit changes that the copy has not received.
 */

import { type Container, CoreError, isSeedActor, tags } from '@joinery/core'
import { BareDoc, docAt, tagOf } from '@joinery/core/internal'
import type { ListQuery, PlainValue } from '@joinery/sync'
import type { Document } from '../document/documents.ts'
import { partsOfDocument } from '../document/parts.ts'
import { storedVersion } from '../local/replica-state.ts'
import { type Shown, shownDocument } from './shown-fields.ts'

const MERGING: readonly number[] = [tags.gcounter, tags.pncounter, tags.bcounter, tags.text]

/** Returns the names of the list's counter and text fields. */
export function mergingFields({ root }: Document, fields: ListQuery['fields']): string[] {
  return Object.keys(fields).filter((name) => MERGING.includes(tagOf(root[name] as Container)))
}

/**
 * Returns a document's row as it was before the unsent edits, or undefined if the history does not go back that far.
 * Costs as much as loading the document.
 */
export function uneditedRow(document: Document, fields: ListQuery['fields']): Shown | undefined {
  const { state } = partsOfDocument(document.facade).replica
  if (state === undefined) return undefined
  // Do not count a pending seed as an edit: the server's row already includes the seed's content.
  const pending = state.pending.filter(({ actor }) => !isSeedActor(actor))
  try {
    return shownDocument(fields, docAt(state.doc, storedVersion({ doc: state.doc, pending }), BareDoc).root)
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}

type Value = PlainValue | undefined

/**
 * Applies the difference between `unedited` and `edited` to a counter or text in the server's row. If the server's text
 * differs from `unedited`, it is returned unchanged, because the edit's position is not known yet.
 */
export function merged(row: Value, unedited: Value, edited: Value): Value {
  if (row === unedited) return edited
  const isCount = typeof row === 'number' && typeof unedited === 'number' && typeof edited === 'number'
  return isCount ? row + edited - unedited : row
}

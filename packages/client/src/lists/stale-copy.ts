/**
 * Merges edits from a stale or never-loaded copy into the server's row. Plain values overwrite the row's values.
 * Counters, texts and sets cannot be overwritten, because their local values omit what the copy has not received.
 */

import { CoreError, isSameJson, isSeedActor, tags } from '@joinery/core'
import { BareDoc, docAt, fieldsOfRoot, isArray, tagOf } from '@joinery/core/internal'
import type { ListedValue, ListQuery } from '@joinery/sync'
import type { Document } from '../document/documents.ts'
import { partsOfDocument } from '../document/parts.ts'
import { storedVersion } from '../local/replica-state.ts'
import { rootFieldOf, type Shown, shownDocument } from './shown-fields.ts'

const OVERWRITTEN: readonly number[] = [tags.lww, tags.mvreg, tags.ewflag, tags.dwflag]

/** Returns the names of the list's fields that are neither registers nor flags. */
export function mergingFields({ root }: Document, fields: ListQuery['fields']): string[] {
  const find = fieldsOfRoot(root)
  return Object.keys(fields).filter((name) => {
    const field = find(rootFieldOf(name, root))
    return field !== undefined && !OVERWRITTEN.includes(tagOf(field))
  })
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
    const { root } = docAt(state.doc, storedVersion({ doc: state.doc, pending }), BareDoc)
    return shownDocument(fields, fieldsOfRoot(root))
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}

type Value = ListedValue | undefined

/**
 * Applies the difference between `unedited` and `edited` to a value in the server's row. If the server's text
 * differs from `unedited`, it is returned unchanged, because the edit's position is not known yet.
 */
export function merged(row: Value, unedited: Value, edited: Value): Value {
  if (isSameJson(row ?? null, unedited ?? null)) return edited
  if (isArray(row)) {
    const [before, after] = [[unedited ?? []].flat(), [edited ?? []].flat()]
    const kept = row.filter((each) => after.includes(each) || !before.includes(each))
    const all = [...kept, ...after.filter((each) => !before.includes(each) && !row.includes(each))]
    return all.length > 0 ? all : undefined
  }
  const isCount = typeof row === 'number' && typeof unedited === 'number' && typeof edited === 'number'
  return isCount ? row + edited - unedited : row
}

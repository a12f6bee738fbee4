/** Records how a request changes a document's value, for callers that already have the previous value. */
import type { Doc, JsonValue } from '@joinery/core'
import { idRunsOf } from '@joinery/core/internal'
import { documentValue } from '@joinery/sync'
import { sequenceOf } from '../documents/ids.ts'
import { diffJson } from '../documents/json-patch.ts'
import type { DocumentType, ValueChange } from '../types.ts'

export interface Recorded<R> {
  readonly result: R
  /** Undefined if the changes cannot be expressed incrementally, so the full value must be sent. */
  readonly changes: readonly ValueChange[] | undefined
}

/** Runs a task that edits a document, and returns its result with the changes to the value. */
export function recordChanges<R>(doc: Doc, type: DocumentType, run: () => R): Recorded<R> {
  const sequence = sequenceOf(doc, type)
  if (sequence === undefined) {
    const before = documentValue(doc, type)
    const result = run()
    return { result, changes: diffJson(before, documentValue(doc, type), { splices: true }) }
  }
  const changes: ValueChange[] = []
  let isWhole = true
  const stop = doc.subscribe(({ patches }) => {
    // Ids are read after the change, so with several insertions only the last one's position would be correct.
    isWhole &&= patches.length === 1 || patches.every((patch) => patch.type === 'delete')
    for (const patch of patches) {
      if (patch.type === 'delete') changes.push({ op: 'splice', path: '', index: patch.index, count: patch.count })
      else if (patch.type === 'insert' && isWhole) {
        const { index, value } = patch
        const idRuns = idRunsOf(sequence, index, (value as string | readonly JsonValue[]).length)
        changes.push({ op: 'splice', path: '', index, count: 0, value, idRuns })
      } else isWhole = false
    }
  })
  try {
    const result = run()
    return { result, changes: isWhole ? changes : undefined }
  } finally {
    stop()
  }
}

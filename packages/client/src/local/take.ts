/** Adds changes of other tabs or peers to a replica's pending ones. */
import { type ApplyOptions, applyRecords, type ChangeRecord, type FieldSpecs, readChangeRecord } from '@joinery/core'
import { isReadyFor } from '@joinery/core/internal'
import type { LocalCopy } from './local-copy.ts'
import { localChange, unwritten } from './pending-changes.ts'

interface TakeOptions extends ApplyOptions {
  /** Whether the log has the change already. */
  readonly isWritten?: true
}

/** Returns false, without changing anything, if a dependency is missing. Throws `CoreError`. */
export function take<S extends FieldSpecs>(copy: LocalCopy<S>, bytes: Uint8Array, options: TakeOptions): boolean {
  const { state } = copy
  const record = readChangeRecord(bytes)
  const { actor, first, length } = record.header
  // Check dependencies first: a change that is buffered and applied later would never be queued for sending.
  if (!isReadyFor(state.doc, record)) return false
  copy.taking = (applied) => {
    copy.taking = undefined
    if (options.isWritten) addWritten(copy, applied)
    else copy.add(state, applied)
  }
  try {
    applyRecords(state.doc, [record], options)
  } finally {
    copy.taking = undefined
  }
  return state.doc.known(actor) >= first + length - 1
}

/** The change goes before the unwritten ones, as it does in the log. */
function addWritten<S extends FieldSpecs>(copy: LocalCopy<S>, record: ChangeRecord): void {
  const { state } = copy
  const made = unwritten(state.pending)
  const change = localChange(record, made[0]?.order ?? copy.nextOrder(), 'written')
  if (made.length === 0) state.pending.push(change)
  else state.pending = state.pending.toSpliced(-made.length, 0, change)
  copy.written(state, [])
}

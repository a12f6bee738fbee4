/** Rows for a document's unsent and refused edits. */
import { CoreError, type FieldSpecs, openChange, type Patch } from '@joinery/core'
import { writtenFields } from '@joinery/core/internal'
import { partsOfDocument } from '../document/parts.ts'
import type { OpenDoc, RefusedEdit } from '../document/types.ts'
import { editIdOf, type LocalChange, splitSeed } from '../local/pending-changes.ts'
import { type Contents, storedVersion } from '../local/replica-state.ts'
import { type Row, type Rows, rowsOf } from './rows.ts'
import { fieldRows, valueRow } from './value-rows.ts'

const STATES: Readonly<Record<LocalChange['state'], string>> = {
  made: 'being stored on this device',
  written: 'waiting to be sent',
  sent: 'not acknowledged',
}

/** Cached, because finding an edit's patches replays the document's history. */
const described = new WeakMap<LocalChange, Rows>()

export function unsentRows(doc: OpenDoc): Rows {
  const { state } = partsOfDocument(doc).replica
  if (!state?.pending.length) return [{ name: '', text: 'Made in another tab.' }]
  const [, edits] = splitSeed(state.pending)
  return rowsOf(edits, (edit) => unsentRow(state, edit))
}

function unsentRow(state: Contents<FieldSpecs>, edit: LocalChange): Row {
  const fields = writtenFields(openChange(edit.bytes)).map(({ name }) => name)
  return {
    key: editIdOf(edit),
    name: timeText(edit.timeMicros / 1000),
    text: `${fields.join(', ')}: ${STATES[edit.state]}`,
    children() {
      const rows = described.get(edit) ?? describe(state, edit)
      described.set(edit, rows)
      return rows
    },
  }
}

function describe({ doc, pending }: Contents<FieldSpecs>, edit: LocalChange): Rows {
  const index = pending.indexOf(edit)
  const before = storedVersion({ doc, pending: pending.slice(index) })
  const after = storedVersion({ doc, pending: pending.slice(index + 1) })
  try {
    return patchRows(doc.diff(before, after))
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    return [{ name: 'No details', text: error.message }]
  }
}

export function refusedRow({ id, madeAtMs, code, message, patches, value }: RefusedEdit): Row {
  const children = (): Rows => (value === undefined ? patchRows(patches) : [valueRow('Local copy', value)])
  return { key: id, name: timeText(madeAtMs), text: `${code}: ${message}`, isError: true, children }
}

function patchRows(patches: readonly Patch[]): Rows {
  return rowsOf(patches, ({ type, path, ...details }, index) => ({
    key: `${index}`,
    name: type,
    text: path.join('.'),
    isOpen: true,
    children: () => fieldRows(details),
  }))
}

function timeText(ms: number): string {
  return new Date(ms).toLocaleTimeString()
}

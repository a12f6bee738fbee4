/** Rows for a document's unsent and refused edits. */

import { CoreError, type FieldSpecs, openChange, type Patch } from '@joinery/core'
import { diffOf, writtenFields } from '@joinery/core/internal'
import { partsOfDocument } from '../document/parts.ts'
import type { OpenDoc } from '../document/types.ts'
import { editIdOf, type LocalChange, splitSeed } from '../local/pending-changes.ts'
import { type Contents, storedVersion } from '../local/replica-state.ts'
import type { RefusedEdit } from '../local/types.ts'
import { isOfNode } from '../local/unsent.ts'
import { type Row, type Rows, rowsOf } from './rows.ts'
import { fieldRows, valueRow } from './value-rows.ts'

const STATES: Readonly<Record<LocalChange['state'], string>> = {
  made: 'being stored on this device',
  written: 'waiting to be sent',
  sent: 'not acknowledged',
}

/** Consecutive changes to the same text or value, which `status.pending` counts as one edit. */
interface Run {
  readonly first: LocalChange
  last: LocalChange
}

/** Cached by a run's last change, because finding an edit's patches replays the document's history. */
const described = new WeakMap<LocalChange, { readonly first: LocalChange; readonly rows: Rows }>()

export function unsentRows(doc: OpenDoc): Rows {
  const { replica, context } = partsOfDocument(doc)
  const { state } = replica
  if (!state?.pending.length) return [{ name: '', text: 'Made in another tab, or encrypted.' }]
  const [, edits] = splitSeed(state.pending.filter(({ actor }) => isOfNode(actor, context.nodeId)))
  return rowsOf(runsOf(edits), (run) => unsentRow(state, run))
}

function runsOf(changes: readonly LocalChange[]): Run[] {
  const runs: Run[] = []
  for (const change of changes) {
    const run = runs.at(-1)
    if (run && change.place !== undefined && change.place === run.last.place) run.last = change
    else runs.push({ first: change, last: change })
  }
  return runs
}

function unsentRow(state: Contents<FieldSpecs>, { first, last }: Run): Row {
  const fields = writtenFields(openChange(first.bytes)).map(({ name }) => name)
  return {
    key: editIdOf(first),
    name: timeText(first.timeMicros / 1000),
    text: `${fields.join(', ')}: ${STATES[last.state]}`,
    children() {
      const known = described.get(last)
      const rows = known?.first === first ? known.rows : describe(state, { first, last })
      described.set(last, { first, rows })
      return rows
    },
  }
}

function describe({ doc, pending }: Contents<FieldSpecs>, { first, last }: Run): Rows {
  const before = storedVersion({ doc, pending: pending.slice(pending.indexOf(first)) })
  const after = storedVersion({ doc, pending: pending.slice(pending.indexOf(last) + 1) })
  try {
    return patchRows(diffOf(doc, before, after))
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

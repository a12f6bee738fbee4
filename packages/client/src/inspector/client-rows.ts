/** The top-level rows: the client's connection and storage, and its documents. */
import type { ClientError } from '@joinery/http-client/common'
import type { ClientParts } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import type { DocStatus, OpenDoc } from '../document/types.ts'
import { refusedRow, unsentRows } from './edit-rows.ts'
import { type Row, type Rows, rowsOf } from './rows.ts'
import { fieldRows, valueRow } from './value-rows.ts'

export function clientRows({ status }: Client, { context, documents }: ClientParts): Row[] {
  const { tenant, nodeId, person } = context
  const docs = [...documents.living].map(({ facade }) => facade)
  // While a reopened document's previous handle is still closing, show only the new one.
  const latest = [...new Map(docs.map((doc) => [doc.id, doc])).values()]
  const children = (): Rows => rowsOf(latest, (doc) => ({ ...documentRow(doc), isOpen: latest.length === 1 }))
  return [
    {
      name: 'Connection',
      text: status.online ? 'online' : 'offline',
      children: () => fieldRows({ tenant, nodeId, user: person }),
    },
    ...errorRows(status.lastError),
    { name: 'Storage', text: status.storage.warning ?? (status.storage.durable ? 'durable' : 'in memory') },
    { name: 'Documents', text: `${latest.length}`, isOpen: true, children },
  ]
}

/** Returns a summary such as `offline, 2 unsent`. */
export function statusText(connection: string, pending: number, refused: number, closed = 0): string {
  return [
    connection,
    pending > 0 && `${pending} unsent`,
    refused > 0 && `${refused} refused`,
    closed > 0 && `${closed} closed with edits`,
  ]
    .filter(Boolean)
    .join(', ')
}

/** Returns the number of edits that are still to be sent. `pending` also counts those that were refused. */
export function unsentCount({ connection, pending, refused }: DocStatus): number {
  return connection === 'refused' && refused > 0 ? 0 : pending
}

function documentRow(doc: OpenDoc): Row {
  const { connection, refused, lastError } = doc.status
  const pending = unsentCount(doc.status)
  const { role, reason } = doc.access
  const children = (): Rows => [
    { name: 'Role', text: reason ? `${role} (${reason})` : role },
    ...errorRows(lastError),
    ...editRows('Refused edits', refused, () => rowsOf(doc.refused.list, refusedRow)),
    doc.isReady ? { ...valueRow('Value', doc.root), isOpen: true } : { name: 'Value', text: 'not loaded' },
    ...editRows('Unsent edits', pending, () => unsentRows(doc)),
  ]
  return { name: doc.id, text: statusText(connection, pending, refused), isError: lastError !== undefined, children }
}

function editRows(name: string, count: number, children: () => Rows): Row[] {
  return count === 0 ? [] : [{ name, text: `${count}`, isOpen: true, children }]
}

function errorRows(error: ClientError | undefined): Row[] {
  return error === undefined ? [] : [{ name: error.code, text: error.message, isError: true }]
}

/** Read operations shared by SQLite and PostgreSQL, which have the same tables but different query interfaces. */
import type { DocumentHead, DocumentKey, LogEntry, Receipt } from '@joinery/sync'
import type { Answer, Reads, ReceiptKey } from './adapter.ts'
import type { HostValue } from './checked-records.ts'
import type { Unchecked } from './checksums.ts'
import { prefixRange, successor, toBytes, toText } from './text.ts'

/** The PostgreSQL driver returns 64-bit integers as strings. */
type Integer = number | string

interface Row {
  /** NULL in rows that an earlier release wrote. */
  readonly checksum: Integer | null
}

export interface HeadRow extends Row {
  readonly id: Uint8Array
  readonly version: Integer
  readonly incarnation: Uint8Array
  readonly deleted: number | boolean
  readonly attributes: Uint8Array
  readonly snapshot_version: Integer
  readonly compacted_version: Integer
}

export interface EntryRow extends Row {
  readonly version: Integer
  readonly position: Integer
  readonly incarnation: Uint8Array
  readonly change: Uint8Array
  readonly attributes: Uint8Array
}

export interface SnapshotRow extends Row {
  readonly version: Integer
  readonly incarnation: Uint8Array
  readonly bytes: Uint8Array
  readonly attributes: Uint8Array
}

interface AnswerRow extends Row {
  readonly request_hash: Uint8Array
  readonly answer: Uint8Array
  readonly expires_at_ms: Integer | null
}

/** The row type of each query. See `sqlReads` for the parameters and their order. */
interface Rows {
  readonly head: HeadRow
  /** `is_suspect` is true if one of the document's log entries or its snapshot is newer than the head. */
  readonly suspectedHead: HeadRow & { readonly is_suspect: number | boolean }
  /** All rows share one incarnation, so only the first row needs to include it. */
  readonly log: EntryRow
  readonly tenantLog: EntryRow & { readonly id: Uint8Array }
  readonly snapshot: SnapshotRow
  /** The oldest entry of the document, which is its tombstone if it has one. */
  readonly firstEntry: Omit<EntryRow, 'incarnation'> & { readonly ends: Uint8Array | null }
  readonly documents: HeadRow
  readonly livingDocuments: HeadRow
  readonly tenants: { readonly name: Uint8Array }
  readonly receipt: AnswerRow
  readonly receipts: AnswerRow & { readonly scope: Uint8Array; readonly key: Uint8Array }
  readonly value: Row & { readonly value: Uint8Array }
  readonly values: Row & { readonly name: Uint8Array; readonly value: Uint8Array }
}

export type QueryName = keyof Rows

/** Runs a named query. SQLite returns synchronously. */
export type Select = <Name extends QueryName>(
  name: Name,
  ...parameters: (Uint8Array | number)[]
) => Answer<readonly Rows[Name][]>

function map<A, B>(answer: Answer<A>, to: (value: A) => B): Answer<B> {
  return answer instanceof Promise ? answer.then(to) : to(answer)
}

export const sqlReads: Reads<Select> = {
  head: (select, { tenant, id }) =>
    map(select('head', toBytes(tenant), toBytes(id)), ([row]) => row && headOf(tenant, row)),
  headAndSuspicion: (select, { tenant, id }) =>
    map(
      select('suspectedHead', toBytes(tenant), toBytes(id)),
      ([row]) => row && { head: headOf(tenant, row), isSuspect: Boolean(row.is_suspect) },
    ),
  log: (select, key, { after, limit }) =>
    map(select('log', toBytes(key.tenant), toBytes(key.id), after, limit), (rows) => {
      const incarnation = rows[0] ? toText(rows[0].incarnation) : ''
      return rows.map((row) => entryOf(key, incarnation, row))
    }),
  tenantLog: (select, tenant, { after, limit }) =>
    map(select('tenantLog', toBytes(tenant), after, limit), (rows) =>
      rows.map((row) => entryOf({ tenant, id: toText(row.id) }, toText(row.incarnation), row)),
    ),
  snapshot: (select, { tenant, id }) =>
    map(select('snapshot', toBytes(tenant), toBytes(id)), ([row]) => {
      if (!row) return undefined
      const { version, incarnation, bytes, attributes } = row
      const texts = { incarnation: toText(incarnation), attributes: toText(attributes) }
      return { version: Number(version), ...texts, bytes: ownBytes(bytes), checksum: checksumOf(row) }
    }),
  tombstone: (select, key) =>
    map(select('firstEntry', toBytes(key.tenant), toBytes(key.id), 1), ([row]) =>
      row?.ends ? entryOf(key, toText(row.ends), row) : undefined,
    ),
  documents(select, tenant, { prefix, after, deleted, limit }) {
    const range = prefixRange(prefix)
    const next = after === undefined ? range.from : successor(after)
    const from = Buffer.compare(next, range.from) > 0 ? next : range.from
    const name = deleted ? 'documents' : 'livingDocuments'
    return map(select(name, toBytes(tenant), from, range.to, limit), (rows) => rows.map((row) => headOf(tenant, row)))
  },
  tenants: (select, { after, limit }) =>
    map(select('tenants', after === undefined ? new Uint8Array(0) : successor(after), limit), (rows) =>
      rows.map(({ name }) => toText(name)),
    ),
  receipt: (select, key) =>
    map(
      select('receipt', toBytes(key.tenant), toBytes(key.scope), toBytes(key.key)),
      ([row]) => row && receiptOf(key, row),
    ),
  receipts(select, tenant, { after, limit }) {
    const from = after ? [toBytes(after.scope), successor(after.key)] : [new Uint8Array(0), new Uint8Array(0)]
    return map(select('receipts', toBytes(tenant), ...from, limit), (rows) =>
      rows.map((row) => receiptOf({ tenant, scope: toText(row.scope), key: toText(row.key) }, row)),
    )
  },
  value: (select, name) => map(select('value', toBytes(name)), ([row]) => row && hostValueOf(name, row)),
  values(select, prefix) {
    const { from, to } = prefixRange(prefix)
    return map(select('values', from, to), (rows) => rows.map((row) => hostValueOf(toText(row.name), row)))
  },
}

function checksumOf({ checksum }: Row): number | undefined {
  return checksum === null ? undefined : Number(checksum)
}

function hostValueOf(name: string, row: Rows['value']): Unchecked<HostValue> {
  return { name, value: toText(row.value), checksum: checksumOf(row) }
}

export function headOf(tenant: string, row: HeadRow): Unchecked<DocumentHead> {
  return {
    key: { tenant, id: toText(row.id) },
    version: Number(row.version),
    incarnation: toText(row.incarnation),
    deleted: Boolean(row.deleted),
    attributes: toText(row.attributes),
    snapshotVersion: Number(row.snapshot_version),
    compactedVersion: Number(row.compacted_version),
    checksum: checksumOf(row),
  }
}

export function entryOf(
  { tenant, id }: DocumentKey,
  incarnation: string,
  row: Omit<EntryRow, 'incarnation'>,
): Unchecked<LogEntry> {
  return {
    key: { tenant, id },
    version: Number(row.version),
    position: Number(row.position),
    incarnation,
    change: ownBytes(row.change),
    attributes: toText(row.attributes),
    checksum: checksumOf(row),
  }
}

function receiptOf({ tenant, scope, key }: ReceiptKey, row: AnswerRow): Unchecked<Receipt> {
  const receipt = {
    tenant,
    scope,
    key,
    requestHash: toText(row.request_hash),
    answer: toText(row.answer),
    checksum: checksumOf(row),
  }
  return row.expires_at_ms === null ? receipt : { ...receipt, expiresAtMs: Number(row.expires_at_ms) }
}

/** Copies a `Buffer` to a plain `Uint8Array`, because `pg` returns slices of larger buffers. */
function ownBytes(bytes: Uint8Array): Uint8Array {
  return Buffer.isBuffer(bytes) ? new Uint8Array(bytes) : bytes
}

/**
 * Migrates a database from format 1 to format 2 within the upgrade transaction.
 *
 * Range queries on the old keys are unreliable, so each record is read by its exact key, derived from its head. This
 * also drops entries that an earlier compaction failed to find and delete.
 */
import { type KeyText, keyOfBytes } from './keys.ts'
import { layOut } from './layout.ts'
import type { HeadRecord } from './records.ts'
import { answered } from './request.ts'

/** The number of log entries migrated at a time, to limit memory use. */
const ENTRIES = 500

const moved = ['heads', 'log', 'snapshots', 'receipts', 'values'] as const

type Names = { readonly tenant: Uint8Array<ArrayBuffer>; readonly id: Uint8Array<ArrayBuffer> }

export async function migrateFrom1(transaction: IDBTransaction): Promise<void> {
  const old = Object.fromEntries(moved.map((name) => [name, transaction.objectStore(name)])) as Stores
  for (const name of moved) old[name].name = `${name} 1`
  layOut(transaction.db, moved)
  const next = Object.fromEntries(moved.map((name) => [name, transaction.objectStore(name)])) as Stores
  for (const head of await answered<(Omit<HeadRecord, keyof Names> & Names)[]>(old.heads.getAll())) {
    next.heads.put(renamed(head))
    await moveDocument(head, old, next)
  }
  for (const receipt of await answered(old.receipts.getAll())) next.receipts.put(renamed(receipt))
  const [names, values] = await Promise.all([answered(old.values.getAllKeys()), answered(old.values.getAll())])
  for (const [i, name] of names.entries()) next.values.put(values[i], keyOfBytes(new Uint8Array(name as ArrayBuffer)))
  for (const name of moved) transaction.db.deleteObjectStore(`${name} 1`)
}

type Stores = Readonly<Record<(typeof moved)[number], IDBObjectStore>>

async function moveDocument(head: Omit<HeadRecord, keyof Names> & Names, old: Stores, next: Stores): Promise<void> {
  const { tenant, id, version, compactedVersion, snapshotVersion, tombstoneVersion } = head
  const move = async (name: 'log' | 'snapshots', key: IDBValidKey) => {
    const found = await answered(old[name].get(key))
    if (found) next[name].put(renamed(found))
  }
  if (snapshotVersion > 0) await move('snapshots', [tenant, id])
  if (tombstoneVersion > 0) await move('log', [tenant, id, tombstoneVersion])
  for (let from = compactedVersion + 1; from <= version; from += ENTRIES) {
    const count = Math.min(ENTRIES, version - from + 1)
    await Promise.all(Array.from({ length: count }, (_, i) => move('log', [tenant, id, from + i])))
  }
}

/** Converts a record's key fields from bytes (format 1) to strings. */
function renamed(record: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const names: Record<string, KeyText> = {}
  for (const name of ['tenant', 'id', 'scope', 'key']) {
    const bytes = record[name]
    if (bytes instanceof Uint8Array) names[name] = keyOfBytes(bytes)
  }
  return { ...record, ...names }
}

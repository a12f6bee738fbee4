/** The object stores of the current format. */
import { markKey } from './format.ts'
import type { MarkRecord } from './records.ts'

/** Key paths and indexes of the object stores. `mark` and `values` use out-of-line keys. */
const layout: Readonly<Record<StoreName, Layout>> = {
  mark: {},
  heads: { key: ['tenant', 'id'], indexes: { living: ['living', 'tenant', 'id'] } },
  // The unique index detects log positions that are assigned twice.
  log: { key: ['tenant', 'id', 'version'], indexes: { arrival: ['tenant', 'position'] }, unique: true },
  snapshots: { key: ['tenant', 'id'] },
  receipts: { key: ['tenant', 'scope', 'key'], indexes: { expiry: 'expiresAtMs' } },
  values: {},
}

export type StoreName = 'mark' | 'heads' | 'log' | 'snapshots' | 'receipts' | 'values'

export const storeNames = Object.keys(layout) as StoreName[]

interface Layout {
  readonly key?: string[]
  readonly indexes?: Readonly<Record<string, string | string[]>>
  readonly unique?: boolean
}

export const emptyMark: MarkRecord = { storeId: '', owner: '', lastPosition: 0, leaseUntilMs: 0 }

export function layOut(database: IDBDatabase, names: readonly StoreName[]): void {
  for (const name of names) {
    const { key, indexes = {}, unique = false } = layout[name]
    const store = database.createObjectStore(name, key && { keyPath: key })
    for (const [index, path] of Object.entries(indexes)) store.createIndex(index, path, { unique })
    if (name === 'mark') store.put(emptyMark, markKey)
  }
}

import { DamagedStoreError, type StoreErrorCode } from '../errors.ts'

/** Identifies a damaged record. In listings, `tenant` and `id` are read from that record and may be corrupt too. */
export type DamagedRecord =
  | { readonly type: 'head' | 'change' | 'snapshot' | 'tombstone'; readonly tenant: string; readonly id: string }
  | { readonly type: 'receipt'; readonly tenant: string; readonly id: string }
  | { readonly type: 'value'; readonly tenant?: undefined; readonly id: string }

/**
 * One record is corrupt or missing; others can still be read. The code, `STORE_DAMAGED`, is not part of
 * `StoreErrorCode`, so that existing exhaustive switches still compile.
 */
export class DamagedRecordError extends DamagedStoreError {
  /** Identifies the record that cannot be read. */
  declare readonly record: DamagedRecord

  constructor(record: DamagedRecord) {
    const { type, tenant, id } = record
    const owner = tenant === undefined ? '' : ` of tenant ${JSON.stringify(tenant)}`
    super('STORE_DAMAGED' as StoreErrorCode, `a stored ${type} is damaged or missing: ${JSON.stringify(id)}${owner}`)
    this.record = record
  }
}

/** What the commands that read a whole store do about its damage. */
import { openDamagedStore } from '@joinery/storage/internal'
import type { StoreUrl } from '@joinery/storage/url'
import { type DamagedRecord, DamagedStoreError, type Store } from '@joinery/sync'
import { isCompanionTenant, ownerOf } from '@joinery/sync/internal'
import { openExisting } from '../existing-store.ts'

/** Damage was found, after everything else was done. The exit status is 3. */
export class DamagedDataError extends Error {
  override readonly name = 'DamagedDataError'
  readonly advice: string

  constructor(message: string, advice: string) {
    super(message)
    this.advice = advice
  }
}

/** Opens an existing store. An embedded one whose files fail their check is opened all the same, if it can be. */
export async function openDespiteDamage(url: StoreUrl, onDamaged: (error: DamagedStoreError) => void): Promise<Store> {
  try {
    return await openExisting(url)
  } catch (error) {
    if (!(error instanceof DamagedStoreError) || !('path' in url)) throw error
    onDamaged(error)
    return await openDamagedStore(url)
  }
}

export function describeRecord({ type, tenant, id }: DamagedRecord): string {
  if (tenant !== undefined && isCompanionTenant(tenant)) {
    const owner = ownerOf({ tenant, id })
    if (owner.tenant !== tenant) return `kept version of the ${describeRecord({ type: 'head', ...owner })}`
  }
  const kind = type === 'value' ? 'setting' : type === 'receipt' ? type : 'document'
  return `${kind} ${JSON.stringify(id)}${tenant === undefined ? '' : ` of tenant ${JSON.stringify(tenant)}`}`
}

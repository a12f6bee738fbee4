/** Damage handling for the commands that read a whole store. */
import type { Finding } from '@joinery/server/internal'
import { openCheckedStore, openDamagedStore } from '@joinery/storage/internal/drivers'
import type { StoreUrl } from '@joinery/storage/url'
import { type DamagedRecord, DamagedStoreError, type Store } from '@joinery/sync'
import { isCompanionTenant, ownerOf } from '@joinery/sync/internal'
import { isMissing, openExisting } from '../existing-store.ts'
import type { Opened } from '../running.ts'

/** Reports damage after the command has processed all intact data. The exit status is 3. */
export class DamagedDataError extends Error {
  override readonly name = 'DamagedDataError'
  readonly advice: string

  constructor(message: string, advice: string) {
    super(message)
    this.advice = advice
  }
}

/**
 * Opens an existing store. If an embedded store fails its integrity check, opens a copy of the readable data.
 * @param onDamaged receives the error, and whether the copy is known to contain no outdated records.
 */
export async function openDespiteDamage(
  url: StoreUrl,
  onDamaged: (error: DamagedStoreError, isCurrent: boolean) => void,
): Promise<Store> {
  if (!('path' in url) || isMissing(url)) return await openExisting(url)
  try {
    return await openCheckedStore(url)
  } catch (error) {
    if (!(error instanceof DamagedStoreError)) throw error
    const { store, isCurrent } = await openDamagedStore(url)
    onDamaged(error, isCurrent)
    return store
  }
}

/** Adds advice to stop the server to its damage error: data cannot be salvaged while the files are changing. */
export function adviseToStop(opened: Opened, error: unknown): unknown {
  if (!('running' in opened && error instanceof DamagedStoreError)) return error
  return new DamagedDataError(
    `the running server cannot read all data: ${error.message}`,
    'Stop the server if it is still running, then rerun this command to read all undamaged data.',
  )
}

function describeKept(kept: Finding['kept']): string {
  if (kept === undefined) return 'kept version'
  if (kept.name === undefined) return `checkpoint ${kept.version}`
  return `named version ${kept.version} ${JSON.stringify(kept.name)}`
}

export function describeRecord({ type, tenant, id }: DamagedRecord, kept?: Finding['kept']): string {
  if (tenant !== undefined && isCompanionTenant(tenant)) {
    const owner = ownerOf({ tenant, id })
    if (owner.tenant !== tenant) return `${describeKept(kept)} of the ${describeRecord({ type: 'head', ...owner })}`
  }
  const kind = type === 'value' ? 'setting' : type === 'receipt' ? type : 'document'
  return `${kind} ${JSON.stringify(id)}${tenant === undefined ? '' : ` of tenant ${JSON.stringify(tenant)}`}`
}

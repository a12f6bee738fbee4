/** What the command needs of the stores beyond their public API. It is not published. */
import { realpath, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import type { StoreUrl } from './url.ts'

/**
 * Opens what is readable of an embedded store whose files fail their check. A LevelDB store is opened as a temporary
 * copy, so writes to it are lost.
 */
export async function openDamagedStore({
  kind,
  path,
}: {
  readonly kind: 'sqlite' | 'leveldb'
  readonly path: string
}): Promise<Store> {
  if (kind === 'sqlite') {
    const { sqliteStore } = await import('./sqlite.ts')
    return await sqliteStore({ path, limits: { checkedBytesMax: 0 } })
  }
  const { storeOver } = await import('./leveldb/store.ts')
  const { openDamagedCopy } = await import('./leveldb/damaged-copy.ts')
  return await storeOver(openDamagedCopy, { path })
}

/** Makes a store get a new id when it is opened next. The caller has it open, so that no server has its files. */
export async function discardIdentity(url: StoreUrl): Promise<void> {
  if (url.kind === 'postgres') {
    const { forgetPlace } = await import('./postgres/forget-place.ts')
    await forgetPlace(url.address, url.schema)
  } else if (url.kind !== 'memory') {
    const path = await realpath(url.path)
    await rm(url.kind === 'sqlite' ? `${path}.fence` : join(path, 'fence'))
  }
}

/** Internal store functions of the command-line tool that load database drivers. */
import { realpath, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import type { DamagedCopy } from './common/damaged-copy.ts'
import type { StoreUrl } from './url.ts'

export { syncDirectory } from './common/directory.ts'

type EmbeddedUrl = Extract<StoreUrl, { readonly path: string }>

/** Opens an embedded store after checking all its files, whatever their size. */
export async function openCheckedStore({ kind, path }: EmbeddedUrl): Promise<Store> {
  const options = { path, limits: { checkedBytesMax: Infinity } }
  if (kind === 'sqlite') return (await import('./sqlite.ts')).sqliteStore(options)
  return (await import('./leveldb.ts')).levelStore(options)
}

/** Opens a temporary copy of the readable data in a damaged embedded store. Writes to the copy are discarded. */
export async function openDamagedStore({ kind, path }: EmbeddedUrl): Promise<DamagedCopy> {
  if (kind === 'sqlite') return (await import('./sqlite/damaged-copy.ts')).openDamagedCopy(path)
  return (await import('./leveldb/damaged-copy.ts')).openDamagedCopy(path)
}

/** Forces a new store id on the next open. The caller must hold the store open to ensure that no server is using it. */
export async function discardIdentity(url: StoreUrl): Promise<void> {
  if (url.kind === 'postgres') {
    const { forgetPlace } = await import('./postgres/forget-place.ts')
    await forgetPlace(url.address, url.schema)
  } else if (url.kind !== 'memory') {
    const path = await realpath(url.path)
    await rm(url.kind === 'sqlite' ? `${path}.fence` : join(path, 'fence'))
  }
}

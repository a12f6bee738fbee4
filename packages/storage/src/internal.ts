/** What the command needs of the stores beyond their public API. It is not published. */
import type { Store } from '@joinery/sync'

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

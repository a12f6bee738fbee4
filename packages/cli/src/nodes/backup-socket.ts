/**
 * Lets commands read the store of a running node and manage its keys, through the protocol of servers. The socket has a
 * path of its own, so commands that would write documents behind the node's back still find the store locked.
 */
import { type ControlSocket, controlSocketPath, type KeyRing, serveControl } from '@joinery/server'
import { type StoreUrl, storePath } from '@joinery/storage/url'
import { type Store, StoreError } from '@joinery/sync'
import type { Logger } from 'pino'
import type { Environment } from '../process/environment.ts'

const NO_SOCKET = 'no backup socket: stop the node before running joinery backup'

const service = {
  compact: () => Promise.reject(new StoreError('STORE_LOCKED', 'a running node compacts its own documents')),
}

export function backupSocketPath(store: string): string | undefined {
  return controlSocketPath(`${store}.node`)
}

/** Listens next to an embedded store. A failure is logged, and does not keep the node from starting. */
export async function serveBackups(
  url: StoreUrl,
  { store, keys, logger }: { readonly store: Store; readonly keys: KeyRing; readonly logger: Logger },
  { nowMs: now }: Environment,
): Promise<ControlSocket | undefined> {
  const file = storePath(url)
  if (file === undefined) return undefined
  const path = backupSocketPath(file)
  if (path === undefined) {
    logger.info({ detail: 'the path of the store is too long, or the system has no Unix sockets' }, NO_SOCKET)
    return undefined
  }
  try {
    return await serveControl(path, { keys, store, service, logger, now })
  } catch (error) {
    logger.warn({ path, detail: (error as Error).message }, NO_SOCKET)
    return undefined
  }
}

/** Assembles all server components except the network listener. Used by `joinery serve` and `createSyncServer`. */

import { type FilesUrl, filesBeside, formatFilesUrl } from '@joinery/storage/files'
import { warnOfMissingWrites } from '@joinery/storage/internal'
import { openStore, type StoreUrl, storePath } from '@joinery/storage/url'
import type { FileStore, Store } from '@joinery/sync'
import { type Backend, type BackendOptions, openBackend } from './backend.ts'
import { openControl } from './control/open-control.ts'
import { openServedFiles, rememberFilesPlace, type Variables } from './features/files/open-served.ts'
import { UNKNOWN_FILES_PLACE } from './features/files/place.ts'
import { Resources } from './resources.ts'

/** A URL to open, or a resource that the caller has opened and will close. */
type Source<Url, Open> = { readonly url: Url; readonly open?: never } | { readonly url?: never; readonly open: Open }

export interface OpenServerOptions extends Omit<BackendOptions, 'store' | 'files'> {
  readonly store: Source<StoreUrl, Store>
  /** The file storage. Defaults to a location next to `store.url`; without that URL, files are disabled. */
  readonly files?: Source<FilesUrl, FileStore> | undefined
  /** Environment variables with the credentials for `files`. */
  readonly variables?: Variables
}

export interface OpenServer extends Omit<Backend, 'close'> {
  readonly store: Store
  /** Closes `network` and everything that was opened here. Drain the service first. Idempotent. */
  close(): Promise<void>
}

/** The number of running servers per store object. */
const serverCounts = new WeakMap<Store, number>()

/** Opens the store, file storage, backend and control socket. Leaves nothing open if it throws. */
export async function openServer(options: OpenServerOptions): Promise<OpenServer> {
  const { logger, nowMs, variables } = options
  const { url } = options.store
  const beside = url && filesBeside(url)
  const filesUrl = options.files ? options.files.url : beside
  const owned = new Resources()
  let backend: Backend | undefined
  try {
    const store = options.store.open ?? owned.add(await openStore(options.store.url, { journal: true }))
    const count = (by: number) => serverCounts.set(store, (serverCounts.get(store) ?? 0) + by)
    if (serverCounts.get(store) && !store.watch) {
      logger.warn("another server already uses this store: they will miss each other's edits and permission changes")
    }
    count(1)
    owned.add({ close: () => count(-1) })
    const files = filesUrl ? owned.add(await openServedFiles(filesUrl, variables)) : options.files?.open
    backend = owned.add(await openBackend({ ...options, store, files, network: owned.add(options.network) }))
    const place = filesUrl ? formatFilesUrl(filesUrl) : UNKNOWN_FILES_PLACE
    if (files) await rememberFilesPlace(store, { place, usual: beside && formatFilesUrl(beside), logger, variables })
    backend.service.files?.check?.()
    owned.add(await openControl(url && storePath(url), { ...backend, store, logger, now: nowMs }))
    warnOfMissingWrites(store, logger)
    if (url?.kind === 'memory') logger.warn('the store is in memory: all documents are lost when the server stops')
    return { ...backend, store, close: () => owned.close() }
  } catch (error) {
    owned.add({ close: () => backend?.service.drain() })
    await owned.close()
    throw error
  }
}

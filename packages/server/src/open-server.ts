/** Assembles all server components except the network listener. Used by `joinery serve` and `createSyncServer`. */

import { shownFailure } from '@joinery/http'
import { type FilesUrl, filesBeside, formatFilesUrl } from '@joinery/storage/files'
import { warnOfMissingWrites } from '@joinery/storage/internal'
import { openStore, type StoreUrl, storePath } from '@joinery/storage/url'
import { type FileStore, type Store, StoreError } from '@joinery/sync'
import { withAccessLog, withoutAccessLog } from './access-log/logged-store.ts'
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

/** A store tells no server of what another one writes through the same object. */
const served = new WeakSet<Store>()

function claim(store: Store): { close(): void } {
  if (served.has(store)) {
    const advice = 'Close the other server first. Servers that share a PostgreSQL database each open their own store.'
    throw Object.assign(new StoreError('STORE_LOCKED', 'another server already uses this store'), { advice })
  }
  served.add(store)
  return { close: () => void served.delete(store) }
}

/** Opens the store, file storage, backend and control socket. Leaves nothing open if it throws. */
export async function openServer(options: OpenServerOptions): Promise<OpenServer> {
  const { logger, nowMs, variables } = options
  const { url } = options.store
  const beside = url && filesBeside(url)
  const filesUrl = options.files ? options.files.url : beside
  const owned = new Resources()
  let backend: Backend | undefined
  try {
    const opened = options.store.open ?? owned.add(await openStore(options.store.url, { journal: true }))
    owned.add(claim(opened))
    const path = url && storePath(url)
    const onWarning = (message: string, cause: unknown) => logger.warn({ failure: shownFailure(cause) }, message)
    const store = path
      ? owned.add(await withAccessLog(opened, { path, nowMs, onWarning }))
      : await withoutAccessLog(opened, nowMs())
    const files = filesUrl ? owned.add(await openServedFiles(filesUrl, variables)) : options.files?.open
    backend = owned.add(await openBackend({ ...options, store, files, network: owned.add(options.network) }))
    const place = filesUrl ? formatFilesUrl(filesUrl) : UNKNOWN_FILES_PLACE
    if (files) await rememberFilesPlace(store, { place, usual: beside && formatFilesUrl(beside), logger, variables })
    backend.service.files?.check?.()
    owned.add(await openControl(path, { ...backend, store, logger, now: nowMs }))
    warnOfMissingWrites(store, logger)
    if (url?.kind === 'memory') logger.warn('the store is in memory: all documents are lost when the server stops')
    return { ...backend, store, close: () => owned.close() }
  } catch (error) {
    owned.add({ close: () => backend?.service.drain() })
    await owned.close()
    throw error
  }
}

/** Assembles everything behind a server's listener. `joinery serve` and `createSyncServer` both start here. */
import { type FilesUrl, filesBeside, formatFilesUrl } from '@joinery/storage/files'
import { warnOfMissingWrites } from '@joinery/storage/internal'
import { openStore, type StoreUrl, storePath } from '@joinery/storage/url'
import type { FileStore, Store } from '@joinery/sync'
import { type Backend, type BackendOptions, openBackend } from './backend.ts'
import { openControl } from './control/open-control.ts'
import { openServedFiles, rememberFilesPlace, type Variables } from './features/files/open-served.ts'
import { UNKNOWN_FILES_PLACE } from './features/files/place.ts'

/** A URL to open, or a resource that the caller has opened and will close. */
type Source<Url, Open> = { readonly url: Url; readonly open?: never } | { readonly url?: never; readonly open: Open }

export interface OpenServerOptions extends Omit<BackendOptions, 'store' | 'files'> {
  readonly store: Source<StoreUrl, Store>
  /** Default: next to the store if it has a URL. Otherwise files are disabled. */
  readonly files?: Source<FilesUrl, FileStore> | undefined
  /** Environment variables with the credentials for `files`. */
  readonly variables?: Variables
}

export interface OpenServer extends Omit<Backend, 'close'> {
  readonly store: Store
  /** Closes `network` and everything that was opened here. Drain the service first. Idempotent. */
  close(): Promise<void>
}

interface Resource {
  close(): unknown
}

/** Opens the store, file storage, backend and control socket. Leaves nothing open if it throws. */
export async function openServer(options: OpenServerOptions): Promise<OpenServer> {
  const { logger, nowMs, variables } = options
  const { url } = options.store
  const beside = url && filesBeside(url)
  const filesUrl = options.files ? options.files.url : beside
  const owned: (Resource | undefined)[] = []
  const own = <R extends Resource | undefined>(resource: R): R => {
    owned.push(resource)
    return resource
  }
  try {
    const store = options.store.open ?? own(await openStore(options.store.url))
    const files = filesUrl ? own(await openServedFiles(filesUrl, variables)) : options.files?.open
    const backend = own(await openBackend({ ...options, store, files, network: own(options.network) }))
    const place = filesUrl ? formatFilesUrl(filesUrl) : UNKNOWN_FILES_PLACE
    if (files) await rememberFilesPlace(store, { place, usual: beside && formatFilesUrl(beside), logger, variables })
    backend.service.files?.check?.()
    own(await openControl(url && storePath(url), { ...backend, store, logger, now: nowMs }))
    warnOfMissingWrites(store, logger)
    if (url?.kind === 'memory') logger.warn('the store is in memory: all documents are lost when the server stops')
    return { ...backend, store, close: () => closeAll(owned) }
  } catch (error) {
    await closeAll(owned)
    throw error
  }
}

/** Closes resources in reverse order, even after a failure, so that the store's lock is always released. */
async function closeAll(resources: (Resource | undefined)[]): Promise<void> {
  const errors: unknown[] = []
  for (const resource of resources.splice(0).reverse()) {
    try {
      await resource?.close()
    } catch (error) {
      errors.push(error)
    }
  }
  if (errors.length > 0) throw errors.length === 1 ? errors[0] : new AggregateError(errors, 'cannot close the server')
}

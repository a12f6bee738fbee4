/** Resolves the `store` option of an embedded server, which is either a URL or an open store. */
import { filesBeside, formatFilesUrl, parseFilesUrl } from '@joinery/storage/files'
import { openStore, parseStoreUrl, type StoreUrl } from '@joinery/storage/url'
import type { FileStore, Store } from '@joinery/sync'
import { openServedFiles } from '../features/files/open-served.ts'
import { UNKNOWN_FILES_PLACE } from '../features/files/place.ts'

export interface GivenStore {
  readonly store: Store
  /** Absent if the caller passed an open store. */
  readonly url?: StoreUrl
  /** Closes the store if it was opened here. */
  readonly release: () => Promise<void>
}

/** Throws `StoreUrlError`, `StoreError`. */
export async function givenStore(given: string | Store | Promise<Store>): Promise<GivenStore> {
  if (typeof given !== 'string') return { store: await given, release: async () => {} }
  const isPath = given !== 'memory' && !/^[a-z][a-z0-9+.-]+:/i.test(given)
  const url: StoreUrl = parseStoreUrl(isPath ? `sqlite:${given}` : given)
  const store = await openStore(url)
  return { store, url, release: () => store.close() }
}

export interface GivenFiles {
  readonly files: FileStore | undefined
  /** The location of the files, to be recorded with `setFilesPlace`. */
  readonly place?: string
  readonly release: () => Promise<void>
}

/** Resolves the `files` option. By default, files are kept next to `store`. Throws `StoreUrlError`. */
export async function givenFiles(
  given: string | FileStore | undefined,
  store: StoreUrl | undefined,
): Promise<GivenFiles> {
  if (typeof given === 'object') return { files: given, place: UNKNOWN_FILES_PLACE, release: async () => {} }
  const url = given === undefined ? store && filesBeside(store) : parseFilesUrl(given)
  if (url === undefined) return { files: undefined, release: async () => {} }
  const files = await openServedFiles(url)
  return { files, ...(given !== undefined && { place: formatFilesUrl(url) }), release: () => files.close() }
}

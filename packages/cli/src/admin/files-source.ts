/** Locates and opens a store's file storage. A missing location is never mistaken for an empty one. */
import { existsSync } from 'node:fs'
import { hasFiles, UNKNOWN_FILES_PLACE } from '@joinery/server'
import { type FilesOwner, type Inspection, mayHaveFiles, standingOf } from '@joinery/server/internal'
import { type FilesUrl, filesBeside, formatFilesUrl, openFileStore, parseFilesUrl } from '@joinery/storage/files'
import type { StoreUrl } from '@joinery/storage/url'
import type { FileStore } from '@joinery/sync'
import { UsageError } from '../failures/failure.ts'
import type { Environment } from '../process/environment.ts'
import { pathsOf } from './existing-store.ts'
import type { OpenedAdmin } from './types.ts'

/** The file metadata recorded in a store. */
export interface KnownFiles {
  /** The file location recorded by the server, or undefined for the default location next to the store. */
  readonly known: string | undefined
  /** Undefined for a location that the server does not use. */
  readonly owner: FilesOwner | undefined
}

export const FILES_ADVICE = 'Specify the file location with --files, or skip files with --no-files.'

export async function filesKnownTo(admin: Inspection): Promise<KnownFiles> {
  return { known: await admin.filesPlace(), owner: await admin.filesOwner() }
}

/** Unreadable file storage throws `UsageError`, because a backup without the files would look complete. */
export function filesOpener(given: StoreUrl, admin: Inspection, environment: Environment): OpenedAdmin['openFiles'] {
  return async (place, onMissing) => {
    const recorded = await filesKnownTo(admin)
    const store = besideFiles(given, recorded)
    const url = placeOfFiles(store, place ?? recorded.known, FILES_ADVICE)
    const files = await openPlace(url, environment.variables, { advice: FILES_ADVICE })
    await requireFilesOf(files, { ...recorded, store, url, advice: FILES_ADVICE }, environment).catch(async (error) => {
      if (onMissing && error instanceof MissingFilesError) return onMissing(error)
      await files.close()
      throw error
    })
    return files
  }
}

export function lastingFiles(text: string): FilesUrl {
  const url = parseFilesUrl(text)
  if (url.kind !== 'memory') return url
  throw new UsageError('in-memory files would be lost when the command exits', 'Use a folder, a database or a bucket.')
}

/** Resolves a store's file location. Throws `UsageError` if only the server process can access it. */
export function placeOfFiles(store: StoreUrl, place: string | undefined, advice: string): FilesUrl {
  if (place === UNKNOWN_FILES_PLACE) {
    throw new UsageError('the file location is known only to the application that embeds the server', advice)
  }
  if (place === 'memory:') throw new UsageError('the server for this store keeps its files in memory only', advice)
  return place === undefined ? filesBeside(store) : lastingFiles(place)
}

/** Returns `store`, with symlinks resolved if the files folder exists only next to the link's target. */
function besideFiles(store: StoreUrl, { owner }: KnownFiles): StoreUrl {
  if (!('path' in store) || !owner?.hasWritten) return store
  const hasFolder = (url: StoreUrl): boolean => {
    const files = filesBeside(url)
    return files.kind === 'folder' && existsSync(files.path)
  }
  const addresses = pathsOf(store).map((path) => ({ ...store, path }))
  return addresses.find(hasFolder) ?? store
}

/** Opens and probes file storage, so that a wrong bucket, key or schema throws `UsageError` before any write. */
export async function openPlace(
  url: FilesUrl,
  variables: Environment['variables'],
  { advice, isTarget = false }: { readonly advice: string; readonly isTarget?: boolean },
): Promise<FileStore> {
  let files: FileStore | undefined
  try {
    files = await openFileStore(url, variables)
    if (isTarget) await files.prepare?.()
    await hasFiles(files, {})
    return files
  } catch (error) {
    await files?.close()
    throw new UsageError(`cannot open the files in ${formatFilesUrl(url)}: ${(error as Error).message}`, advice)
  }
}

interface Source extends KnownFiles {
  readonly store: StoreUrl
  readonly url: FilesUrl
  readonly advice: string
}

/** Throws `UsageError` if the store has files but they are not in this location. When in doubt, only warns. */
export async function requireFilesOf(
  files: FileStore,
  source: Source,
  { stderr, variables }: Environment,
): Promise<void> {
  const { store, url, known, owner, advice } = source
  const [place, usual] = [formatFilesUrl(url), known ?? formatFilesUrl(filesBeside(store))]
  const standing = await standingOf(files, owner ?? { storeId: '', hasWritten: false, hasGap: false })
  if (standing === 'missing') {
    throw new MissingFilesError(
      `the files written by this store are missing from ${place}`,
      `Check that the location is correct and mounted. If the files are lost, run "joinery claim-files". ${advice}`,
    )
  }
  if (standing === 'foreign' && owner !== undefined) stderr.write(`Another store has marked ${place} as its own.\n`)
  if (standing !== 'empty') return
  if (place !== usual && (await mayHaveFiles(usual, variables))) {
    throw new UsageError(`there are no files in ${place}; the server keeps them in ${usual}`, advice)
  }
  if (place === usual && known === undefined) return
  // A server creates the folder only when it stores the first file, so a missing folder is not an error.
  const isAbsent = url.kind === 'folder' && !existsSync(url.path)
  stderr.write(`No files are included: there ${isAbsent ? `is no folder ${url.path}` : `are none in ${place}`}.\n`)
}

/** The file storage is empty even though the store has written files to it. */
class MissingFilesError extends UsageError {}

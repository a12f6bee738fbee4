/** Locates and opens a store's file storage. A missing location is never mistaken for an empty one. */
import { existsSync } from 'node:fs'
import { type FileScope, filesPlace, hasFiles, UNKNOWN_FILES_PLACE } from '@joinery/server'
import {
  type DocumentDeletion,
  documentDeletions,
  type ExpectedFile,
  expectedFiles,
  type FilesOwner,
  filesOwner,
  type ListedFile,
  listedFiles,
  mayHaveFiles,
  standingOf,
} from '@joinery/server/internal'
import { type FilesUrl, filesBeside, formatFilesUrl, openFileStore, parseFilesUrl } from '@joinery/storage/files'
import type { StoreUrl } from '@joinery/storage/url'
import type { FileStore } from '@joinery/sync'
import type { Environment } from '../environment.ts'
import { pathsOf } from '../existing-store.ts'
import { UsageError } from '../failure.ts'
import type { Opened } from '../running.ts'

/** The file metadata recorded in a store. */
export interface KnownFiles {
  /** The file location recorded by the server, or undefined for the default location next to the store. */
  readonly known: string | undefined
  /** Undefined if the store is open in an older server that does not report file ownership. */
  readonly owner: FilesOwner | undefined
  /** Lists all uploaded files. The store must still be open. */
  readonly listed: (scope: FileScope) => Promise<readonly ListedFile[]>
  /** Lists the uploaded files that documents refer to. The store must still be open. */
  readonly expected: (scope: FileScope) => Promise<readonly ExpectedFile[]>
  /** Lists the document deletions that invalidate files. The store must still be open. */
  readonly deletions: (scope: FileScope) => Promise<readonly DocumentDeletion[]>
}

export async function filesKnownTo(opened: Opened): Promise<KnownFiles> {
  if ('running' in opened) {
    const { running } = opened
    const listed = async (scope: FileScope) => (await running.listedFiles?.(scope)) ?? []
    const expected = async (scope: FileScope) => (await running.expectedFiles?.(scope)) ?? []
    const deletions = async (scope: FileScope) => (await running.documentDeletions?.(scope)) ?? []
    return { known: await running.filesPlace(), owner: await running.filesOwner?.(), listed, expected, deletions }
  }
  const { store } = opened
  const listed = (scope: FileScope) => listOf(listedFiles(store, scope))
  const expected = (scope: FileScope) => listOf(expectedFiles(store, scope))
  const deletions = (scope: FileScope) => listOf(documentDeletions(store, scope))
  return { known: await filesPlace(store), owner: await filesOwner(store), listed, expected, deletions }
}

async function listOf<Item>(items: AsyncIterable<Item>): Promise<readonly Item[]> {
  const list: Item[] = []
  for await (const item of items) list.push(item)
  return list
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
export function besideFiles(store: StoreUrl, { owner }: KnownFiles): StoreUrl {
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

interface Source extends Pick<KnownFiles, 'known' | 'owner'> {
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
export class MissingFilesError extends UsageError {}

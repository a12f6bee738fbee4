/**
 * Stores file content in a folder, which is created on the first write. Each piece is written to a temporary file,
 * flushed and renamed, so readers never see a partial piece.
 */
import { randomUUID } from 'node:crypto'
import { lstat, open, readdir, readFile, rename, rm, rmdir, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type FileStore, type StoredPiece, StoreError } from '@joinery/sync'
import { createDirectory, syncDirectory } from '../common/directory.ts'

/** The prefix of temporary files. Piece names never start with a dot, so they cannot collide. */
const TEMPORARY = '.new-'
const PIECE_FOLDER = /^[a-z0-9./-]+$/

export function folderFiles(path: string): FileStore {
  const placeOf = (name: string): string => join(path, ...name.split('/'))
  return {
    isLink: () => asStoreError(async () => (await unlessMissing(lstat(path)))?.isSymbolicLink() === true),
    write: (name, bytes) => asStoreError(() => write(placeOf(name), bytes)),
    read: (name) => asStoreError(() => unlessMissing(readFile(placeOf(name)))),
    remove: (names) =>
      asStoreError(async () => {
        for (const name of names) await rm(placeOf(name), { force: true })
        const folders = new Set(names.map((name) => dirname(name)))
        for (const folder of folders) await removeEmpty(path, folder)
      }),
    list: (folder) => walk(path, folder),
    async close() {},
  }
}

async function write(place: string, bytes: Uint8Array): Promise<void> {
  const folder = dirname(place)
  const temporary = join(folder, TEMPORARY + randomUUID())
  try {
    const file = await openNew(temporary)
    try {
      await file.writeFile(bytes)
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(temporary, place)
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => {
      // Ignore cleanup errors so that the write error is reported. Listings skip leftover temporary files.
    })
    throw error
  }
  syncDirectory(folder)
}

/** Creates a file and its folder. Retries because a concurrent removal may delete the empty folder in between. */
async function openNew(path: string, attempts = 3): ReturnType<typeof open> {
  createDirectory(dirname(path))
  try {
    return await open(path, 'wx', 0o600)
  } catch (error) {
    if (!isMissing(error) || attempts === 1) throw error
    return openNew(path, attempts - 1)
  }
}

/** Removes a folder and its ancestors, stopping at the first one that is not empty. */
async function removeEmpty(root: string, folder: string): Promise<void> {
  for (let each = folder; each !== '.'; each = dirname(each)) {
    try {
      await rmdir(join(root, each))
    } catch {
      // Ignore the error, which usually means that the folder is not empty. A leftover empty folder is harmless.
      return
    }
  }
}

async function* walk(root: string, folder: string): AsyncIterable<StoredPiece> {
  const entries = await asStoreError(async () => {
    const found = (await unlessMissing(readdir(join(root, folder), { withFileTypes: true }))) ?? []
    return found
      .filter(({ name }) => !name.startsWith('.'))
      .map((entry) => ({ isFolder: entry.isDirectory(), name: folder + entry.name + (entry.isDirectory() ? '/' : '') }))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  })
  for (const { isFolder, name } of entries) {
    if (isFolder) {
      // A folder such as `lost+found` cannot contain pieces and may be unreadable, so it is listed as one entry.
      if (PIECE_FOLDER.test(name)) yield* walk(root, name)
      else yield { name, bytes: 0, writtenMs: 0 }
      continue
    }
    const found = await asStoreError(() => unlessMissing(stat(join(root, name))))
    if (found !== undefined) yield { name, bytes: found.size, writtenMs: found.mtimeMs }
  }
}

async function unlessMissing<A>(result: Promise<A>): Promise<A | undefined> {
  try {
    return await result
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT'

async function asStoreError<A>(task: () => Promise<A>): Promise<A> {
  try {
    return await task()
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    const isFull = code === 'ENOSPC' || code === 'EDQUOT'
    throw new StoreError(isFull ? 'STORE_FULL' : 'STORE_IO', `cannot access the file store directory: ${message}`, {
      cause,
    })
  }
}

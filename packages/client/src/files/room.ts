/** Detects full storage and selects files to evict. */
import type { FileStorage, KeptFile } from './storage.ts'

/** Out-of-space codes from the ledger, from `fileFolder`, and from the file system behind a custom storage. */
const FULL: ReadonlySet<unknown> = new Set(['CLIENT_STORAGE_FULL', 'STORE_FULL', 'ENOSPC', 'EDQUOT'])

export function isFull(error: unknown): boolean {
  const { name, code } = (error ?? {}) as { readonly name?: unknown; readonly code?: unknown }
  return name === 'QuotaExceededError' || FULL.has(code)
}

/** Returns the evictable files (those not queued for upload), least recently used first and pinned ones last. */
export function spareFiles(files: readonly KeptFile[]): KeptFile[] {
  return files
    .filter(({ upload }) => upload === undefined)
    .sort((a, b) => Number(!b.isPinned) - Number(!a.isPinned) || a.usedMs - b.usedMs)
}

export const bytesOf = (files: readonly KeptFile[]): number => files.reduce((sum, { file }) => sum + file.size, 0)

/** Awaits a write. Returns true on success and false if the storage is full. Rethrows other errors. */
export async function fits(write: Promise<void>): Promise<boolean> {
  try {
    await write
    return true
  } catch (error) {
    if (isFull(error)) return false
    throw error
  }
}

/**
 * Tests for free space by writing and removing `content`: `FileStorage` cannot report free space, and browsers only
 * estimate it. A probe left behind by a crash is the first file to be evicted.
 */
export async function hasRoomFor(storage: FileStorage, content: Blob): Promise<boolean> {
  const hash = '0'.repeat(64)
  const probe = {
    scope: 'probe',
    document: '',
    hash,
    file: { hash, size: content.size, type: '', name: '' },
    usedMs: 0,
  }
  if (!(await fits(storage.put(probe, content)))) return false
  await storage.remove(probe)
  return true
}

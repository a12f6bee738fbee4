/** When a device lacks room, and which files it can do without. */
import type { KeptFile } from './storage.ts'

/** Of `fileFolder`, and of the file system under an application's own storage. */
const FULL: ReadonlySet<unknown> = new Set(['STORE_FULL', 'ENOSPC', 'EDQUOT'])

export function isFull(error: unknown): boolean {
  const { name, code } = (error ?? {}) as { readonly name?: unknown; readonly code?: unknown }
  return name === 'QuotaExceededError' || FULL.has(code)
}

/** The files that are not in the queue, least recently used first. */
export function spareFiles(files: readonly KeptFile[]): KeptFile[] {
  return files.filter(({ upload }) => upload === undefined).sort((a, b) => a.usedMs - b.usedMs)
}

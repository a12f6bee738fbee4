import { closeSync, fsyncSync, mkdirSync, openSync } from 'node:fs'
import { dirname } from 'node:path'

/** Durably creates a directory and any missing parents, accessible only to the owner. */
export function createDirectory(directory: string): void {
  const firstCreated = mkdirSync(directory, { recursive: true, mode: 0o700 })
  if (firstCreated === undefined) return
  // Sync the parent of each directory that was created, innermost first.
  for (let created = directory; ; created = dirname(created)) {
    syncDirectory(dirname(created))
    if (created === firstCreated || created === dirname(created)) return
  }
}

/** Makes a directory's new entries durable. Does nothing on Windows, which neither supports nor needs this. */
export function syncDirectory(path: string): void {
  if (process.platform === 'win32') return
  const directory = openSync(path, 'r')
  try {
    fsyncSync(directory)
  } finally {
    closeSync(directory)
  }
}

/**
 * Flushes the drive's write cache for a database that does not do so. On macOS, plain `fsync` leaves data in that
 * cache, where a power failure can lose it. Node's `fsync` uses F_FULLFSYNC, which flushes the whole cache whichever
 * file it is called on. Other systems do not need this.
 */
import { close, fsync, openSync } from 'node:fs'
import { promisify } from 'node:util'

export interface DriveCache {
  /** Resolves when all previously flushed data is on permanent storage. */
  empty(): Promise<void>
  close(): Promise<void>
}

export function driveCacheOf(directory: string): DriveCache {
  const file = openSync(directory, 'r')
  return { empty: () => promisify(fsync)(file), close: () => promisify(close)(file) }
}

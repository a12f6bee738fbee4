/**
 * Free-space checks. An embedded store stops writing before the disk is full, because a failed flush can leave the
 * stored state unknown, and because even reads need space when they trigger a table compaction.
 */
import { statfsSync } from 'node:fs'
import { StoreError } from '@joinery/sync/internal/store'
import type { Transaction, Write } from './adapter.ts'

/** The capacity of the file system that holds a store. */
export interface DiskSpace {
  /** The space that is still available. */
  readonly freeBytes: number
  /** The total size of the file system. */
  readonly sizeBytes: number
}

/** The fraction of a disk to keep free. The reserved space is capped at `freeBytesMin`. */
const FREE_PART = 1 / 8

/** Returns a `STORE_FULL` error if the disk is nearly full, otherwise undefined. */
export type FullDisk = () => StoreError | undefined

export function fullDisk(
  directory: string,
  freeBytesMin: number,
  space: (of: string) => DiskSpace = diskSpace,
): FullDisk {
  return () => {
    const { freeBytes, sizeBytes } = space(directory)
    if (freeBytes >= Math.min(freeBytesMin, sizeBytes * FREE_PART)) return undefined
    return new StoreError('STORE_FULL', `the disk holding ${directory} is full: ${freeBytes} bytes free`)
  }
}

/** Returns the free and total space, or zeros if the file system does not report them. */
export function diskSpace(directory: string): DiskSpace {
  try {
    const { bavail, blocks, bsize } = statfsSync(directory)
    return { freeBytes: bavail * bsize, sizeBytes: blocks * bsize }
  } catch {
    // Report the space as unknown. A full disk is then detected only when a write fails.
    return { freeBytes: 0, sizeBytes: 0 }
  }
}

/** If space is low, replaces the writes that are not marked `isSmall` with ones that fail. */
export function withinSpace<T extends Transaction>(full: FullDisk, writes: readonly Write<T>[]): readonly Write<T>[] {
  const refusal = full()
  if (refusal === undefined) return writes
  const run = () => {
    throw refusal
  }
  return writes.map((write) => (write.isSmall ? write : { run }))
}

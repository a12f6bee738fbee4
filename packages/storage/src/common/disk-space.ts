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

/** Space inside a database's own files that later writes reuse. The file system counts it as used. */
export interface SpareSpace {
  /** The size of the pages that deletions have freed. */
  readonly pageBytes: number
  /** The size of the write-ahead log, which is overwritten in place. */
  readonly logBytes: number
}

export interface DiskOptions {
  readonly freeBytesMin: number
  readonly space?: ((directory: string) => DiskSpace) | undefined
  /** Called only when the file system is short of space. */
  readonly spare?: () => SpareSpace
}

export function fullDisk(directory: string, { freeBytesMin, space = diskSpace, spare }: DiskOptions): FullDisk {
  return () => {
    const { freeBytes, sizeBytes } = space(directory)
    const reserve = Math.min(freeBytesMin, sizeBytes * FREE_PART)
    if (freeBytes >= reserve) return undefined
    const { pageBytes = 0, logBytes = 0 } = spare?.() ?? {}
    // A write reaches a free page through the log, which needs room until its next checkpoint.
    if (freeBytes + pageBytes >= reserve && freeBytes + logBytes >= reserve / 2) return undefined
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

/** If the disk is full, makes the writes fail that neither are small nor make room. */
export function withinSpace<T extends Transaction>(
  refusal: StoreError | undefined,
  writes: readonly Write<T>[],
): readonly Write<T>[] {
  if (refusal === undefined) return writes
  return writes.map((write) => ({
    ...write,
    run(transaction) {
      if (write.isSmall || write.makesRoom?.(transaction)) return write.run(transaction)
      throw refusal
    },
  }))
}

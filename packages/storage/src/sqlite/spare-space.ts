/** Measures the space in SQLite's files that later writes reuse. */
import { statSync } from 'node:fs'
import type { SpareSpace } from '../common/disk-space.ts'
import type { OpenedStore } from './open.ts'

export function readSpareSpace({ database, file }: Pick<OpenedStore, 'database' | 'file'>): SpareSpace {
  try {
    const { freelist_count: pages } = database.prepare('PRAGMA freelist_count').get() as { freelist_count: number }
    const { page_size: pageSize } = database.prepare('PRAGMA page_size').get() as { page_size: number }
    return { pageBytes: pages * pageSize, logBytes: statSync(`${file}-wal`).size }
  } catch {
    // A database that is closed, moved or damaged has no room to offer. Its reads and writes report the cause.
    return { pageBytes: 0, logBytes: 0 }
  }
}

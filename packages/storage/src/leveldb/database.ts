import type { ClassicLevel } from 'classic-level'
import { loadDriver } from '../common/driver.ts'
import type { LevelLimits } from './limits.ts'

/** A database with string keys, sorted by their UTF-8 bytes, and binary values. */
export type Database = ClassicLevel<string, Uint8Array>

const driver = () => loadDriver('classic-level', () => import('classic-level'))

export interface DatabaseOptions {
  readonly path: string
  readonly limits: Pick<LevelLimits, 'writeBufferBytesMax' | 'cacheBytesMax' | 'openFilesMax'>
}

/** Throws LevelDB's lock error if any process has the directory open. Does not modify the data. */
export async function requireUnlocked(path: string): Promise<void> {
  // These options make opening always fail, but only after LevelDB has tried to acquire its lock.
  const { ClassicLevel } = await driver()
  const probe = new ClassicLevel(path, { createIfMissing: false, errorIfExists: true })
  await probe.open().catch((error: Error) => {
    if (isLocked(error.cause)) throw error
  })
}

function isLocked(error: unknown): boolean {
  return (error as { readonly code?: unknown } | undefined)?.code === 'LEVEL_LOCKED'
}

/** Opens the database exclusively and replays its log. */
export async function openDatabase({ path, limits }: DatabaseOptions): Promise<Database> {
  const { ClassicLevel } = await driver()
  const database: Database = new ClassicLevel(path, {
    keyEncoding: 'utf8',
    valueEncoding: 'view',
    writeBufferSize: limits.writeBufferBytesMax,
    cacheSize: limits.cacheBytesMax,
    maxOpenFiles: limits.openFilesMax,
  })
  await database.open()
  return database
}

/**
 * The fence: a small file beside the database that detects when the database has been restored or copied.
 *
 * File and database hold the same random token and a transaction count. After each transaction, the count is written to
 * the file without a flush. The database is flushed, so after a crash the file may be behind it but never ahead. If the
 * file is ahead, different or missing, the database may not be in its last acknowledged state.
 *
 * The file also stores its own inode number, which changes if the directory is copied or restored along with it.
 *
 *      0         8              24        32        40         48
 *      | JNRYFNC1 | token (16)   | inode   | count   | ~count   |      big-endian
 */
import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { syncDirectory } from './directory.ts'

const magic = Buffer.from('JNRYFNC1', 'latin1')
const recordBytes = 48
const countOffset = 32
export const tokenBytes = 16

/** The token and transaction count stored in the database, against which the fence file is checked. */
export interface FenceState {
  readonly token: Uint8Array
  readonly transactions: number
}

export interface Fence {
  /** Records the number of durable transactions. Never throws, because they have already been committed. */
  advance(transactions: number): void
  close(): void
}

/** Opens the fence file if it matches the database. Returns undefined if the store needs a new identity. */
export function continueFence(path: string, state: FenceState): Fence | undefined {
  let file: number
  try {
    file = openSync(path, 'r+')
  } catch {
    // Fall back to a new identity, which is always safe. If the error persists, `createFence` reports it.
    return undefined
  }
  try {
    if (vouches(file, state)) return fenceOver(file, path)
  } catch {
    // Treat an unreadable fence as a mismatch.
  }
  closeSync(file)
  return undefined
}

/** Returns how many transactions the fence is ahead of the database, or 0 if it belongs to another database. */
export function transactionsAhead(path: string, { token, transactions }: FenceState): number {
  try {
    const record = readFileSync(path)
    if (!isRecord(record) || !record.subarray(8, 24).equals(token)) return 0
    return Math.max(0, Number(record.readBigUInt64BE(countOffset)) - transactions)
  } catch {
    // A missing or unreadable fence is no evidence of lost transactions, so report none.
    return 0
  }
}

/** Whether the fence file proves that the database contains every acknowledged transaction. */
export function isCaughtUp(path: string, { token, transactions }: FenceState): boolean {
  if (!existsSync(path)) return false
  const record = readFileSync(path)
  return isRecord(record) && record.subarray(8, 24).equals(token) && record.readBigUInt64BE(countOffset) <= transactions
}

/** Whether this path is unused or holds a fence file. An empty file counts, because a crash can leave one. */
export function isFenceOrAbsent(path: string): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (found === undefined) return true
  if (!found.isFile() || found.size > recordBytes) return false
  return found.size === 0 || readFileSync(path).subarray(0, 8).equals(magic)
}

/** Validates a fence file's content. The count is stored twice to detect a write torn by a power failure. */
function isRecord(record: Buffer): boolean {
  if (record.length !== recordBytes || !record.subarray(0, 8).equals(magic)) return false
  return record.readBigUInt64BE(countOffset + 8) === BigInt.asUintN(64, ~record.readBigUInt64BE(countOffset))
}

function vouches(file: number, { token, transactions }: FenceState): boolean {
  const record = Buffer.alloc(recordBytes)
  if (readSync(file, record, 0, recordBytes, 0) !== recordBytes) return false
  if (!isRecord(record)) return false
  if (!record.subarray(8, 24).equals(token)) return false
  if (record.readBigUInt64BE(24) !== inodeOf(file)) return false
  return BigInt(transactions) >= record.readBigUInt64BE(countOffset)
}

/** Creates or overwrites a fence, and flushes it so that the store keeps its identity after a power failure. */
export function createFence(path: string, { token, transactions }: FenceState): Fence {
  const file = openSync(path, 'w+', 0o600)
  const record = Buffer.alloc(recordBytes)
  magic.copy(record)
  record.set(token, 8)
  record.writeBigUInt64BE(inodeOf(file), 24)
  const fence = fenceOver(file, path)
  try {
    writeSync(file, record, 0, recordBytes, 0)
    fence.advance(transactions)
    fsyncSync(file)
    syncDirectory(dirname(path))
    return fence
  } catch (error) {
    fence.close()
    throw error
  }
}

function inodeOf(file: number): bigint {
  return BigInt.asUintN(64, fstatSync(file, { bigint: true }).ino)
}

function fenceOver(file: number, path: string): Fence {
  const count = new DataView(new ArrayBuffer(recordBytes - countOffset))
  let broken = false
  return {
    advance(transactions) {
      if (broken) return
      count.setBigUint64(0, BigInt(transactions))
      count.setBigUint64(8, ~BigInt(transactions))
      try {
        writeSync(file, count, 0, count.byteLength, countOffset)
      } catch {
        // Do not fail a durable commit. Remove the fence instead: the store then safely reopens with a new identity.
        broken = true
        removeQuietly(path)
      }
    },
    close() {
      closeSync(file)
    },
  }
}

/** Removes a fence that cannot be updated, because its stale count would match an older copy of the database. */
function removeQuietly(path: string): void {
  try {
    rmSync(path, { force: true })
  } catch {
    // Ignore the error. A stale fence does not affect crash recovery, but may hide a restore from a later backup.
  }
}

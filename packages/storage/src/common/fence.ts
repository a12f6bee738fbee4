/**
 * The fence: a small file beside the database that notices when the database was put back or copied.
 *
 * Both hold the same random token and a count of transactions. After each transaction the file gets the new count with one
 * plain write. The database is flushed and the file is not, so after any crash the file may lag, but it is never ahead. A file
 * that is ahead, differs or is missing means that the database is not what was last acknowledged.
 *
 * The file also holds its own inode number: a directory copied or restored together with its fence gets other numbers.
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

/** What the database says; the file must agree. */
export interface FenceState {
  readonly token: Uint8Array
  readonly transactions: number
}

export interface Fence {
  /** Notes that this many transactions are durable. Never throws: what it is told about has been committed already. */
  advance(transactions: number): void
  close(): void
}

/** The fence at this path, if it vouches for the database; `undefined` means that the store needs a new identity. */
export function continueFence(path: string, state: FenceState): Fence | undefined {
  let file: number
  try {
    file = openSync(path, 'r+')
  } catch {
    // Whatever the reason, a new identity is safe. Creating the new fence reports a lasting failure.
    return undefined
  }
  try {
    if (vouches(file, state)) return fenceOver(file, path)
  } catch {
    // A fence that cannot be read vouches for nothing.
  }
  closeSync(file)
  return undefined
}

/** How many transactions the fence at this path knows of and the database does not: 0 where it is that of another one. */
export function transactionsAhead(path: string, { token, transactions }: FenceState): number {
  try {
    const record = readFileSync(path)
    if (!isRecord(record) || !record.subarray(8, 24).equals(token)) return 0
    return Math.max(0, Number(record.readBigUInt64BE(countOffset)) - transactions)
  } catch {
    // The count only serves a warning. The store gets a new identity either way.
    return 0
  }
}

/** Whether a fence proves that the data has every acknowledged transaction. */
export function isCaughtUp(path: string, { token, transactions }: FenceState): boolean {
  if (!existsSync(path)) return false
  const record = readFileSync(path)
  return isRecord(record) && record.subarray(8, 24).equals(token) && record.readBigUInt64BE(countOffset) <= transactions
}

/** Whether a fence may be created at this path without destroying another file. A crash may have left it empty. */
export function isFenceOrAbsent(path: string): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (found === undefined) return true
  if (!found.isFile() || found.size > recordBytes) return false
  return found.size === 0 || readFileSync(path).subarray(0, 8).equals(magic)
}

/** The count is written twice because a loss of power may tear the write. */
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

/** A new fence in place of whatever is there. It is flushed, so that a loss of power does not cost the identity. */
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
  const count = Buffer.alloc(recordBytes - countOffset)
  let broken = false
  return {
    advance(transactions) {
      if (broken) return
      count.writeBigUInt64BE(BigInt(transactions), 0)
      count.writeBigUInt64BE(BigInt.asUintN(64, ~BigInt(transactions)), 8)
      try {
        writeSync(file, count, 0, count.length, countOffset)
      } catch {
        // The commit is durable. Without a fence, the next open takes a new identity, which is always safe.
        broken = true
        removeQuietly(path)
      }
    },
    close() {
      closeSync(file)
    },
  }
}

/** A count that stays behind would vouch for an older database; without a fence the next open takes a new identity. */
function removeQuietly(path: string): void {
  try {
    rmSync(path, { force: true })
  } catch {
    // Then the count stays behind. Still no crash is mistaken; only a restored backup of after this moment could be.
  }
}

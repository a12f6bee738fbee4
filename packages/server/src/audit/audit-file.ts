/** The audit log as a file of chained JSON lines, which may be rotated by renaming, or by copying and truncating. */
import { createReadStream } from 'node:fs'
import { type FileHandle, open, readFile, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { AuditLog } from './audit.ts'
import { BEGINNING, checkChain, hashOf } from './audit-chain.ts'

/** An audit log that appends to a file. */
export interface AuditFile extends AuditLog {
  /** Closes the file. Record no entries afterwards. */
  close(): Promise<void>
}

/** The location and clock of an audit file. */
export interface AuditFileOptions {
  /** The file to append entries to. */
  readonly path: string
  /** The wall clock in milliseconds. */
  readonly nowMs: () => number
}

const LOCK = 'file'
const NEWLINE = 10
/** The prefix of every line. */
const ENTRY_START = '{"time":"'
const MODE = 0o600
/** The retry interval after a failed write. */
const RETRY_MS = 1_000

/** Opens or creates an audit file for appending. If its chain is broken, throws and leaves it unchanged. */
export async function openAuditFile(options: AuditFileOptions): Promise<AuditFile> {
  const { path } = options
  const file = await open(path, 'a+', MODE)
  try {
    const end = await endOfLines(file)
    const complete = end === 0 ? Readable.from([]) : createReadStream(path, { end: end - 1 })
    const { last, lines, isBroken } = await checkChain(complete)
    if (isBroken || !(await isUnfinishedEntry(file, end))) {
      throw new Error(`${path} is not an audit log or has been modified: line ${lines + 1} breaks the hash chain`)
    }
    await file.truncate(end)
    if (lines > 0) await keepLastHash(path, last)
    return new ChainedFile(options, lines > 0 ? last : await readLastHash(path))
  } finally {
    await file.close()
  }
}

class ChainedFile implements AuditFile {
  failure: Error | undefined
  readonly #options: AuditFileOptions
  readonly #mutex = new KeyedMutex()
  #previous: string
  #retry: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(options: AuditFileOptions, previous: string) {
    this.#options = options
    this.#previous = previous
  }

  close(): Promise<void> {
    return this.#mutex.run(LOCK, async () => {
      this.#isClosed = true
      clearTimeout(this.#retry)
    })
  }

  record(entry: object): Promise<string> {
    return this.#mutex.run(LOCK, async () => {
      if (this.#isClosed) throw new Error('the audit log is closed')
      clearTimeout(this.#retry)
      try {
        await this.#append(entry)
      } catch (error) {
        this.failure = error as Error
        // Retry on a timer: an unready server gets no requests, so no other write would detect the recovery.
        this.#retry = setTimeout(() => this.#resume(), RETRY_MS).unref()
        throw error
      }
      this.failure = undefined
      await keepLastHash(this.#options.path, this.#previous)
      return this.#previous
    })
  }

  #resume(): void {
    this.record({ event: 'log resumed' }).catch(() => {
      // Ignore the error: `failure` reports it, and a retry is already scheduled.
    })
  }

  /** Appends an entry. Reopens the file each time, so that writes follow log rotation. */
  async #append(entry: object): Promise<void> {
    const { path, nowMs } = this.#options
    const file = await open(path, 'a+', MODE)
    try {
      const end = await endOfLines(file)
      if (!(await isUnfinishedEntry(file, end))) throw new Error(`${path} ends with text that is not an audit entry`)
      if ((await file.stat()).size > end) await file.truncate(end)
      const time = new Date(nowMs()).toISOString()
      const previous = this.#previous
      const lineOf = (isFirst: boolean): string =>
        JSON.stringify({ time, ...entry, ...(isFirst && previous !== BEGINNING && { rotated: true }), previous })
      let line = lineOf(end === 0)
      await appendLine(file, line, end)
      // A rotation truncated the file just before the write, so rewrite the entry as a first line.
      if (end > 0 && (await file.stat()).size === Buffer.byteLength(line) + 1) {
        line = lineOf(true)
        await file.truncate(0)
        await appendLine(file, line, 0)
      }
      this.#previous = hashOf(line)
    } finally {
      await file.close()
    }
  }
}

/** Appends a line durably. On failure, removes the line, which would otherwise break the hash chain. */
async function appendLine(file: FileHandle, line: string, end: number): Promise<void> {
  try {
    await file.appendFile(`${line}\n`)
    await file.datasync()
  } catch (error) {
    if ((await file.stat()).size > end) await file.truncate(end)
    throw error
  }
}

/** The last hash is kept in a dotfile, so that glob patterns for rotated logs do not match it. */
const lastHashPath = (path: string): string => join(dirname(path), `.${basename(path)}.last`)

/** Saves the last hash, so that the chain continues if the server starts with an empty file after rotation. */
async function keepLastHash(path: string, hash: string): Promise<void> {
  await writeFile(lastHashPath(path), hash, { mode: MODE }).catch(() => {
    // Ignore the error: the log is intact. At worst a restart begins a new chain, which `joinery audit` reports.
  })
}

async function readLastHash(path: string): Promise<string> {
  const text = await readFile(lastHashPath(path), 'latin1').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return ''
    throw error
  })
  return /^[0-9a-f]{64}$/.test(text) ? text : BEGINNING
}

/** Returns the byte offset just after the last complete line. */
async function endOfLines(file: FileHandle): Promise<number> {
  const byte = Buffer.alloc(1)
  for (let { size: end } = await file.stat(); end > 0; end -= 1) {
    await file.read(byte, 0, 1, end - 1)
    if (byte[0] === NEWLINE) return end
  }
  return 0
}

/** Whether the bytes after `end` are empty or a partially written entry, whose action was never performed. */
async function isUnfinishedEntry(file: FileHandle, end: number): Promise<boolean> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(ENTRY_START.length), 0, ENTRY_START.length, end)
  return ENTRY_START.startsWith(buffer.toString('latin1', 0, bytesRead))
}

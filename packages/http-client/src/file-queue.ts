/**
 * A file-backed queue: an append-only journal that is flushed on every write and compacted when most of it is obsolete.
 * Node only; depends on nothing but the file system.
 */
import {
  closeSync,
  existsSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { ClientError, queueError, refuse } from './errors.ts'
import { defaultFileQueueLimits, type FileQueueLimits } from './limits.ts'
import { encodeLine, JOURNAL_HEADER, readJournal } from './queue/file/journal.ts'
import { type FileLock, lockDirectory, wasLocked } from './queue/file/lock.ts'
import type { Queue, QueueChange } from './queue/port.ts'

/** Options of `fileQueue`. */
export interface FileQueueOptions {
  /** The queue's directory, created with owner-only access if missing. It must not be shared between hosts. */
  readonly directory: string
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<FileQueueLimits>
}

/**
 * Opens the queue in a directory. Throws `CLIENT_QUEUE_LOCKED` if another process has it open, or
 * `CLIENT_QUEUE_CORRUPT`, `CLIENT_QUEUE_FOREIGN` or `CLIENT_QUEUE_IO`.
 */
export async function fileQueue(options: FileQueueOptions): Promise<Queue> {
  const limits = { ...defaultFileQueueLimits, ...options.limits }
  let lock: FileLock | undefined
  try {
    mkdirSync(options.directory, { recursive: true, mode: 0o700 })
    const directory = realpathSync(options.directory)
    requireJournal(directory)
    lock = lockDirectory(directory)
    return new FileQueue(directory, lock, limits)
  } catch (error) {
    lock?.release()
    throw queueError(error, `cannot open ${options.directory}`)
  }
}

/** Creates the journal before the first lock, so that a lock file without a journal indicates data loss. */
function requireJournal(directory: string): void {
  const path = journalOf(directory)
  if (!existsSync(path) && wasLocked(directory)) {
    refuse('CLIENT_QUEUE_CORRUPT', `${path} is missing: restore it, or remove ${directory} to start over`)
  }
  closeSync(openSync(path, 'a', 0o600))
}

function journalOf(directory: string): string {
  return join(directory, 'queue.journal')
}

class FileQueue implements Queue {
  readonly #directory: string
  readonly #path: string
  readonly #lock: FileLock
  readonly #limits: FileQueueLimits
  /** The current records. The journal also contains overwritten and deleted ones. */
  readonly #records: Map<string, string>
  #file: number
  #journalBytes: number
  #liveBytes = 0
  /** Whether the journal ends with a data write, rather than with the empty writes that `#seal` appends. */
  #endsWithWrite = false
  #broken: unknown
  #closed = false

  constructor(directory: string, lock: FileLock, limits: FileQueueLimits) {
    this.#directory = directory
    this.#path = journalOf(directory)
    this.#lock = lock
    this.#limits = limits
    // Remove any temporary file left by a crash during compaction. The journal itself is intact.
    rmSync(`${this.#path}.new`, { force: true })
    this.#file = openSync(this.#path, 'a+', 0o600)
    try {
      const size = statSync(this.#path).size
      if (size > limits.journalBytesMax) refuse('CLIENT_QUEUE_CORRUPT', `${this.#path} exceeds the maximum queue size`)
      const { records, wholeBytes } = readJournal(readFileSync(this.#path), this.#path)
      this.#records = records
      this.#journalBytes = wholeBytes
      for (const [key, value] of records) this.#liveBytes += sizeOf(key, value)
      this.#repair(size)
    } catch (error) {
      closeSync(this.#file)
      throw error
    }
  }

  /** Truncates a torn write left by a crash, and writes the header if the journal is empty. */
  #repair(size: number): void {
    if (this.#journalBytes < size) ftruncateSync(this.#file, this.#journalBytes)
    if (this.#journalBytes === 0) this.#append(Buffer.from(JOURNAL_HEADER))
    fsyncSync(this.#file)
    syncDirectory(this.#directory)
  }

  async read(): Promise<ReadonlyMap<string, string>> {
    this.#requireOpen()
    return new Map(this.#records)
  }

  async write(changes: readonly QueueChange[]): Promise<void> {
    this.#requireOpen()
    try {
      this.#append(encodeLine(changes))
      fsyncSync(this.#file)
      this.#endsWithWrite = true
      for (const [key, value] of changes) this.#note(key, value)
      const { compactionBytesMin, compactionRatio } = this.#limits
      if (this.#journalBytes > Math.max(compactionBytesMin, compactionRatio * this.#liveBytes)) this.#compact()
    } catch (error) {
      // Fail permanently: the on-disk state of the journal is now unknown, and fsync cannot safely be retried.
      this.#broken = error
      throw queueError(error, `cannot write ${this.#path}`)
    }
  }

  #note(key: string, value: string | undefined): void {
    const before = this.#records.get(key)
    if (before !== undefined) this.#liveBytes -= sizeOf(key, before)
    if (value === undefined) this.#records.delete(key)
    else {
      this.#records.set(key, value)
      this.#liveBytes += sizeOf(key, value)
    }
  }

  /** Appends all bytes, looping over partial writes. */
  #append(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) at += writeSync(this.#file, bytes, at)
    this.#journalBytes += bytes.length
  }

  /** Writes the current records to a new journal and atomically replaces the old one. */
  #compact(): void {
    const fresh = `${this.#path}.new`
    const file = openSync(fresh, 'ax', 0o600)
    const old = this.#file
    this.#file = file
    this.#journalBytes = 0
    this.#append(Buffer.from(JOURNAL_HEADER))
    this.#append(encodeLine([...this.#records]))
    fsyncSync(file)
    this.#seal()
    renameSync(fresh, this.#path)
    syncDirectory(this.#directory)
    closeSync(old)
  }

  /**
   * Appends two empty writes, so that corruption of the last data line is not mistaken for a torn write. A single empty
   * write is not enough, because a corrupt line break would join it to the data line.
   */
  #seal(): void {
    for (let i = 0; i < 2; i += 1) {
      this.#append(encodeLine([]))
      fsyncSync(this.#file)
    }
    this.#endsWithWrite = false
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    try {
      if (this.#endsWithWrite && this.#broken === undefined) this.#seal()
    } catch {
      // Safe to ignore: all writes are durable, and an unsealed journal is recovered as after a crash.
    }
    closeSync(this.#file)
    this.#lock.release()
  }

  #requireOpen(): void {
    if (this.#closed) refuse('CLIENT_QUEUE_IO', 'the queue was closed')
    if (this.#broken !== undefined) {
      throw new ClientError('CLIENT_QUEUE_IO', `a write to ${this.#path} failed: reopen it`, { cause: this.#broken })
    }
  }
}

function sizeOf(key: string, value: string): number {
  return key.length + value.length
}

/** Flushes a directory so that new entries are durable. Not possible or necessary on Windows. */
function syncDirectory(path: string): void {
  if (process.platform === 'win32') return
  const directory = openSync(path, 'r')
  try {
    fsyncSync(directory)
  } finally {
    closeSync(directory)
  }
}

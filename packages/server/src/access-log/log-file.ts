/**
 * The file of an access log. Each line is a CRC-32 in hexadecimal, a space and JSON: first the header, then records.
 * Only the process that has the store open appends records.
 */
import type { BigIntStats } from 'node:fs'
import { type FileHandle, open, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { crc32 } from 'node:zlib'
import { syncDirectory } from '@joinery/storage/internal/drivers'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { hasExpired } from '../values/setting-kinds.ts'
import { type AccessRecord, type DocumentRecord, isReservation, subjectOf } from './records.ts'
import type { LogPlace } from './state.ts'

interface Header {
  readonly accessLog: typeof FORMAT
  /** Identifies the file that was written, so that a copy, which may be outdated, is recognized. */
  readonly file: string
  /** The size of the records at the last compaction. */
  readonly compactedBytes: number
  /** The logs that this one continues, until they have been told so. */
  readonly from: readonly string[]
}

/** Says that a store made from this log's store has changed access on its own. */
interface Continuation {
  readonly continuedIn: string
  readonly atMs: number
}

export interface LogContent {
  /** The last record of each subject, in the order in which the subjects first appear. */
  readonly records: readonly AccessRecord[]
  /** Where the log continues, unless its own store has changed access since. */
  readonly continuation: Continuation | undefined
}

/** The log is missing or damaged. The message says which. */
export class UnusableLogError extends Error {
  override readonly name = 'UnusableLogError'
}

const FORMAT = 1
const MODE = 0o600
const NEWLINE = 10
const SUM_LENGTH = 8
/** A smaller log is not worth compacting. */
const COMPACTED_BYTES_MIN = 1_048_576
/** A compaction keeps this many of the latest reservations, because it holds the whole log in memory. */
export const RESERVATIONS_MAX = 50_000
const LOCK = 'file'

const sumOf = (json: string): string => crc32(json).toString(16).padStart(SUM_LENGTH, '0')

function lineOf(content: Header | AccessRecord | Continuation): string {
  const json = JSON.stringify(content)
  return `${sumOf(json)} ${json}\n`
}

/** Tells a file from its copies. An inode number alone may be reused. */
export const identityOf = ({ ino, birthtimeNs }: BigIntStats): string => `${ino}-${birthtimeNs}`

const isAbsent = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT'

/** Yields the content of each line, and the offset of its end. A crash can leave a last line unfinished. */
async function* linesOf(path: string, start: number): AsyncGenerator<readonly [content: unknown, end: number]> {
  await using file = await open(path).catch((cause: unknown) => {
    throw isAbsent(cause) ? new UnusableLogError(`${path} is missing`, { cause }) : cause
  })
  let [rest, end] = [Buffer.alloc(0), start]
  for await (const chunk of file.createReadStream({ start, autoClose: false })) {
    rest = Buffer.concat([rest, chunk])
    for (let at = rest.indexOf(NEWLINE); at >= 0; at = rest.indexOf(NEWLINE)) {
      const json = rest.toString('utf8', SUM_LENGTH + 1, at)
      if (rest.toString('latin1', 0, SUM_LENGTH) !== sumOf(json)) throw new UnusableLogError(`${path} is damaged`)
      end += at + 1
      rest = rest.subarray(at + 1)
      yield [JSON.parse(json), end]
    }
  }
}

export async function readHeader(path: string): Promise<Header> {
  for await (const [content] of linesOf(path, 0)) {
    if ((content as Header).accessLog === FORMAT) return content as Header
    break
  }
  throw new UnusableLogError(`${path} is not an access log of format ${FORMAT}`)
}

/** Throws `UnusableLogError` unless the file is the one that its store wrote. */
export async function requireOriginal(path: string): Promise<Header> {
  const header = await readHeader(path)
  await using file = await open(path)
  if (header.file === identityOf(await file.stat({ bigint: true }))) return header
  throw new UnusableLogError(`${path} is a copy, which may lack the latest changes`)
}

/** Reads a log from an offset at which a line starts. Throws `UnusableLogError`. */
export async function readLog(path: string, start = 0): Promise<LogContent & { readonly end: number }> {
  await readHeader(path)
  const records = new Map<string, AccessRecord>()
  let continuation: Continuation | undefined
  let end = start
  for await (const [content, offset] of linesOf(path, start)) {
    const line = content as Header | AccessRecord | Continuation
    end = offset
    if ('accessLog' in line) continue
    if ('continuedIn' in line) continuation = line
    else {
      records.set(subjectOf(line), line)
      if (!isReservation(line)) continuation = undefined
    }
  }
  return { records: [...records.values()], continuation, end }
}

/** Writes a whole log durably, in place of any file at `path`. */
export async function writeLog(
  path: string,
  { records, continuation }: LogContent,
  from: readonly string[],
): Promise<void> {
  const lines = [...records, ...(continuation ? [continuation] : [])].map(lineOf)
  const compactedBytes = lines.reduce((sum, { length }) => sum + length, 0)
  await using file = await open(`${path}.new`, 'w', MODE)
  const identity = identityOf(await file.stat({ bigint: true }))
  await file.writeFile(lineOf({ accessLog: FORMAT, file: identity, compactedBytes, from }) + lines.join(''))
  await file.sync()
  await rename(`${path}.new`, path)
  syncDirectory(dirname(path))
}

/** Tells a log, if it exists, that it lacks what happens in another store from now on. */
export async function markContinued(path: string, continuation: Continuation): Promise<void> {
  try {
    await readHeader(path)
  } catch (error) {
    // A restore does not trust such a log anyway.
    if (error instanceof UnusableLogError) return
    throw error
  }
  await using file = await open(path, 'a')
  await file.appendFile(lineOf(continuation))
  await file.datasync()
}

export interface LogWriterOptions {
  readonly path: string
  readonly nowMs: () => number
  readonly onWarning: (message: string, cause: unknown) => void
}

export class LogWriter {
  readonly #options: LogWriterOptions
  readonly #mutex = new KeyedMutex()
  /** Undefined once the log is closed or abandoned. */
  #open: { readonly file: FileHandle; readonly header: Header } | undefined
  #waiting: AccessRecord[] = []

  private constructor(options: LogWriterOptions) {
    this.#options = options
  }

  /** Opens a log, and reads the records after `applied`. Throws `UnusableLogError`. */
  static async open(options: LogWriterOptions, applied: LogPlace | undefined): Promise<[LogWriter, LogContent]> {
    const { path } = options
    const header = await requireOriginal(path)
    const content = await readLog(path, applied?.file === header.file ? applied.bytes : 0)
    const file = await open(path, 'a')
    const { size } = await file.stat()
    if (size < content.end) {
      await file.close()
      throw new UnusableLogError(`${path} is older than its store`)
    }
    if (size > content.end) await file.truncate(content.end)
    const writer = new LogWriter(options)
    writer.#open = { file, header }
    return [writer, content]
  }

  /** Appends a reservation in the background. It becomes durable with the next flush. */
  reserve(record: DocumentRecord): void {
    const { path, onWarning } = this.#options
    this.append({ ...record, isReservation: true }).catch((cause: unknown) =>
      onWarning(`the access log ${path} cannot be written`, cause),
    )
  }

  /** Resolves when a change of access is durable, or the log has been abandoned. Concurrent records share a flush. */
  append(record: AccessRecord): Promise<void> {
    const { path, nowMs } = this.#options
    this.#waiting.push(record)
    return this.#writing(async ({ file, header }) => {
      const records = this.#waiting.splice(0)
      if (records.length === 0) return
      await file.appendFile(records.map(lineOf).join(''))
      const changesAccess = !records.every(isReservation)
      if (changesAccess) await file.datasync()
      const told = changesAccess ? header.from : []
      for (const earlier of told) await markContinued(earlier, { continuedIn: path, atMs: nowMs() })
      const isLong = (await file.stat()).size > 2 * Math.max(header.compactedBytes, COMPACTED_BYTES_MIN)
      if (isLong || told.length > 0) await this.#compact(changesAccess ? [] : header.from)
    })
  }

  /** Drops the records that later ones replace, and with them the names of people who have lost their roles. */
  compact(): Promise<void> {
    return this.#writing(({ header }) => this.#compact(header.from))
  }

  /** Flushes the log and returns its end, or undefined if it has been abandoned. */
  async place(): Promise<LogPlace | undefined> {
    await this.#writing(({ file }) => file.datasync())
    return this.#mutex.run(LOCK, async () => {
      return this.#open && { file: this.#open.header.file, bytes: (await this.#open.file.stat()).size }
    })
  }

  close(): Promise<void> {
    return this.#mutex.run(LOCK, () => this.#close())
  }

  async #close(): Promise<void> {
    const { file } = this.#open ?? {}
    this.#open = undefined
    await file?.close()
  }

  async #compact(from: readonly string[]): Promise<void> {
    const { path, nowMs } = this.#options
    const { records, continuation } = await readLog(path)
    const oldest = new Set(records.filter(isReservation).slice(0, -RESERVATIONS_MAX))
    const isNeeded = (record: AccessRecord): boolean =>
      !oldest.has(record) &&
      !('name' in record && record.value !== undefined && hasExpired({ ...record, value: record.value }, nowMs()))
    await writeLog(path, { records: records.filter(isNeeded), continuation }, from)
    await this.#close()
    this.#open = { header: await readHeader(path), file: await open(path, 'a') }
  }

  /** A revocation must work on a full disk too. So a log that cannot be written is given up, and no restore uses it. */
  #writing(write: (open: { readonly file: FileHandle; readonly header: Header }) => Promise<void>): Promise<void> {
    const { path, onWarning } = this.#options
    return this.#mutex.run(LOCK, async () => {
      try {
        if (this.#open === undefined) this.#waiting = []
        else await write(this.#open)
      } catch (cause) {
        await rename(path, `${path}.incomplete`).catch((error: unknown) => {
          if (!isAbsent(error)) throw error
        })
        await this.#close()
        onWarning(`the access log ${path} cannot be written: restart the server, and make a new backup`, cause)
      }
    })
  }
}

/** The journal's file. It is filled with zeros in advance, so that a flush needs no space and changes no metadata. */
import {
  closeSync,
  constants,
  fdatasyncSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  write,
  writeSync,
} from 'node:fs'
import { type LogFile, openLogFile } from '../log-file.ts'
import { MAGIC } from './records.ts'

/** Linux may cache a larger write as one unit, and would then write all of it with each flush. */
const ZEROS = new Uint8Array(4096)

export const journalPath = (file: string): string => `${file}.journal`

/** One write with `O_DSYNC` costs half as much as a write and a flush. Other platforms may not honour the flag. */
const HAS_DURABLE_WRITES = process.platform === 'linux' && !process.versions.deno && !process.versions.bun

type Done = Parameters<LogFile['flush']>[0]

export interface JournalFile {
  /** Calls `done` once the bytes are durable, or with an error if they may not be. */
  write(bytes: Uint8Array, position: number, done: Done): void
  close(): void
}

/** Returns the content of a journal, or undefined if there is no such file. */
export function readJournalFile(path: string): Buffer | undefined {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path) : undefined
}

const isBlank = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0)
const hasMagic = (content: Buffer): boolean => content.subarray(0, MAGIC.length).equals(MAGIC)

/** Whether the file is a journal that has been written to, by any store. */
export function isUsedJournal(path: string): boolean {
  const content = readJournalFile(path)
  return content !== undefined && hasMagic(content) && !isBlank(content.subarray(MAGIC.length))
}

/** Creates an empty journal. Throws if a file with other content has the path. */
export function createJournalFile(path: string, bytes: number): void {
  const found = readJournalFile(path)
  // A crash during the creation can leave a file without `MAGIC`.
  if (found && !isBlank(found.subarray(hasMagic(found) ? MAGIC.length : 0))) {
    throw new Error(`${path} exists and is not a journal`)
  }
  const file = openSync(path, 'w', 0o600)
  try {
    clear(file, bytes)
  } catch (error) {
    rmSync(path)
    throw error
  }
}

export function eraseJournalFile(path: string): void {
  clear(openSync(path, 'r+'), statSync(path).size)
}

export function openJournalFile(path: string, openLog: (path: string) => LogFile): JournalFile {
  const isDurable = HAS_DURABLE_WRITES && openLog === openLogFile
  const file = openSync(path, isDurable ? constants.O_RDWR | constants.O_DSYNC : 'r+')
  try {
    const log = openLog(path)
    return {
      write(bytes, position, done) {
        write(file, bytes, 0, bytes.length, position, (error, written) => {
          if (error || written < bytes.length) done(error ?? new Error(`wrote ${written} of ${bytes.length} bytes`))
          else if (isDurable) done(null)
          else log.flush(done)
        })
      },
      close() {
        closeSync(file)
        log.close()
      },
    }
  } catch (error) {
    closeSync(file)
    throw error
  }
}

/** Fills a file with an empty journal, and closes it. */
function clear(file: number, bytes: number): void {
  try {
    writeWhole(file, MAGIC, 0)
    for (let at = MAGIC.length; at < bytes; at += ZEROS.length) writeWhole(file, ZEROS.subarray(0, bytes - at), at)
    fdatasyncSync(file)
  } finally {
    closeSync(file)
  }
}

function writeWhole(file: number, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length;) done += writeSync(file, bytes, done, bytes.length - done, position + done)
}

/** The journal's file. It is filled with zeros in advance, so that a flush needs no space and changes no metadata. */
import { closeSync, fdatasyncSync, fstatSync, openSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs'
import { type FindGone, watchFile } from '../../common/presence.ts'
import type { LogFile } from '../log-file.ts'
import { MAGIC } from './records.ts'

/** Linux may cache a larger write as one unit, and would then write all of it with each flush. */
const ZEROS = new Uint8Array(4096)

export const journalPath = (file: string): string => `${file}.journal`

export interface JournalFile extends LogFile {
  readonly findGone: FindGone
  /** Copies a range of `content` to the same range of the file. */
  write(content: Uint8Array, offset: number, length: number): void
  /** Overwrites all records, durably. */
  erase(): void
  /** Deletes the file, unless another has taken its path. */
  remove(): void
}

/** Returns the content of a journal, or undefined if there is no such file. */
export function readJournalFile(path: string): Buffer | undefined {
  return statSync(path, { throwIfNoEntry: false }) && readFileSync(path)
}

/** Creates an empty journal, in place of an obsolete one if necessary. Throws if another kind of file has the path. */
export function createJournalFile(path: string, bytes: number): void {
  const found = readJournalFile(path)
  // A crash during the creation can leave a file without `MAGIC`.
  if (found && !found.subarray(0, MAGIC.length).equals(MAGIC) && found.some((byte) => byte !== 0)) {
    throw new Error(`${path} exists and is not a journal`)
  }
  const file = openSync(path, 'w', 0o600)
  try {
    clear(file, bytes)
  } catch (error) {
    rmSync(path)
    throw error
  } finally {
    closeSync(file)
  }
}

export function openJournalFile(path: string, openLog: (path: string) => LogFile): JournalFile {
  const findGone = watchFile(path)
  const file = openSync(path, 'r+')
  try {
    const log = openLog(path)
    return {
      findGone,
      write: (content, offset, length) => writeWhole(file, content.subarray(offset, offset + length), offset),
      flush: (done) => log.flush(done),
      erase: () => clear(file, fstatSync(file).size),
      remove: () => void (findGone() ?? rmSync(path)),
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

function clear(file: number, bytes: number): void {
  writeWhole(file, MAGIC, 0)
  for (let at = MAGIC.length; at < bytes; at += ZEROS.length) writeWhole(file, ZEROS.subarray(0, bytes - at), at)
  fdatasyncSync(file)
}

function writeWhole(file: number, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length; ) done += writeSync(file, bytes, done, bytes.length - done, position + done)
}

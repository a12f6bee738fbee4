/**
 * The hash chain of an audit log. Each line contains the SHA-256 of the previous line, so an edit breaks the chain.
 * Anyone with write access can recompute the chain. Detecting that requires a copy of a hash kept elsewhere.
 */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { createInterface } from 'node:readline'
import { pipeline, type Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'

/** The result of checking a file. */
export interface AuditCheck {
  /** The number of intact lines at the start of the file. */
  readonly lines: number
  /** The hash of the last intact line. Compare it with a copy kept elsewhere to detect truncation. */
  readonly last: string
  /** Whether the intact lines are followed by a line that breaks the hash chain. */
  readonly isBroken: boolean
  /** If the file was started by a log rotation, the hash of the last line of the previous file. */
  readonly follows?: string
}

export const BEGINNING: string = '0'.repeat(64)

export const hashOf = (line: string): string => createHash('sha256').update(line).digest('hex')

/** Checks one file of an audit log. A `.gz` file is decompressed. */
export function checkAuditFile(path: string): Promise<AuditCheck> {
  const file = createReadStream(path)
  // The callback can ignore errors: `pipeline` destroys both streams, so `checkChain` sees the error.
  return checkChain(path.endsWith('.gz') ? pipeline(file, createGunzip(), () => {}) : file)
}

export async function checkChain(input: Readable): Promise<AuditCheck> {
  let [lines, last] = [0, BEGINNING]
  let start: Pick<AuditCheck, 'follows'> = {}
  for await (const text of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
    // Strip leading NUL bytes, which earlier releases left if the file was truncated while open.
    const line = lines === 0 ? text.replace(/^\0+/, '') : text
    const { previous, rotated } = linkOf(line)
    const isContinued = lines === 0 && (rotated === true || line !== text)
    if (isContinued && typeof previous === 'string') start = { follows: previous }
    else if (previous !== last) return { lines, last, isBroken: true, ...start }
    lines += 1
    last = hashOf(line)
  }
  return { lines, last, isBroken: false, ...start }
}

function linkOf(line: string): { readonly previous?: unknown; readonly rotated?: unknown } {
  try {
    return JSON.parse(line) ?? {}
  } catch {
    // The caller reports a line without a `previous` hash as a break in the chain.
    return {}
  }
}

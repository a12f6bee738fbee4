/** Finds the documents in a file, a folder or a database. */
import { createReadStream, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join, sep } from 'node:path'
import { createInterface } from 'node:readline'
import { buffer } from 'node:stream/consumers'
import { pushTo } from '@joinery/core/internal'
import { UsageError } from '../../failures/failure.ts'
import { decodeInput, requireSize, unreadable } from './decode-input.ts'
import type { Origin } from './import-flags.ts'

export interface Input {
  readonly id: string
  /** Returns the updates of the document. Throws `ImportError`. */
  read(): readonly Uint8Array[]
}

const EXTENSION = /(\.(yjs|ydoc|update|automerge|amrg|bin))?(\.(b64|base64|hex))?(\.gz)?$/i
/** A chunk in the storage folder of automerge-repo, which splits a document id after two characters. */
const CHUNK = /^(\w{2})\/(\w+)\/(?:snapshot|incremental)\/[^/]+$/
const HIDDEN = /(^|\/)\./
const REPO_METADATA = /^st\/orage-adapter-id$|^\w{2}\/\w+\/sync-state\//

export async function* findInputs(path: string, origin: Origin): AsyncGenerator<Input> {
  try {
    if (statSync(path).isDirectory()) yield* inFolder(path, origin)
    else if (/\.(jsonl|ndjson)$/i.test(path)) yield* inLines(path)
    else if (await isSqlite(path)) yield* inDatabase(path)
    else yield { id: basename(path).replace(EXTENSION, ''), read: () => [readInput(path)] }
  } catch (error) {
    throw new UsageError(
      `cannot read ${path}: ${(error as Error).message}`,
      'Specify a document, a folder of documents, a .jsonl file, or the SQLite database of Hocuspocus.',
    )
  }
}

function readInput(path: string): Uint8Array {
  try {
    requireSize(statSync(path).size)
    return decodeInput(readFileSync(path))
  } catch (error) {
    throw unreadable((error as Error).message)
  }
}

function* inFolder(folder: string, origin: Origin): Generator<Input> {
  const chunks = new Map<string, string[]>()
  for (const entry of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()) {
    const [name, path] = [entry.replaceAll(sep, '/'), join(folder, entry)]
    if (HIDDEN.test(name) || (origin === 'automerge' && REPO_METADATA.test(name))) continue
    if (statSync(path, { throwIfNoEntry: false })?.isFile() === false) continue
    if (origin === 'automerge' && CHUNK.test(name)) pushTo(chunks, name.replace(CHUNK, '$1$2'), path)
    else yield { id: name.replace(EXTENSION, ''), read: () => [readInput(path)] }
  }
  for (const [id, paths] of chunks) yield { id, read: () => paths.map(readInput) }
}

async function* inLines(path: string): AsyncGenerator<Input> {
  let number = 0
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Number.POSITIVE_INFINITY })) {
    number += 1
    // Trimming also removes a byte order mark.
    if (line.trim() !== '') yield parseLine(line.trim(), number)
  }
}

function parseLine(line: string, number: number): Input {
  try {
    const { name, data } = JSON.parse(line) as Record<string, unknown>
    if (typeof name === 'string' && typeof data === 'string') {
      return { id: name, read: () => [decodeInput(Buffer.from(data))] }
    }
  } catch {
    // Reported below, like a line without these members.
  }
  const read = (): never => {
    throw unreadable('expected a JSON object in UTF-8, with the strings "name" and "data"')
  }
  return { id: `line ${number}`, read }
}

async function isSqlite(path: string): Promise<boolean> {
  const magic = 'SQLite format 3\0'
  return (await buffer(createReadStream(path, { end: magic.length - 1 }))).toString() === magic
}

/** Reads one row per statement, so that a running Hocuspocus is not locked out of its database. */
async function* inDatabase(path: string): AsyncGenerator<Input> {
  const { DatabaseSync } = await import('node:sqlite')
  const database = new DatabaseSync(path, { readOnly: true })
  try {
    database.exec('PRAGMA busy_timeout = 10000')
    const next = database.prepare(
      `SELECT rowid AS position, CAST(name AS BLOB) AS name, CAST(data AS BLOB) AS data
       FROM documents WHERE rowid > ? ORDER BY rowid LIMIT 1`,
    )
    const after = (position: number) =>
      next.all(position)[0] as { position: number; name: Uint8Array | null; data: Uint8Array | null } | undefined
    for (let row = after(Number.MIN_SAFE_INTEGER); row !== undefined; row = after(row.position)) {
      const { name, data } = row
      yield { id: Buffer.from(name ?? []).toString(), read: () => [decodeInput(Buffer.from(data ?? []))] }
    }
  } finally {
    database.close()
  }
}

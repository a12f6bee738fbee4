/** The metadata of a complete file. It is written last and removed first, so a file exists only with a record. */
import { createHash } from 'node:crypto'
import type { FileStore } from '@joinery/sync'
import { folderOfDocument, type Piece } from './pieces.ts'

/** Ties a file to an incarnation of its document. See `bindings.ts`. */
export interface Binding {
  /** The incarnation of the document that the file belongs to; absent if the document did not exist at the time. */
  readonly incarnation?: string | undefined
  /** The document's version at binding time, or 0. Only later deletions affect the file. Absent in older records. */
  readonly version?: number | undefined
  /** When the binding was made, in milliseconds since the epoch. Unlike a file's mtime, it survives copying. */
  readonly boundMs?: number | undefined
}

export interface FileRecord extends Binding {
  readonly tenant: string
  readonly document: string
  readonly size: number
  /** The lengths of the pieces, in order. */
  readonly pieces: readonly number[]
  /** The MIME type, if the file is an image that browsers may safely display. */
  readonly imageType?: string | undefined
  /** The file's bindings to other incarnations, newest first. */
  readonly others?: readonly Binding[] | undefined
  /** When the file was first found unreferenced, in milliseconds since the epoch; absent while referenced. */
  readonly unusedSinceMs?: number | undefined
  /**
   * The document version at `unusedSinceMs`. Without it, `unusedSinceMs` is only the upload time and does not start the
   * retention period.
   */
  readonly unusedVersion?: number | undefined
  /** When the document was first found deleted. Affects how long the content is retained, not access to it. */
  readonly deletedMs?: number | undefined
}

export const RECORD = 'record'

/** Returned instead of a record that cannot be parsed, fails its checksum or is in the wrong folder. */
export const DAMAGED = 'damaged'

type Check = (value: unknown) => boolean

// Records are read in the background, where zod would be loaded for this check alone. Even `zod/mini` takes 14 MB.
const isText: Check = (value) => typeof value === 'string'
const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value)
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check)
const objectWith =
  (members: Readonly<Record<string, Check>>): Check =>
  (value) =>
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    Object.entries(members).every(([name, check]) => check(Reflect.get(value, name)))

const binding = { incarnation: optional(isText), version: optional(isCount), boundMs: optional(Number.isFinite) }
const isRecord = objectWith({
  tenant: isText,
  document: isText,
  size: isCount,
  pieces: listOf(isCount),
  imageType: optional(isText),
  ...binding,
  others: optional(listOf(objectWith(binding))),
  unusedSinceMs: optional(Number.isFinite),
  unusedVersion: optional(isCount),
  deletedMs: optional(Number.isFinite),
})

export async function readRecord(store: FileStore, folder: string): Promise<FileRecord | typeof DAMAGED | undefined> {
  const bytes = await store.read(folder + RECORD)
  if (bytes === undefined) return undefined
  const record = parseRecord(bytes)
  const isValid =
    record !== undefined &&
    folder.startsWith(folderOfDocument({ tenant: record.tenant, id: record.document })) &&
    record.pieces.reduce((sum, length) => sum + length, 0) === record.size
  return isValid ? record : DAMAGED
}

export function parseRecord(bytes: Uint8Array): FileRecord | undefined {
  try {
    const text = Buffer.from(bytes).toString()
    // Return the parsed object rather than the schema's output, so that re-encoding yields the same bytes.
    const { checksum: _, ...record } = JSON.parse(text) as FileRecord & { readonly checksum?: unknown }
    if (!isRecord(record)) return undefined
    return text.endsWith('}') || encodeRecord(record).equals(bytes) ? record : undefined
  } catch {
    // The caller reports the record as damaged.
    return undefined
  }
}

/**
 * Encodes a record with a checksum. The trailing newline marks the checksum as valid: an earlier release that rewrites
 * a record keeps the stale `checksum` field but drops the newline.
 */
export function encodeRecord(record: FileRecord): Buffer {
  const checksum = createHash('sha256').update(JSON.stringify(record)).digest('hex').slice(0, 16)
  return Buffer.from(`${JSON.stringify({ ...record, checksum })}\n`)
}

export async function writeRecord(store: FileStore, folder: string, record: FileRecord): Promise<void> {
  await store.write(folder + RECORD, encodeRecord(record))
}

export function piecesOf({ pieces }: Pick<FileRecord, 'pieces'>): readonly Piece[] {
  let start = 0
  return pieces.map((length) => {
    const piece = { start, length }
    start += length
    return piece
  })
}

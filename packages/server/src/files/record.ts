/** What is known about a complete file. It is written last and removed first: without it, there is no file. */
import { createHash } from 'node:crypto'
import type { FileStore } from '@joinery/sync'
import { z } from 'zod'
import { folderOfDocument, type Piece } from './pieces.ts'

/** See `bindings.ts`. */
export interface Binding {
  /** The incarnation of the document that the file belongs to; absent if the document did not exist at the time. */
  readonly incarnation?: string | undefined
  /** The version of the document at that time, or 0. Only a later deletion ends the file. Earlier releases omit it. */
  readonly version?: number | undefined
  /** When `incarnation` and `version` were read, milliseconds since 1970. Unlike a write time, it survives a copy. */
  readonly boundMs?: number | undefined
}

export interface FileRecord extends Binding {
  readonly tenant: string
  readonly document: string
  readonly size: number
  /** The lengths of the pieces, in order. */
  readonly pieces: readonly number[]
  /** Of an image that browsers may show. */
  readonly imageType?: string | undefined
  /** Its bindings to other incarnations, newest first. */
  readonly others?: readonly Binding[] | undefined
  /** When the document was first found not to refer to it, milliseconds since 1970; absent while it does. */
  readonly unusedSinceMs?: number | undefined
  /** The version of the document at that time. Without it, that time is the one of the upload, and does not count. */
  readonly unusedVersion?: number | undefined
  /** When the document was first found to be deleted. It says how long the content is held, not whether it is served. */
  readonly deletedMs?: number | undefined
}

export const RECORD = 'record'

/** In place of a record that cannot be parsed, fails its checksum, or that does not belong in its folder. */
export const DAMAGED = 'damaged'

const count = z.int().nonnegative()
const binding = { incarnation: z.string().optional(), version: count.optional(), boundMs: z.number().optional() }
const schema = z.looseObject({
  tenant: z.string(),
  document: z.string(),
  size: count,
  pieces: z.array(count),
  imageType: z.string().optional(),
  ...binding,
  others: z.array(z.looseObject(binding)).optional(),
  unusedSinceMs: z.number().optional(),
  unusedVersion: count.optional(),
  deletedMs: z.number().optional(),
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
    // The members are returned as they are, so that a copy of the record has the same bytes.
    const { checksum: _, ...record } = JSON.parse(text) as FileRecord & { readonly checksum?: unknown }
    if (!schema.safeParse(record).success) return undefined
    return text.endsWith('}') || encodeRecord(record).equals(bytes) ? record : undefined
  } catch {
    // The caller reports the record as damaged.
    return undefined
  }
}

/**
 * The final newline says that the checksum applies. An earlier release that changes a record keeps the member, which
 * is then outdated, but drops the newline.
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

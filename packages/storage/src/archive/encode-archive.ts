/** Writes a store's contents as the lines of an archive. */
import type { LogEntry, StoredDocument } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { ContentHash, documentHash, type Totals } from './hash.ts'
import type { Scope, StoreItem } from './items.ts'
import { type ArchiveLimits, archiveLimits } from './limits.ts'
import { type Line, sealed } from './lines.ts'

/**
 * The format version, written in the first line. Every format change needs a new number and an entry here.
 *
 * 1. Initial format.
 * 2. Files follow the documents (`archived-files.ts`). Archives without files have format 1.
 * 3. Kept versions have their own kind of line, and the header says whether files follow. Only exports with kept
 *    versions use it.
 * 4. Like 3, and the header names the store's access log. Only backups of a sync server's store use it.
 */
export const archiveFormat = 1
export const archiveWithFilesFormat = 2
export const keptVersionsFormat = 3
export const accessLogFormat = 4

/** The first line of an archive. */
export interface ArchiveHeader {
  /** Whether the archive contains only documents, or also idempotency receipts and key-value pairs. */
  readonly content: 'documents' | 'everything'
  /** The part of the store that was archived. */
  readonly scope: Scope
  /** The id of the source store. */
  readonly storeId: string
  /** When archiving started, in ISO 8601 format. */
  readonly madeAt: string
  /** In the backup of a sync server's store, the path of its access log, or an empty string if it has none. */
  readonly accessLog?: string | undefined
}

export interface EncodeOptions {
  /** Returns a document's JSON value, which is included for people and scripts. Restore and import ignore it. */
  readonly show?: (document: StoredDocument) => unknown
  readonly limits?: Partial<ArchiveLimits> | undefined
}

/** The approximate size of a chunk. */
const CHUNK_CHARS = 65_536

/** Encodes an archive as a stream of chunks. The last line contains a hash of all items. */
export async function* encodeArchive(
  header: ArchiveHeader,
  items: AsyncIterable<StoreItem>,
  { show, limits }: EncodeOptions = {},
): AsyncGenerator<Uint8Array, void, undefined> {
  const { pieceCharsMax } = { ...archiveLimits, ...limits }
  const hash = new ContentHash()
  let format: number | undefined
  let text = ''
  const put = function* (lines: Iterable<Line>): Iterable<Uint8Array> {
    for (const line of lines) {
      for (const written of inPieces(line, pieceCharsMax)) {
        text += sealed(written)
        if (text.length < CHUNK_CHARS) continue
        yield Buffer.from(text, 'utf8')
        text = ''
      }
    }
  }
  for await (const item of items) {
    if (format === undefined) {
      format = formatFor(header, item)
      text = sealed(headerLine(header, format))
    }
    hash.add(item)
    yield* put(linesOf(item, { show, pieceCharsMax, format }))
  }
  if (format === undefined) text = sealed(headerLine(header, formatFor(header, undefined)))
  yield* put([{ kind: 'end', ...hash.totals() } satisfies Line & Totals])
  if (text !== '') yield Buffer.from(text, 'utf8')
}

/** Kept versions sort first, so the first item tells whether there are any. */
function formatFor({ content, accessLog }: ArchiveHeader, first: StoreItem | undefined): number {
  if (accessLog !== undefined) return accessLogFormat
  const hasKeptVersions = first?.type === 'document' && isCompanionTenant(first.document.head.key.tenant)
  return content === 'documents' && hasKeptVersions ? keptVersionsFormat : archiveFormat
}

/** Returns the kind of line that starts a stored document of this tenant. */
export function documentKind(tenant: string, format: number): string {
  return format >= keptVersionsFormat && isCompanionTenant(tenant) ? 'kept-version' : 'document'
}

interface Layout {
  readonly show: EncodeOptions['show']
  readonly pieceCharsMax: number
  readonly format: number
}

function headerLine({ content, scope, storeId, madeAt, accessLog }: ArchiveHeader, format: number): Line {
  const { tenant, id } = scope
  const part = { ...(tenant !== undefined && { tenant }), ...(id !== undefined && { id }) }
  return {
    kind: 'archive',
    joinery: 'archive',
    format,
    content,
    ...part,
    storeId,
    madeAt,
    ...(accessLog !== undefined && { accessLog }),
  }
}

function* linesOf(item: StoreItem, layout: Layout): Iterable<Line> {
  switch (item.type) {
    case 'document':
      yield* documentLines(item.document, layout)
      break
    case 'receipt':
      yield { kind: 'receipt', ...item.receipt }
      break
    case 'value':
      yield { kind: 'value', name: item.name, value: item.value }
      break
  }
}

function* documentLines(document: StoredDocument, { show, pieceCharsMax, format }: Layout): Iterable<Line> {
  const { head, tombstone, snapshot, log } = document
  const { key, version, incarnation, deleted, attributes, snapshotVersion, compactedVersion } = head
  const places = { tenant: key.tenant, id: key.id, version, incarnation, deleted, attributes }
  const covered = { snapshotVersion, compactedVersion, tombstone: tombstone !== undefined }
  const shown = yield* valueMember(isCompanionTenant(key.tenant) ? undefined : show?.(document), pieceCharsMax)
  yield { kind: documentKind(key.tenant, format), ...places, ...covered, ...shown, hash: documentHash(document) }
  if (tombstone) yield { kind: 'tombstone', incarnation: tombstone.incarnation, ...entryMembers(tombstone) }
  if (snapshot) yield { kind: 'snapshot', attributes: snapshot.attributes, bytes: base64(snapshot.bytes) }
  for (const entry of log) yield { kind: 'entry', ...entryMembers(entry) }
}

/** Returns a document's `value` field. If its JSON is too long for one line, yields it as `part` lines instead. */
function* valueMember(value: unknown, pieceCharsMax: number): Generator<Line, Line> {
  if (value === undefined) return {}
  const text = JSON.stringify(value)
  if (text.length <= pieceCharsMax) return { value }
  const pieces = [...split(text, pieceCharsMax)]
  for (const piece of pieces) yield { kind: 'part', text: piece }
  return { valueParts: pieces.length }
}

function entryMembers({ version, position, attributes, change }: LogEntry): Line {
  return { version, position, attributes, change: base64(change) }
}

export function base64({ buffer, byteOffset, byteLength }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64')
}

/** Yields a line, preceded by `part` lines for any strings that are too long to fit in it. */
export function* inPieces(line: Line, pieceCharsMax: number): Iterable<Line> {
  const members: Record<string, unknown> = {}
  for (const [name, value] of Object.entries(line)) {
    members[name] = value
    if (name === 'kind' || typeof value !== 'string' || value.length <= pieceCharsMax) continue
    const pieces = [...split(value, pieceCharsMax)]
    for (const text of pieces) yield { kind: 'part', text }
    members[name] = { parts: pieces.length }
  }
  yield members
}

function* split(text: string, pieceCharsMax: number): Iterable<string> {
  for (let from = 0; from < text.length;) {
    let to = Math.min(text.length, from + pieceCharsMax)
    // Do not split a surrogate pair.
    if (to < text.length && to - from > 1 && /[\ud800-\udbff]/.test(text[to - 1]!)) to -= 1
    yield text.slice(from, to)
    from = to
  }
}

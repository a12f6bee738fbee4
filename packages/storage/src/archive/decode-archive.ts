/**
 * Reads an archive as untrusted input. Each line is limited in length and verified against its checksum, each document
 * against its hash and the store invariants, and the whole archive against the hash in its last line.
 */
import { type LogEntry, ownValuePrefix, type Receipt, type StoredDocument, type StoredSnapshot } from '@joinery/sync'
import { misfit } from '../common/stored-document.ts'
import { type PieceListener, readPieces } from './archived-files.ts'
import {
  type ArchiveHeader,
  accessLogFormat,
  archiveWithFilesFormat,
  documentKind,
  keptVersionsFormat,
} from './encode-archive.ts'
import { DataError } from './errors.ts'
import { Fields } from './fields.ts'
import { ContentHash, documentHash, sameTotals, type Totals } from './hash.ts'
import type { StoreItem } from './items.ts'
import { type ArchiveLimits, archiveLimits } from './limits.ts'
import { opened, type ReadLine, splitLines } from './lines.ts'
import { Order } from './order.ts'

/** An archive that is being read. */
export interface Archive {
  readonly header: ArchiveHeader
  /** Yields the items in order, and throws if any part of the archive is damaged. Can be iterated only once. */
  items(): AsyncGenerator<StoreItem, Totals, undefined>
}

/**
 * Opens an archive and reads its header. `onPiece` receives the file pieces that follow the last item. Both opening and
 * iterating can throw `DATA_FORMAT`, `DATA_DAMAGED` or `DATA_TRUNCATED`.
 */
export async function openArchive(
  chunks: AsyncIterable<Uint8Array>,
  limits: Partial<ArchiveLimits> = {},
  onPiece: PieceListener = async () => {},
): Promise<Archive> {
  const lines = new Lines(chunks, { ...archiveLimits, ...limits })
  const first = await lines.next().catch((error: unknown) => {
    // Rethrow errors from the input stream unchanged.
    const isOfLine = error instanceof DataError && error.line !== undefined
    if (!isOfLine || lines.isLikeFirst) throw error
    throw new DataError('DATA_FORMAT', 'the file is not a Joinery archive, or was not saved as UTF-8', { cause: error })
  })
  const { format, hasFiles, ...header } = headerOf(first)
  return { header, items: () => itemsOf(lines, format, hasFiles ? onPiece : undefined) }
}

/** Estimated memory overhead of a `part` line or log entry, in addition to its content. */
const PART_BYTES = 100

/** Reads archive lines in order, each together with the `part` lines that precede it. */
class Lines {
  readonly documentBytesMax: number
  readonly #lines: ReturnType<typeof splitLines>
  #last: ReadLine | undefined

  constructor(chunks: AsyncIterable<Uint8Array>, limits: ArchiveLimits) {
    this.#lines = splitLines(chunks, limits.lineBytesMax)
    this.documentBytesMax = limits.documentBytesMax
  }

  /** Whether the last line read starts like an archive header, even if it is damaged. */
  get isLikeFirst(): boolean {
    const begin = Buffer.from(this.#last?.bytes.subarray(0, 40) ?? []).toString('latin1')
    return begin.startsWith('{"kind":"archive","joinery":"archive",')
  }

  /** Returns the next line. Throws `DATA_TRUNCATED` at the end of the input. */
  async next(): Promise<Fields> {
    const pieces: string[] = []
    let bytes = 0
    for (;;) {
      const line = opened(await this.#read())
      const fields = new Fields(line, this.#last!.number, line.kind === 'part' ? [] : pieces)
      if (line.kind !== 'part') return fields
      const text = fields.text('text')
      fields.end()
      bytes += text.length + PART_BYTES
      if (bytes > this.documentBytesMax)
        throw fields.damaged('a record split into "part" lines exceeds the document size limit')
      pieces.push(text)
    }
  }

  async #read(): Promise<ReadLine> {
    const read = await this.#lines.next()
    if (!read.done) {
      this.#last = read.value
      return read.value
    }
    throw new DataError('DATA_TRUNCATED', 'the archive is truncated', { line: (this.#last?.number ?? 0) + 1 })
  }

  /** Throws if any data follows the last line. */
  async end(): Promise<void> {
    const read = await this.#lines.next()
    if (!read.done)
      throw new DataError('DATA_DAMAGED', 'unexpected data after the end of the archive', { line: read.value.number })
  }
}

function headerOf(fields: Fields): ArchiveHeader & { readonly format: number; readonly hasFiles: boolean } {
  if (fields.kind !== 'archive' || fields.text('joinery') !== 'archive') {
    throw new DataError('DATA_FORMAT', 'the file is not a Joinery archive')
  }
  const format = fields.whole('format')
  if (format > accessLogFormat) {
    throw new DataError(
      'DATA_FORMAT',
      `the archive has format ${format}, but this version reads only up to ${accessLogFormat}`,
    )
  }
  const content = fields.text('content')
  if (content !== 'documents' && content !== 'everything')
    throw fields.damaged('"content" must be "documents" or "everything"')
  const tenant = fields.has('tenant') ? { tenant: fields.text('tenant') } : {}
  const scope = fields.has('id') ? { ...tenant, id: fields.text('id') } : tenant
  const header = { format, content, scope, storeId: fields.text('storeId'), madeAt: fields.text('madeAt') } as const
  const hasFiles =
    format >= keptVersionsFormat ? fields.has('files') && fields.flag('files') : format === archiveWithFilesFormat
  const accessLog = format >= accessLogFormat && { accessLog: fields.text('accessLog') }
  fields.end()
  return { ...header, ...accessLog, hasFiles }
}

async function* itemsOf(
  lines: Lines,
  format: number,
  onPiece: PieceListener | undefined,
): AsyncGenerator<StoreItem, Totals, undefined> {
  const hash = new ContentHash()
  const order = new Order()
  for (;;) {
    const fields = await lines.next()
    if (fields.kind === 'end') {
      const totals = endOf(fields, hash.totals())
      if (onPiece) await readPieces(() => lines.next(), onPiece)
      await lines.end()
      return totals
    }
    const item = await itemOf(fields, lines, format)
    if (!order.take(item)) throw fields.damaged('the record is out of order: records must be sorted and unique')
    hash.add(item)
    yield item
  }
}

async function itemOf(fields: Fields, lines: Lines, format: number): Promise<StoreItem> {
  switch (fields.kind) {
    case 'document':
    case 'kept-version':
      return { type: 'document', document: await documentOf(fields, lines, format) }
    case 'receipt':
      return { type: 'receipt', receipt: receiptOf(fields) }
    case 'value':
      return { type: 'value', ...hostValueOf(fields) }
    default:
      throw fields.damaged(
        fields.kind === undefined ? '"kind" is missing' : `unexpected line kind ${JSON.stringify(fields.kind)}`,
      )
  }
}

function endOf(fields: Fields, found: Totals): Totals {
  const count = (name: string) => fields.whole(name)
  const counts = { documents: count('documents'), receipts: count('receipts'), values: count('values') }
  const said = { ...counts, hash: fields.text('hash') }
  fields.end()
  if (!sameTotals(said, found)) throw fields.damaged(`the archive totals do not match its content (hash ${found.hash})`)
  return found
}

function receiptOf(fields: Fields): Receipt {
  const names = { tenant: fields.text('tenant'), scope: fields.text('scope'), key: fields.text('key') }
  const receipt = { ...names, requestHash: fields.text('requestHash'), answer: fields.text('answer') }
  const expiry = fields.has('expiresAtMs') ? { expiresAtMs: fields.whole('expiresAtMs') } : {}
  fields.end()
  return { ...receipt, ...expiry }
}

function hostValueOf(fields: Fields): { readonly name: string; readonly value: string } {
  const [name, value] = [fields.text('name'), fields.text('value')]
  fields.end()
  if (name.startsWith(ownValuePrefix)) throw fields.damaged('an archive must not contain store-internal values')
  return { name, value }
}

async function documentOf(fields: Fields, lines: Lines, format: number): Promise<StoredDocument> {
  // Skip the human-readable value first, because its `part` lines precede those of the other fields.
  fields.skip('value')
  fields.skipPieces('valueParts')
  const key = { tenant: fields.text('tenant'), id: fields.text('id') }
  const kind = documentKind(key.tenant, format)
  if (fields.kind !== kind) throw fields.damaged(`expected a line of kind "${kind}"`)
  const current = {
    version: fields.whole('version'),
    incarnation: fields.text('incarnation'),
    deleted: fields.flag('deleted'),
  }
  const attributes = fields.text('attributes')
  const covered = {
    snapshotVersion: fields.whole('snapshotVersion'),
    compactedVersion: fields.whole('compactedVersion'),
  }
  const head = { key, ...current, attributes, ...covered }
  const [hasTombstone, hash] = [fields.flag('tombstone'), fields.text('hash')]
  fields.end()
  const parts = new DocumentLines(fields, lines, head)
  const tombstone = hasTombstone ? await parts.entry('tombstone') : undefined
  const snapshot = head.snapshotVersion > 0 ? await parts.snapshot() : undefined
  const log: LogEntry[] = []
  if (!head.deleted)
    for (let at = head.compactedVersion; at < head.version; at += 1) log.push(await parts.entry('entry'))
  const document = { head, log, ...(tombstone && { tombstone }), ...(snapshot && { snapshot }) }
  const rule = misfit(document)
  if (rule !== undefined) throw fields.damaged(`invalid document: ${rule}`)
  if (documentHash(document) !== hash) throw fields.damaged('the document does not match its recorded hash')
  return document
}

/** Reads the lines that follow a document's first line, and limits their total size. */
class DocumentLines {
  readonly #first: Fields
  readonly #lines: Lines
  readonly #head: StoredDocument['head']
  #bytes = 0

  constructor(first: Fields, lines: Lines, head: StoredDocument['head']) {
    this.#first = first
    this.#lines = lines
    this.#head = head
  }

  async #next(kind: string): Promise<Fields> {
    const fields = await this.#lines.next()
    if (fields.kind !== kind) throw fields.damaged(`expected a line of kind "${kind}"`)
    return fields
  }

  #count(fields: Fields, ...parts: (string | Uint8Array)[]): void {
    this.#bytes += PART_BYTES
    for (const part of parts) this.#bytes += part.length
    if (this.#bytes <= this.#lines.documentBytesMax) return
    throw fields.damaged(`the document that starts on line ${this.#first.number} exceeds the size limit`)
  }

  async entry(kind: 'entry' | 'tombstone'): Promise<LogEntry> {
    const fields = await this.#next(kind)
    const incarnation = kind === 'tombstone' ? fields.text('incarnation') : this.#head.incarnation
    const place = { version: fields.whole('version'), position: fields.whole('position') }
    const [attributes, change] = [fields.text('attributes'), fields.bytes('change')]
    fields.end()
    this.#count(fields, attributes, change)
    return { key: this.#head.key, ...place, incarnation, change, attributes }
  }

  async snapshot(): Promise<StoredSnapshot> {
    const fields = await this.#next('snapshot')
    const [attributes, bytes] = [fields.text('attributes'), fields.bytes('bytes')]
    fields.end()
    this.#count(fields, attributes, bytes)
    return { version: this.#head.snapshotVersion, incarnation: this.#head.incarnation, bytes, attributes }
  }
}

/** Archives attached files. They are written after the documents, in pieces, to avoid buffering a whole file. */
import { archiveWithFilesFormat, base64, inPieces, keptVersionsFormat } from './encode-archive.ts'
import type { Fields } from './fields.ts'
import { Digest } from './hash.ts'
import { archiveLimits } from './limits.ts'
import { type Line, opened, sealed } from './lines.ts'

/** One chunk of an attached file, as stored in a `FileStore`. */
export interface ArchivedPiece {
  readonly name: string
  readonly bytes: Uint8Array
}

/** Receives one piece of a file. The next piece is not read until the returned promise resolves. */
export type PieceListener = (piece: ArchivedPiece) => Promise<void>

/** Piece names become paths, so they must not allow path traversal. */
const NAME = /^(?=.{1,200}$)[a-z0-9][a-z0-9.-]*(\/[a-z0-9][a-z0-9.-]*)*$/
const NEWLINE = 0x0a

/** Appends files to a document archive, which may come from a running server. Reads `pieces` after the documents. */
export async function* archiveWithFiles(
  archive: AsyncIterable<Uint8Array>,
  pieces: AsyncIterable<ArchivedPiece>,
): AsyncGenerator<Uint8Array, void, undefined> {
  yield* withFormat(archive)
  const hash = new PiecesHash()
  for await (const { name, bytes } of pieces) {
    hash.add({ name, bytes })
    yield* encoded({ kind: 'piece', name, bytes: base64(bytes) })
  }
  yield* encoded({ kind: 'files', ...hash.totals() })
}

function* encoded(line: Line): Iterable<Uint8Array> {
  for (const part of inPieces(line, archiveLimits.pieceCharsMax)) yield Buffer.from(sealed(part), 'utf8')
}

/** Rewrites the archive header to declare that files follow. */
async function* withFormat(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let begin: Uint8Array | undefined = new Uint8Array()
  for await (const chunk of archive) {
    if (begin === undefined) {
      yield chunk
      continue
    }
    begin = Buffer.concat([begin, chunk])
    const end = begin.indexOf(NEWLINE)
    if (end < 0) continue
    const { sum: _, ...header } = opened({ bytes: begin.subarray(0, end), number: 1, isOpen: false })
    const declared = Number(header.format) >= keptVersionsFormat ? { files: true } : { format: archiveWithFilesFormat }
    yield Buffer.from(sealed({ ...header, ...declared }), 'utf8')
    yield begin.subarray(end + 1)
    begin = undefined
  }
}

/** Reads the file pieces that follow the documents, and verifies their totals. */
export async function readPieces(next: () => Promise<Fields>, onPiece: PieceListener): Promise<void> {
  const hash = new PiecesHash()
  for (;;) {
    const fields = await next()
    if (fields.kind === 'files') return requireSame(fields, hash.totals())
    if (fields.kind !== 'piece') throw fields.damaged('expected a "piece" record with file data in the archive')
    const piece = { name: fields.text('name'), bytes: fields.bytes('bytes') }
    fields.end()
    if (!NAME.test(piece.name)) throw fields.damaged(`invalid file piece name ${JSON.stringify(piece.name)}`)
    hash.add(piece)
    await onPiece(piece)
  }
}

interface PieceTotals {
  readonly pieces: number
  readonly hash: string
}

function requireSame(fields: Fields, found: PieceTotals): void {
  const said = { pieces: fields.whole('pieces'), hash: fields.text('hash') }
  fields.end()
  if (said.pieces === found.pieces && said.hash === found.hash) return
  throw fields.damaged(
    `expected ${said.pieces} file pieces with the recorded hash, found ${found.pieces} with the hash ${found.hash}`,
  )
}

class PiecesHash {
  readonly #digest = new Digest('joinery files 1')
  #pieces = 0

  add({ name, bytes }: ArchivedPiece): void {
    this.#digest.text(name).bytes(bytes)
    this.#pieces += 1
  }

  /** Finalizes the hash. Call it once, after adding the last piece. */
  totals(): PieceTotals {
    return { pieces: this.#pieces, hash: this.#digest.number(this.#pieces).end() }
  }
}

/** Reads files piece by piece. On a hash mismatch, a full download fails before the last piece is sent. */
import { createHash, type Hash } from 'node:crypto'
import type { FileStore } from '@joinery/sync'
import { damagedFile } from './errors.ts'
import { nameOfPiece, type Piece } from './pieces.ts'
import { type FileRecord, piecesOf } from './record.ts'
import type { Slot } from './transfers.ts'
import type { OpenFile } from './types.ts'

export interface FileSource {
  readonly files: FileStore
  readonly folder: string
  readonly hash: string
  readonly record: FileRecord
  /** Reserves capacity for one transfer. Rejects if too many transfers are in progress. */
  readonly takeSlot: () => Promise<Slot>
  /** Like `takeSlot`, but throws instead of queueing. */
  readonly takeSlotNow: () => Slot
  /** Called on failure. Once the response has begun, the client sees only a broken connection. */
  readonly onFailure: (error: unknown) => void
}

/** Pieces are copied into chunks of this size, so that a stalled download does not keep a whole piece in memory. */
const CHUNK_BYTES = 65_536

export function openFile(source: FileSource): OpenFile {
  const { size, imageType } = source.record
  const reserved = new Set<Slot>()
  return {
    size,
    imageType,
    async reserve() {
      const slot = await source.takeSlot()
      reserved.add(slot)
      // A reservation that is never used can be evicted like a stalled transfer.
      slot.waiting(() => reserved.delete(slot))
    },
    read(from, to) {
      const [slot = source.takeSlotNow()] = reserved
      reserved.delete(slot)
      // `highWaterMark: 0` disables read-ahead.
      return new ReadableStream(new Download(source, { from, to }, slot), { highWaterMark: 0 })
    },
  }
}

class Download {
  readonly #source: FileSource
  readonly #pieces: Piece[]
  readonly #to: number
  readonly #digest: Hash | undefined
  #at: number
  #digested = 0
  #slot: Slot | undefined
  /** The content of `#pieces[0]`, if loaded. */
  #bytes: Uint8Array | undefined
  #isEnded = false

  constructor(source: FileSource, { from, to }: { from: number; to: number }, slot: Slot) {
    const all = piecesOf(source.record)
    this.#source = source
    this.#pieces = all.filter(({ start, length }) => start < to && start + length > from)
    this.#digest = this.#pieces.length === all.length ? createHash('sha256') : undefined
    this.#at = from
    this.#to = to
    this.#slot = slot
    this.#wait()
  }

  async pull(controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    const [piece] = this.#pieces
    try {
      this.#slot ??= await this.#source.takeSlot()
      if (this.#isEnded) return this.#slot.release()
      this.#slot.working()
      const chunk = piece && (await this.#nextChunk(piece))
      if (this.#isEnded) return
      if (chunk !== undefined) controller.enqueue(chunk)
    } catch (error) {
      this.cancel()
      this.#source.onFailure(error)
      throw error
    }
    if (this.#at < this.#to) return this.#wait()
    this.cancel()
    controller.close()
  }

  cancel(): void {
    this.#isEnded = true
    this.#slot?.release()
  }

  /** Lets other transfers evict this download while its client is not reading. `pull` then reserves capacity again. */
  #wait(): void {
    this.#slot?.waiting(() => {
      this.#slot = undefined
      this.#bytes = undefined
    })
  }

  async #nextChunk(piece: Piece): Promise<Uint8Array> {
    this.#bytes ??= await this.#read(piece)
    const end = Math.min(this.#at + CHUNK_BYTES, this.#to, piece.start + piece.length)
    const chunk = new Uint8Array(this.#bytes.subarray(this.#at - piece.start, end - piece.start))
    this.#at = end
    if (end === piece.start + piece.length) {
      this.#pieces.shift()
      this.#bytes = undefined
    }
    return chunk
  }

  async #read(piece: Piece): Promise<Uint8Array> {
    const { files, folder, hash, record } = this.#source
    const bytes = await files.read(folder + nameOfPiece(piece))
    if (bytes?.length !== piece.length) throw damagedFile(folder, `the piece ${nameOfPiece(piece)} is missing`)
    if (this.#digest === undefined || piece.start < this.#digested) return bytes
    this.#digest.update(bytes)
    this.#digested += piece.length
    if (this.#digested < record.size || this.#digest.copy().digest('hex') === hash) return bytes
    throw damagedFile(folder, 'its content does not match its SHA-256 hash')
  }
}

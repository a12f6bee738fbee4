/** File pieces are named by offset and length, so that concurrent uploads of the same file do not conflict. */
import { createHash } from 'node:crypto'
import type { DocumentKey } from '@joinery/sync'

export interface Piece {
  readonly start: number
  readonly length: number
}

const START_DIGITS = 15

export const nameOfPiece = ({ start, length }: Piece): string =>
  `${String(start).padStart(START_DIGITS, '0')}-${length}`

/** Parses a piece name. Returns undefined for any other name. */
export function pieceNamed(name: string): Piece | undefined {
  const [, start, length] = /^(\d{15})-(\d{1,15})$/.exec(name) ?? []
  return start === undefined ? undefined : { start: Number(start), length: Number(length) }
}

/** Returns the longest contiguous run of pieces from offset 0. `pieces` must be sorted by `start`. */
export function beginningOf(pieces: Iterable<Piece>): readonly Piece[] {
  /** The pieces reachable from offset 0, keyed by end offset. */
  const reaching = new Map<number, Piece>()
  let end = 0
  for (const piece of pieces) {
    const to = piece.start + piece.length
    if ((piece.start === 0 || reaching.has(piece.start)) && !reaching.has(to)) reaching.set(to, piece)
    if (reaching.has(to)) end = Math.max(end, to)
  }
  const run: Piece[] = []
  for (let piece = reaching.get(end); piece !== undefined; piece = reaching.get(piece.start)) run.unshift(piece)
  return run
}

/** Returns the end offset of the last piece. */
export function endOf(pieces: readonly Piece[]): number {
  const { start = 0, length = 0 } = pieces.at(-1) ?? {}
  return start + length
}

/** Hashes an id for use as a folder name, because ids can be 256 bytes long and contain any character. */
export const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 32)

export const folderOfTenant = (tenant: string): string => `${digest(tenant)}/`

export const folderOfDocument = ({ tenant, id }: DocumentKey): string => `${folderOfTenant(tenant)}${digest(id)}/`

export const folderOfFile = (key: DocumentKey, hash: string): string => `${folderOfDocument(key)}${hash}/`

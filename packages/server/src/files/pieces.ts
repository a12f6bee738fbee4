/** The pieces of a file. Each is named by where it begins and how long it is, so that uploads of the same file by several devices do not disturb each other. */
import { createHash } from 'node:crypto'
import type { DocumentKey } from '@joinery/sync'

export interface Piece {
  readonly start: number
  readonly length: number
}

const START_DIGITS = 15

export const nameOfPiece = ({ start, length }: Piece): string =>
  `${String(start).padStart(START_DIGITS, '0')}-${length}`

/** Undefined for what is no piece of a file. */
export function pieceNamed(name: string): Piece | undefined {
  const [, start, length] = /^(\d{15})-(\d{1,15})$/.exec(name) ?? []
  return start === undefined ? undefined : { start: Number(start), length: Number(length) }
}

/** The pieces that are the beginning of a file together, as far as it has arrived. @param pieces ascending by their start. */
export function beginningOf(pieces: Iterable<Piece>): readonly Piece[] {
  /** By where they end. */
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

/** Where the last of these pieces ends. */
export function endOf(pieces: readonly Piece[]): number {
  const { start = 0, length = 0 } = pieces.at(-1) ?? {}
  return start + length
}

/** Names of documents have any characters and up to 256 bytes, which folders cannot have. */
const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 32)

export const folderOfTenant = (tenant: string): string => `${digest(tenant)}/`

export const folderOfDocument = ({ tenant, id }: DocumentKey): string => `${folderOfTenant(tenant)}${digest(id)}/`

export const folderOfFile = (key: DocumentKey, hash: string): string => `${folderOfDocument(key)}${hash}/`

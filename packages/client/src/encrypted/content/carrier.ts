/** The carrier is the ordinary document that the server and the storage see. It holds envelopes and the key log. */
import { type Fields, type GCounter, gCounter, type Patch, type Schema, type Spec } from '@joinery/core'
import { type PlainValues, plainMap, recordSpec } from '@joinery/core/internal'

export const ENVELOPES = 'joinery:envelopes'
export const KEYS = 'joinery:keys'
export const SALTS = 'joinery:salts'
export const FILES = 'joinery:files'
export const REVISION = 'joinery:revision'

export type CarrierFields = Record<typeof ENVELOPES | typeof KEYS | typeof SALTS | typeof FILES, Spec<PlainValues>> &
  Record<typeof REVISION, Spec<GCounter>>
export type Carrier = Fields<CarrierFields>

/** With `defineSchema`, its maps would stand in for those of the application, which can hold records. */
export const carrierSchema: Schema<CarrierFields> = recordSpec<CarrierFields>({
  [ENVELOPES]: plainMap(),
  [KEYS]: plainMap(),
  [SALTS]: plainMap(),
  [FILES]: plainMap(),
  [REVISION]: gCounter(),
})

/** An envelope's id is its nonce: the beginning of its text. */
const ID_LENGTH = 32
/** Keeps each value below `limits.valueBytesMax`. */
const PIECE_LENGTH = 1_000_000
/** Ends each piece except the last. */
const MORE = '.'

export const idOf = (textOrKey: string): string => textOrKey.slice(0, ID_LENGTH)
export const keyOf = (id: string, piece: number): string => (piece === 0 ? id : `${id}.${piece}`)

/** Returns the map entries for an envelope. The first piece comes last, so a partly written envelope is not seen. */
export function piecesOf(text: string): [key: string, value: string][] {
  const pieces: [string, string][] = []
  for (let at = ID_LENGTH; at < text.length; at += PIECE_LENGTH) {
    const end = at + PIECE_LENGTH
    pieces.push([keyOf(idOf(text), pieces.length), text.slice(at, end) + (end < text.length ? MORE : '')])
  }
  return pieces.reverse()
}

/** Returns the text of an envelope, or undefined if there is none. If a piece is missing, the text is not authentic. */
export function envelopeAt(carrier: Carrier, id: string): string | undefined {
  if (!carrier[ENVELOPES].has(id)) return undefined
  // A shorter key could give a copy the id of its original.
  if (id.length < ID_LENGTH) return id
  for (let text = id, i = 0; ; i += 1) {
    const piece = textAt(carrier[ENVELOPES], keyOf(id, i))
    if (!piece.endsWith(MORE)) return text + piece
    text += piece.slice(0, -1)
  }
}

/** Also removes the list of its files. */
export function removeEnvelope(carrier: Carrier, id: string): void {
  for (const map of [carrier[ENVELOPES], carrier[FILES]]) {
    let piece = 0
    while (map.remove(keyOf(id, piece))) piece += 1
  }
}

export function envelopeIds(carrier: Carrier): string[] {
  return [...new Set(carrier[ENVELOPES].keys().map(idOf))]
}

export function envelopeIdsIn(patches: readonly Patch[]): string[] {
  return patches.flatMap(({ path: [field, key] }) => (field === ENVELOPES && key !== undefined ? idOf(`${key}`) : []))
}

export function keyRecords(carrier: Carrier): string[] {
  return carrier[KEYS]
    .keys()
    .sort()
    .map((key) => textAt(carrier[KEYS], key))
}

export function saltsOf(carrier: Carrier): string[] {
  return carrier[SALTS].keys().sort()
}

function textAt(map: PlainValues, key: string): string {
  const value = map.getLww(key)
  return typeof value === 'string' ? value : ''
}

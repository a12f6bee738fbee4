/** The text form of tokens, specified in docs/protocol/tokens.md. */
import { createHmac, timingSafeEqual } from 'node:crypto'
import { type ActorId, CoreError, parseActorId, Reader, Writer } from '@joinery/core'
import { readUint32, writeUint32 } from '@joinery/core/internal'
import type { Mark } from '@joinery/sync/tokens'
import { checkDocumentName } from '../current-incarnations.ts'
import { NodeError } from '../errors.ts'
import { documentNameBytesMax } from '../limits.ts'
import { TokenError } from './errors.ts'
import { tokenLimits } from './limits.ts'

const TAG_BYTES = 12
const { tokenBytesMax } = tokenLimits

/** Returns a token that every node refuses. It replaces one that would promise too little. */
export function incompleteToken(reason: string): string {
  return `incomplete.${reason}`
}

export function encodeToken(all: readonly Mark[], key: Uint8Array): string {
  const marks = all.filter(({ incarnation }) => incarnation > 0).sort((a, b) => (a.document < b.document ? -1 : 1))
  const actors = [...new Set(marks.flatMap(({ heads }) => heads.map(({ actor }) => actor)))]
  const writer = new Writer(256)
  writer.varint(actors.length)
  for (const actor of actors) writer.string(actor)
  let previous = ''
  for (const { document, incarnation, heads } of marks) {
    writeName(writer, document, previous)
    previous = document
    writer.varint(incarnation)
    writer.varint(heads.length)
    for (const { actor, counter, check } of heads) {
      writer.varint(actors.indexOf(actor))
      writer.varint(counter)
      writeUint32(writer, check)
    }
  }
  const body = writer.finish()
  const token = `j1.${Buffer.concat([tagOf(body, key), body]).toString('base64url')}`
  return token.length > tokenBytesMax ? incompleteToken('TOO_LARGE') : token
}

function writeName(writer: Writer, name: string, previous: string): void {
  const [own, other] = [[...name], [...previous]]
  let shared = 0
  while (shared < own.length && own[shared] === other[shared]) shared += 1
  writer.varint(shared)
  writer.string(own.slice(shared).join(''))
}

function tagOf(body: Uint8Array, key: Uint8Array): Uint8Array {
  return createHmac('sha256', key).update('joinery token 1\n').update(body).digest().subarray(0, TAG_BYTES)
}

/** Decodes one or more tokens, separated by commas. Throws `TOKEN_INVALID` or `TOKEN_INCOMPLETE`. */
export function decodeTokens(text: string, key: Uint8Array): Mark[] {
  if (typeof text !== 'string' || text.length > tokenBytesMax) {
    throw new TokenError('TOKEN_INVALID', `expected the token to be a string of at most ${tokenBytesMax} characters`)
  }
  try {
    return text.split(',').flatMap((token) => readMarks(new Reader(bodyOf(token.trim(), key))))
  } catch (cause) {
    if (!(cause instanceof CoreError || cause instanceof NodeError)) throw cause
    throw new TokenError('TOKEN_INVALID', `the token is malformed: ${cause.message}`, { cause })
  }
}

function bodyOf(token: string, key: Uint8Array): Uint8Array {
  const reason = /^incomplete\.(\w{1,64})$/.exec(token)?.[1]
  if (reason !== undefined) {
    throw new TokenError('TOKEN_INCOMPLETE', `the previous operation succeeded, but could not issue a token: ${reason}`)
  }
  const bytes = Buffer.from(/^j1\.([-\w]+)$/.exec(token)?.[1] ?? '', 'base64url')
  if (bytes.length <= TAG_BYTES) throw new TokenError('TOKEN_INVALID', 'expected a token of the form j1.BASE64URL')
  const body = bytes.subarray(TAG_BYTES)
  if (timingSafeEqual(bytes.subarray(0, TAG_BYTES), tagOf(body, key))) return body
  throw new TokenError('TOKEN_INVALID', 'the token is damaged, or comes from a cluster with another name or secret')
}

function readMarks(reader: Reader): Mark[] {
  const actors = Array.from({ length: reader.count() }, () => parseActorId(reader.string(tokenBytesMax)))
  const marks: Mark[] = []
  while (reader.remaining > 0) {
    const previous = [...(marks.at(-1)?.document ?? '')]
    const document = previous.slice(0, reader.varint(previous.length)).join('') + reader.string(documentNameBytesMax)
    checkDocumentName(document)
    marks.push({ document, incarnation: reader.varint(), heads: readHeads(reader, actors) })
  }
  return marks
}

function readHeads(reader: Reader, actors: readonly ActorId[]): Mark['heads'] {
  return Array.from({ length: reader.count() }, () => ({
    actor: actors[reader.varint()] ?? reader.invalid('unknown actor'),
    counter: reader.varint(),
    check: readUint32(reader),
  }))
}

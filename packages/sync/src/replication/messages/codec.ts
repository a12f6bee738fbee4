/** Encodes and decodes messages. The encoded and inflated sizes are both checked before decoding. */
import { CoreError, Reader, Writer } from '@joinery/core'
import type { Compression } from '../../session/wire/compression.ts'
import { ReplicationError } from '../errors.ts'
import { deflateMessageBytesMin, replicationLimits } from '../limits.ts'
import { bodies } from './bodies.ts'
import { type EngineMessage, kinds, MESSAGE_VERSION, type Message } from './messages.ts'

/** Flag in the second byte: the body is deflated, and prefixed with its uncompressed length. */
const DEFLATED = 0x80
/** A body is sent deflated only if it shrinks to at most this fraction of its size. */
const GAIN_MIN = 0.95

const kindOf = new Map<number, EngineMessage['kind']>(
  (Object.keys(kinds) as EngineMessage['kind'][]).map((kind) => [kinds[kind], kind]),
)

export class MessageCodec {
  readonly #compression: Compression | undefined
  readonly #writer = new Writer(4096)
  /** Total size of the bodies that were compressed, before and after compression. */
  readonly measured: { plain: number; deflated: number } = { plain: 0, deflated: 0 }

  /** @param compression if omitted, nothing is deflated, and deflated messages cannot be read. */
  constructor(compression?: Compression) {
    this.#compression = compression
  }

  /** Encodes a message. Throws `REPLICATION_TOO_LARGE` if it exceeds a size limit. */
  encode(message: EngineMessage): Uint8Array {
    const writer = this.#writer
    writer.length = 0
    writer.byte(MESSAGE_VERSION)
    writer.byte(kinds[message.kind])
    const write = bodies[message.kind].write as (writer: Writer, message: EngineMessage) => void
    write(writer, message)
    const plain = writer.length - 2
    const bytes = plain < deflateMessageBytesMin ? writer.finish() : this.#deflated(writer, plain)
    if (bytes.length > replicationLimits.messageBytesMax || plain > replicationLimits.inflatedBytesMax)
      throw new ReplicationError('REPLICATION_TOO_LARGE', `a message of ${plain} bytes is too large`)
    return bytes
  }

  #deflated(writer: Writer, plain: number): Uint8Array {
    const deflated = this.#compression?.deflate(writer.bytes.slice(2, writer.length))
    if (deflated === undefined || deflated.length > GAIN_MIN * plain) return writer.finish()
    this.measured.plain += plain
    this.measured.deflated += deflated.length
    const out = new Writer(deflated.length + 10)
    out.byte(MESSAGE_VERSION)
    out.byte((writer.bytes[1] as number) | DEFLATED)
    out.varint(plain)
    out.append(deflated)
    return out.finish()
  }

  /** Decodes a message without copying payloads. Refuses engine-only message kinds. Throws `REPLICATION_*`. */
  decode(bytes: Uint8Array): Message {
    const message = decodeMessage(bytes, this.#compression)
    if (!isPublic(message))
      throw new ReplicationError('REPLICATION_MALFORMED', `unexpected message of kind ${message.kind}`)
    return message
  }
}

export function isPublic(message: EngineMessage): message is Message {
  const { kind } = message
  return kind !== 'short-changes' && kind !== 'want-whole' && kind !== 'links' && kind !== 'roster'
}

/** Like `MessageCodec.decode`, but also accepts engine-only message kinds. */
export function decodeMessage(bytes: Uint8Array, compression?: Compression): EngineMessage {
  if (bytes.length > replicationLimits.messageBytesMax)
    throw new ReplicationError('REPLICATION_TOO_LARGE', `a message of ${bytes.length} bytes is too large`)
  if (bytes.length > 0 && bytes[0] !== MESSAGE_VERSION)
    throw new ReplicationError('REPLICATION_VERSION', `unsupported replication protocol version ${bytes[0]}`)
  try {
    return decodeBody(bytes, compression)
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    throw new ReplicationError('REPLICATION_MALFORMED', error.message, { cause: error })
  }
}

function decodeBody(bytes: Uint8Array, compression: Compression | undefined): EngineMessage {
  const head = new Reader(bytes, 1)
  const second = head.byte()
  const kind = kindOf.get(second & ~DEFLATED) ?? head.invalid('unknown message kind')
  const reader = second & DEFLATED ? new Reader(inflated(head, compression)) : head
  const message = { kind, ...bodies[kind].read(reader) } as EngineMessage
  reader.finish()
  return message
}

function inflated(head: Reader, given: Compression | undefined): Uint8Array {
  const length = head.varint(replicationLimits.inflatedBytesMax)
  const compression = given ?? head.invalid('compressed body (compression is not configured)')
  try {
    const body = compression.inflate(head.view(head.remaining), length)
    if (body.length === length) return body
  } catch (cause) {
    throw new ReplicationError('REPLICATION_MALFORMED', 'cannot decompress the message', { cause })
  }
  return head.invalid('wrong decompressed size')
}

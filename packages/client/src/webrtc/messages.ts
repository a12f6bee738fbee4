/** Encodes the messages between two pages, as specified in `docs/protocol/webrtc.md`. Input is untrusted. */
import {
  type ActorId,
  type ChangeRecord,
  Reader,
  readBundle,
  readChangeRecord,
  ShortBundleReader,
  ShortBundleWriter,
  Writer,
} from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { signatureBytes } from '@joinery/sync/internal'

export type Counters = readonly (readonly [ActorId, number])[]

export interface Have {
  readonly kind: 'have'
  /** Repeated by `changes`, so that those sent before this message can be told apart. */
  readonly round: number
  readonly isReply: boolean
  readonly incarnation: string
  readonly version: Counters
}

/** The signatures of the next `changes`, in base64. */
export interface SignatureList {
  readonly kind: 'signatures'
  /** Empty if unchanged. */
  readonly ticket: string
  readonly signatures: readonly string[]
}

export type Message =
  | Have
  | SignatureList
  | { readonly kind: 'changes'; readonly round: number; readonly changes: readonly ChangeRecord[] }
  | { readonly kind: 'withdrawn'; readonly from: Counters }
  | { readonly kind: 'presence'; readonly state: Uint8Array }
  | { readonly kind: 'leave' | 'online' }

const KINDS = ['have', 'changes', 'withdrawn', 'presence', 'leave', 'online', 'signatures'] as const
const TEXT_BYTES_MAX = 512
const TICKET_BYTES_MAX = 262_144
const COUNTERS_MAX = 65_536

/** Changes are compressed against earlier ones, so every message of a connection must pass through one codec. */
export class MessageCodec {
  readonly #sent = new ShortBundleWriter()
  readonly #received = new ShortBundleReader()

  encode(document: string, message: Message): Uint8Array {
    const writer = new Writer()
    writer.byte(KINDS.indexOf(message.kind))
    writer.string(document)
    switch (message.kind) {
      case 'have':
        writer.varint(message.round)
        writer.varint(Number(message.isReply))
        writer.string(message.incarnation)
        writeCounters(writer, message.version)
        break
      case 'changes':
        writer.varint(message.round)
        writer.append(this.#sent.write(message.changes).bytes)
        break
      case 'withdrawn':
        writeCounters(writer, message.from)
        break
      case 'presence':
        writer.append(message.state)
        break
      case 'signatures':
        writer.string(message.ticket)
        writer.varint(message.signatures.length)
        for (const signature of message.signatures) writer.append(fromBase64(signature))
        break
      case 'leave':
      case 'online':
        break
    }
    return writer.finish()
  }

  /** Returns undefined for an unknown kind, which a later release may send. Throws `CORE_DECODE_*`. */
  decode(bytes: Uint8Array): readonly [document: string, message: Message] | undefined {
    const reader = new Reader(bytes)
    const kind = KINDS[reader.byte()]
    return kind && [reader.string(TEXT_BYTES_MAX), this.#read(kind, reader)]
  }

  #read(kind: Message['kind'], reader: Reader): Message {
    switch (kind) {
      case 'have': {
        const [round, isReply] = [reader.varint(), reader.varint(1) === 1]
        return { kind, round, isReply, incarnation: reader.string(TEXT_BYTES_MAX), version: readCounters(reader) }
      }
      case 'changes': {
        const round = reader.varint()
        const bundle = this.#received.read(reader.view(reader.remaining))
        return { kind, round, changes: readBundle(bundle).map((change) => readChangeRecord(change.slice())) }
      }
      case 'withdrawn':
        return { kind, from: readCounters(reader) }
      case 'presence':
        return { kind, state: reader.view(reader.remaining) }
      case 'signatures': {
        // Normalized, so that the size of a delivery can be computed.
        const ticket = fromBase64(reader.string(TICKET_BYTES_MAX)).toBase64()
        const length = reader.varint(COUNTERS_MAX)
        return { kind, ticket, signatures: Array.from({ length }, () => reader.view(signatureBytes).toBase64()) }
      }
      default:
        return { kind }
    }
  }
}

function writeCounters(writer: Writer, counters: Counters): void {
  writer.varint(counters.length)
  for (const [actor, counter] of counters) {
    writer.string(actor)
    writer.varint(counter)
  }
}

function readCounters(reader: Reader): Counters {
  const length = reader.varint(COUNTERS_MAX)
  return Array.from({ length }, () => [reader.string(TEXT_BYTES_MAX) as ActorId, reader.varint()])
}

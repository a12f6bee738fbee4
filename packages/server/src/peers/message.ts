/**
 * Messages between servers consist of the head's length (4 bytes, big-endian), the head (JSON) and the body. Only
 * servers that know the shared secret can send them, so the head is trusted to match its type.
 */
import type { DocumentHead, LogEntry, Principal, RefusalCode } from '@joinery/sync'
import type { SentEvent } from '@joinery/sync/internal'
import type { WriteCall } from './write-call.ts'

/** A batch of changes from one session. The message body is the encoded bundle. */
export interface ChangesCall {
  /** Distinguishes the calls between servers. */
  readonly kind: 'changes'
  /** The tenant that owns the document. */
  readonly tenant: string
  /** The id of the document. */
  readonly id: string
  /** The document type that the client subscribed with. */
  readonly type: string
  /** The client, as authenticated by the forwarding server. */
  readonly principal: Principal
  /** The session's numeric id on the forwarding server. */
  readonly source: number
}

/** A write that one server forwards to another. */
export type Call = ChangesCall | WriteCall

/** A query from another server's console. */
export interface ConsoleCall {
  /** Distinguishes the calls between servers. */
  readonly kind: 'console'
  /** What the console asks for. The network passes it on without interpreting it. */
  readonly question: unknown
}

/** The result of storing a forwarded batch. */
export interface ChangesAnswer {
  readonly accepted: number
  readonly version: number
  readonly refusal?: { readonly code: RefusalCode; readonly message: string; readonly retryAfterMs: number }
}

/** The session that sent a change: the server that it is connected to, and its number there. */
export type RemoteSource = readonly [server: string, source: number]

/** The metadata of a log entry that is relayed to another server, with the size of its change. */
export type SentEntry = Pick<LogEntry, 'version' | 'position' | 'attributes'> & {
  readonly bytes: number
  readonly source?: RemoteSource | undefined
}

/** One client's presence, as it is relayed between servers. */
export type Presence = readonly [session: string, node: string, state: string]

/** One-way messages, which get no response. */
export type Note =
  /** The sender has just connected, so the receiver must discard the sender's old state and resend its own. */
  | { readonly kind: 'begin' }
  /** The sender's clients have started or stopped following these documents. */
  | {
      readonly kind: 'follows'
      readonly documents: readonly (readonly [tenant: string, id: string, isFollowed: boolean])[]
    }
  /** The sender has stored these changes. The body is their bytes. */
  | { readonly kind: 'stored'; readonly head: DocumentHead; readonly entries: readonly SentEntry[] }
  /** The presence states of the sender's clients in a document, in base64. An empty state means the client left. */
  | { readonly kind: 'present'; readonly tenant: string; readonly id: string; readonly peers: readonly Presence[] }
  /** A one-off event from one of the sender's clients. The body is its payload. */
  | ({ readonly kind: 'event'; readonly tenant: string; readonly id: string } & Omit<SentEvent, 'payload'>)
  /** A message of an optional feature about a document. Servers without that feature ignore it. */
  | {
      readonly kind: 'feature'
      readonly feature: string
      readonly tenant: string
      readonly id: string
      readonly content: unknown
    }

export type Head =
  | { readonly call: number; readonly ask: Call | ConsoleCall }
  | { readonly call: number; readonly answer: unknown }
  /** The call failed, and the calling server must do the work itself. */
  | { readonly call: number; readonly failed: string }
  | { readonly note: Note }

export interface Message {
  readonly head: Head
  readonly body: Uint8Array
}

const LENGTH_BYTES = 4

export function encodeMessage(head: Head, body: Uint8Array = new Uint8Array(0)): Uint8Array {
  const text = Buffer.from(JSON.stringify(head))
  const message = Buffer.allocUnsafe(LENGTH_BYTES + text.length + body.length)
  message.writeUInt32BE(text.length)
  message.set(text, LENGTH_BYTES)
  message.set(body, LENGTH_BYTES + text.length)
  return message
}

/** Decodes a message, or throws if it is malformed. The body is a view of `bytes`, not a copy. */
export function decodeMessage(bytes: Uint8Array): Message {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const end = LENGTH_BYTES + (buffer.length < LENGTH_BYTES ? Number.POSITIVE_INFINITY : buffer.readUInt32BE())
  if (end > buffer.length) throw new Error('the peer message header is truncated')
  const head: unknown = JSON.parse(buffer.toString('utf8', LENGTH_BYTES, end))
  if (typeof head !== 'object' || head === null) throw new Error('the peer message header must be a JSON object')
  // Use a plain `Uint8Array`: callers copy it with `slice`, and `Buffer.slice` does not copy.
  const body = new Uint8Array(bytes.buffer, bytes.byteOffset + end, bytes.length - end)
  return { head: head as Head, body }
}

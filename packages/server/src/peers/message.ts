/**
 * Messages between servers: `length of the head (4 bytes, big-endian)  head (JSON)  body`. Only servers that know the secret can send any, so the head is
 * trusted as far as its type.
 */
import type { DocumentHead, LogEntry, Principal, RefusalCode } from '@joinery/sync'
import type { SentEvent } from '@joinery/sync/internal'
import type { WriteCall } from './write-call.ts'

/** A batch of changes of a session. The body is the bundle. */
export interface ChangesCall {
  readonly kind: 'changes'
  readonly tenant: string
  readonly id: string
  readonly type: string
  readonly principal: Principal
  /** Number of the session at the server that forwards the batch. */
  readonly source: number
}

export type Call = ChangesCall | WriteCall

/** The console of another server asks. */
export interface ConsoleCall {
  readonly kind: 'console'
  readonly question: unknown
}

/** What became of a batch. */
export interface ChangesAnswer {
  readonly accepted: number
  readonly version: number
  readonly refusal?: { readonly code: RefusalCode; readonly message: string; readonly retryAfterMs: number }
}

/** The session that sent a change: the server that it is connected to, and its number there. */
export type RemoteSource = readonly [server: string, source: number]

export type SentEntry = Pick<LogEntry, 'version' | 'position' | 'attributes'> & {
  readonly bytes: number
  readonly source?: RemoteSource | undefined
}

export type Presence = readonly [session: string, node: string, state: string]

/** Messages without an answer. */
export type Note =
  /** The sender has connected and knows nothing of the receiver. */
  | { readonly kind: 'begin' }
  /** Clients of the sender follow these documents from now on, or no longer. */
  | {
      readonly kind: 'follows'
      readonly documents: readonly (readonly [tenant: string, id: string, isFollowed: boolean])[]
    }
  /** The sender has stored these changes. The body is their bytes. */
  | { readonly kind: 'stored'; readonly head: DocumentHead; readonly entries: readonly SentEntry[] }
  /** Who is in a document through the sender. States are base64; an empty one is gone. */
  | { readonly kind: 'present'; readonly tenant: string; readonly id: string; readonly peers: readonly Presence[] }
  /** A one-off event of a client of the sender. The body is its payload. Servers that do not know events ignore it. */
  | ({ readonly kind: 'event'; readonly tenant: string; readonly id: string } & Omit<SentEvent, 'payload'>)

export type Head =
  | { readonly call: number; readonly ask: Call | ConsoleCall }
  | { readonly call: number; readonly answer: unknown }
  /** The other server cannot do it: the sender of the call has to. */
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

/** Throws for bytes that are no message. The body is a part of them. */
export function decodeMessage(bytes: Uint8Array): Message {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const end = LENGTH_BYTES + (buffer.length < LENGTH_BYTES ? Number.POSITIVE_INFINITY : buffer.readUInt32BE())
  if (end > buffer.length) throw new Error('the head of the message is incomplete')
  const head: unknown = JSON.parse(buffer.toString('utf8', LENGTH_BYTES, end))
  if (typeof head !== 'object' || head === null) throw new Error('the head of the message is no object')
  // No `Buffer`: its `slice` does not copy.
  const body = new Uint8Array(bytes.buffer, bytes.byteOffset + end, bytes.length - end)
  return { head: head as Head, body }
}

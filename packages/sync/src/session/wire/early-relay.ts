/** The messages with which a server relays changes before they are durable. */
import { Reader, Writer } from '@joinery/core'
import { textBytesMax } from './limits.ts'

/** The extension channel of these messages. A client asks for them with an empty message. */
export const earlyRelayChannel = 2

/** A change that the server is about to store. */
export interface RelayedChange {
  /** The verified author; empty if the sender has no subject. */
  readonly who: string
  /** The encoded change. */
  readonly change: Uint8Array
}

/** Encodes one message. */
export function encodeRelayed(changes: readonly RelayedChange[]): Uint8Array {
  const writer = new Writer()
  for (const { who, change } of changes) {
    writer.string(who)
    writer.varint(change.length)
    writer.append(change)
  }
  return writer.finish()
}

/** Decodes one message, copying its changes. Throws `CORE_DECODE_*`. */
export function decodeRelayed(payload: Uint8Array): RelayedChange[] {
  const reader = new Reader(payload)
  const changes: RelayedChange[] = []
  while (reader.remaining > 0) {
    changes.push({ who: reader.string(textBytesMax), change: new Uint8Array(reader.view(reader.varint())) })
  }
  return changes
}

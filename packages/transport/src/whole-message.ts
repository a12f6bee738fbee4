/**
 * Builds small WebSocket messages as one buffer. `ws` writes header and payload separately, which is a significant cost
 * for small messages. A message sent to many clients is built only once.
 */

/** Up to this size, copying the payload is cheaper than writing a second buffer. */
export const wholeMessageBytesMax = 16_384

/** The first byte of an unfragmented binary message (RFC 6455 section 5.2, RFC 7692 section 6). */
const FIRST_BYTE = { plain: 0x82, compressed: 0xc2 } as const
/** Payload lengths from this value on use a 16-bit extended length field. */
const SHORT = 126
/** Payload lengths from this value on use a 64-bit extended length field. */
const LONG = 65_536

export class WholeMessages {
  #payload: Uint8Array | undefined
  #message: Uint8Array = new Uint8Array(0)

  /** Returns a payload as an unmasked server message. The payload must not be modified afterwards. */
  of(payload: Uint8Array): Uint8Array {
    // Caching one message is enough, because an update is sent to all its followers in a row.
    if (payload !== this.#payload) {
      this.#message = messageOf(payload, 'plain')
      this.#payload = payload
    }
    return this.#message
  }
}

export function messageOf(payload: Uint8Array, kind: keyof typeof FIRST_BYTE): Uint8Array {
  const { length } = payload
  const header = headerBytesOf(length)
  const message = Buffer.allocUnsafe(header + length)
  message[0] = FIRST_BYTE[kind]
  if (length < SHORT) message[1] = length
  else if (length < LONG) {
    message[1] = SHORT
    message.writeUInt16BE(length, 2)
  } else {
    message[1] = SHORT + 1
    message.writeBigUInt64BE(BigInt(length), 2)
  }
  message.set(payload, header)
  return message
}

function headerBytesOf(length: number): number {
  if (length < SHORT) return 2
  return length < LONG ? 4 : 10
}

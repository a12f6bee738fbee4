/**
 * Small WebSocket messages as one buffer with header and payload. The library sends the two apart, which costs a good part of sending a
 * small message. A message to many clients is built once.
 */

/** Up to here copying is cheaper than a second buffer. */
export const wholeMessageBytesMax = 16_384

/** Final frame of a binary message, RFC 6455 section 5.2 and RFC 7692 section 6. */
const FIRST_BYTE = { plain: 0x82, compressed: 0xc2 } as const
/** Lengths from here on take two bytes of their own. */
const SHORT = 126
/** Lengths from here on take eight. */
const LONG = 65_536

export class WholeMessages {
  #payload: Uint8Array | undefined
  #message: Uint8Array = new Uint8Array(0)

  /** The message of a payload, unmasked as servers send it. Payloads are not written to once they were handed in here. */
  of(payload: Uint8Array): Uint8Array {
    // An update of a document is sent to all its followers, one after the other.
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

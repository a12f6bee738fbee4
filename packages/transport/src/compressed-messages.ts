/**
 * Compresses messages for browsers with permessage-deflate (RFC 7692). Each message is compressed independently, so the
 * result can be sent to many clients, and connections need no compressor of their own.
 */
import type { IncomingMessage } from 'node:http'
import { constants, deflateRawSync } from 'node:zlib'
import { compressedMessageBytesMin, compressedMessagesKeptMax } from './limits.ts'
import { messageOf } from './whole-message.ts'

/** Matches the extension offer that browsers send. Other offers may need a smaller window than shared messages use. */
const PLAIN_OFFER = /^permessage-deflate(; *client_max_window_bits)?$/
/** Excludes Safari and browsers on iOS: some of their versions offer the extension and then drop the connection. */
const RELIABLE_BROWSER = /(Chrome|Firefox)\//

/** Returns whether to accept permessage-deflate for a connection. */
export function mayCompress({ headers }: IncomingMessage): boolean {
  const { 'sec-websocket-extensions': offer = '', 'user-agent': agent = '' } = headers
  return PLAIN_OFFER.test(offer) && RELIABLE_BROWSER.test(agent)
}

/** A flush ends with four fixed bytes, which the receiver appends itself. */
const TRAILER_BYTES = 4

export class CompressedMessages {
  /** Recently compressed frames. Compared by content, since each client loading a document gets its own copies. */
  readonly #recent: { readonly frame: Uint8Array; readonly message: Uint8Array | undefined }[] = []

  /** Compresses a frame, or returns undefined if that saves too little. The frame must not be modified afterwards. */
  of(frame: Uint8Array): Uint8Array | undefined {
    if (frame.length < compressedMessageBytesMin) return undefined
    const known = this.#recent.findLast((each) => isEqual(each.frame, frame))
    if (known !== undefined) return known.message
    const message = compress(frame)
    if (this.#recent.push({ frame, message }) > compressedMessagesKeptMax) this.#recent.shift()
    return message
  }
}

const isEqual = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && Buffer.compare(a, b) === 0

function compress(frame: Uint8Array): Uint8Array | undefined {
  const flushed = deflateRawSync(frame, { level: constants.Z_BEST_SPEED, finishFlush: constants.Z_SYNC_FLUSH })
  return flushed.length < frame.length ? messageOf(flushed.subarray(0, -TRAILER_BYTES), 'compressed') : undefined
}

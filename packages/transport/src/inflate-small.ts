/**
 * Decompresses small messages on the main thread. Browsers compress every keystroke, and `ws` would pass each message
 * through the thread pool several times and keep a zlib stream per connection. `ws` has no synchronous option, so this
 * wraps a method of its deflate extension. `ws` still handles large, fragmented and invalid messages.
 */
import { constants, inflateRawSync } from 'node:zlib'
import type { WebSocket } from './ws.ts'

interface Extension {
  decompress(data: Buffer, isLast: boolean, done: (error: Error | null, message?: Buffer) => void): void
}

const SMALL_BYTES = 1_024
const OPTIONS = { finishFlush: constants.Z_SYNC_FLUSH, chunkSize: SMALL_BYTES, maxOutputLength: 16 * SMALL_BYTES }

/** Enables synchronous inflation if the socket uses permessage-deflate. Requires `client_no_context_takeover`. */
export function inflateSmallMessages(webSocket: WebSocket): void {
  const extension = (webSocket as { _extensions?: Record<string, Extension> })._extensions?.['permessage-deflate']
  if (extension === undefined) return
  const inPool = extension.decompress.bind(extension)
  let isFirst = true
  extension.decompress = (data, isLast, done) => {
    const isSmall = isFirst && isLast && data.length <= SMALL_BYTES
    isFirst = isLast
    // A closing connection is no longer rate-limited, so inflate its messages off the main thread.
    const message = isSmall && webSocket.readyState === webSocket.OPEN ? inflate(data) : undefined
    if (message === undefined) inPool(data, isLast, done)
    else process.nextTick(done, null, message)
  }
}

function inflate(data: Buffer): Buffer | undefined {
  try {
    return inflateRawSync(data, OPTIONS)
  } catch {
    // Leave a large or invalid message to `ws`, which inflates it again and closes the connection if necessary.
    return undefined
  }
}

/** Limits of client connections over WebSocket and HTTP. */

/** Maximum fragments per message. Each allocates an object, and legitimate clients send only a few. */
export const messageFragmentsMax = 128
/** Maximum network chunks per frame. A frame sent byte by byte would use a hundred times its size in memory. */
export const frameChunksMax = 4_096
/** Shorter WebSocket messages are sent uncompressed: compression would cost more than it saves. */
export const compressedMessageBytesMin = 1_024
/** Number of compressed WebSocket messages cached for other receivers: enough for an 8 MiB document. */
export const compressedMessagesKeptMax = 32
/** How long to wait for the peer to complete the close handshake. */
export const closeMsMax = 5_000
/** An HTTP connection is dropped after this long without a request. */
export const linkIdleMsMax = 30_000
/** Maximum total size of the frames in one HTTP body. A single frame may exceed it. */
export const bodyBytesMax = 1_048_576
/** Maximum size of a frame received from a server over HTTP. */
export const receivedFrameBytesMax = 67_108_864
/** A WebSocket that delivers nothing within this time is considered blocked. */
export const connectMsMax = 10_000

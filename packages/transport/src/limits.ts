/** Limits of connections: name with its unit last, default, reason. */

/** Parts of one message. Each costs an object beside its bytes, and no client of ours or of a browser sends more than a few. */
export const messageFragmentsMax = 128
/** Chunks in which one frame arrives: a message in packets of a byte each would take a hundred times its size in memory. */
export const frameChunksMax = 4_096
/** Shorter WebSocket messages are sent uncompressed: compression would cost more than it saves. */
export const compressedMessageBytesMin = 1_024
/** Compressed WebSocket messages that are kept for other receivers: enough for the frames of an 8 MiB document. */
export const compressedMessagesKeptMax = 32
/** After a connection was closed here the other end has this long to close it, too. */
export const closeMsMax = 5_000
/** A client over HTTP that sends no request for so long has gone. */
export const linkIdleMsMax = 30_000
/** Frames in one request of a connection over HTTP; a single frame may be larger. */
export const bodyBytesMax = 1_048_576
/** The longest frame that is taken from a server over HTTP. */
export const receivedFrameBytesMax = 67_108_864
/** A WebSocket that has delivered nothing by then is taken to be blocked. */
export const connectMsMax = 10_000

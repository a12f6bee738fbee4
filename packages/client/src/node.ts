/** Node.js support for the client: a WebSocket from the `ws` package, compression, and file storage in a folder. */
import { Packer } from '@joinery/sync'
import { nodeCompression } from '@joinery/transport/deflate'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import { WebSocket } from '@joinery/transport/ws'
import { fileFolder } from './files/folder.ts'
import { deviceKeyFile } from './node/device-key-file.ts'

export { deviceKeyFile, fileFolder }

/** Opens a WebSocket with the `ws` package. Pass it to `createClient({ openSocket })`. */
export const openSocket: OpenWebSocket = (url) =>
  new WebSocket(url, { perMessageDeflate: false }) as unknown as WebSocketLike

/** Deflate compression backed by Node.js. Pass it to `createClient({ compression })`. */
export const compression: Packer = new Packer(nodeCompression)

/** Node.js support for the client: a WebSocket for versions before 22, deflate, and file storage in a folder. */
import { Packer } from '@joinery/sync'
import { nodeCompression } from '@joinery/transport/deflate'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import { WebSocket } from '@joinery/transport/ws'
import { fileFolder } from './files/folder.ts'

export { fileFolder }

/** For `createClient({ openSocket })`. */
export const openSocket: OpenWebSocket = (url) =>
  new WebSocket(url, { perMessageDeflate: false }) as unknown as WebSocketLike

/** For `createClient({ compression })`. */
export const compression: Packer = new Packer(nodeCompression)

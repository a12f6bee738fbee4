/** Re-exports the `ws` package in a form that also works in a bundle. Always import `ws` through this file. */
import { loaded } from './plain-ws.ts'

// Must stay below the import above: modules are loaded in this order.

import { createWebSocketStream, WebSocket, WebSocketServer } from 'ws'

loaded()

export type { ServerOptions } from 'ws'
export { createWebSocketStream, WebSocket, WebSocketServer }

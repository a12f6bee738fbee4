/**
 * Bun replaces imports of `ws` with its own implementation, which does not send through the upgraded socket. The server
 * relies on that socket for the order of frames and for backpressure, so it loads the installed package by its path.
 */
import { type WebSocket, WebSocketServer } from './ws.ts'

/** Returns the server class of the `ws` package, or the imported class in a bundle that runs without the package. */
export function serverClass(): typeof WebSocketServer {
  if (process.versions.bun === undefined) return WebSocketServer
  // Static imports would make bundlers try to resolve the path.
  const { existsSync } = process.getBuiltinModule('node:fs')
  const load = process.getBuiltinModule('node:module').createRequire(import.meta.url)
  // Search the folders, because Bun may download a package that it cannot resolve.
  const paths = load.resolve.paths('ws/package.json')?.map((folder) => `${folder}/ws/index.js`)
  const path = paths?.find((candidate) => existsSync(candidate))
  const installed: { WebSocketServer?: typeof WebSocketServer } = path === undefined ? {} : load(path)
  return installed.WebSocketServer ?? WebSocketServer
}

/** Whether a connection uses Bun's implementation, which must write every frame itself. */
export function isBuiltIn(webSocket: WebSocket): boolean {
  return process.versions.bun !== undefined && !(webSocket as { _receiver?: object })._receiver
}

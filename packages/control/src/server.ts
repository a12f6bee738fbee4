/**
 * Serves local commands as HTTP over a Unix socket. Only the owner of the process can access the socket file, so no
 * port or password is needed.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { listenForOwner } from '@joinery/transport/owner-socket'

/** A listening socket through which commands control the running process. */
export interface ControlSocket {
  /** Stops listening and aborts requests in progress. */
  close(): Promise<void>
}

export interface ListenOptions {
  readonly answer: (request: IncomingMessage, response: ServerResponse) => void
  /** Takes over a connection whose first bytes are not HTTP. By default such connections are closed. */
  readonly foreign?: (socket: Socket, firstBytes: Buffer) => void
  /** A connection is closed if it has not sent a complete request within this time. */
  readonly requestMsMax: number
  readonly connectionsMax: number
}

/** Listens on a socket path. The caller owns the store, so any existing socket is left over from a crash. */
export async function listenForControl(
  path: string,
  { answer, foreign, requestMsMax, connectionsMax }: ListenOptions,
): Promise<ControlSocket> {
  const server = createServer(
    { requestTimeout: requestMsMax, headersTimeout: requestMsMax, connectionsCheckingInterval: requestMsMax },
    (request, response) => {
      response.setHeader('connection', 'close')
      answer(request, response)
    },
  )
  const open = new Set<Socket>()
  server.on('connection', (socket: Socket) => {
    open.add(socket)
    socket.once('close', () => open.delete(socket))
  })
  server.on('clientError', (error: Error & { readonly rawPacket?: Buffer }, socket) => {
    if (foreign === undefined || error.rawPacket === undefined || socket.destroyed) socket.destroy()
    else foreign(socket as Socket, error.rawPacket)
  })
  server.maxConnections = connectionsMax
  await listenForOwner(server, path)
  return {
    close() {
      const closed = new Promise<void>((resolve) => void server.close(() => resolve()))
      for (const socket of open) socket.destroy()
      return closed
    },
  }
}

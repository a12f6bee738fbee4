/**
 * Serves local commands as HTTP over a Unix socket. Only the owner of the process can access the socket file, so no
 * port or password is needed.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { listenForOwner } from '@joinery/transport/owner-socket'
import { CONTROL_PROTOCOL } from './version.ts'

/** A listening socket through which commands control the running process. */
export interface ControlSocket {
  /** Stops listening and aborts requests in progress. */
  close(): Promise<void>
}

export interface ListenOptions {
  readonly answer: (request: IncomingMessage, response: ServerResponse) => void
  /** Answers requests that name no protocol version. By default, `answer` does, so that `curl` can be used. */
  readonly answerUnversioned?: ListenOptions['answer']
  /** A connection is closed if it has not sent a complete request within this time. */
  readonly requestMsMax: number
  readonly connectionsMax: number
}

/** Listens on a socket path. The caller owns the store, so any existing socket is left over from a crash. */
export async function listenForControl(
  path: string,
  { answer, answerUnversioned = answer, requestMsMax, connectionsMax }: ListenOptions,
): Promise<ControlSocket> {
  const server = createServer(
    { requestTimeout: requestMsMax, headersTimeout: requestMsMax, connectionsCheckingInterval: requestMsMax },
    (request, response) => {
      response.setHeader('connection', 'close')
      answerUnversioned(request, response)
    },
  )
  server.on('checkExpectation', (request, response) => {
    response.setHeader('connection', 'close')
    if (request.headers.expect === CONTROL_PROTOCOL) answer(request, response)
    else response.writeHead(417).end()
  })
  const open = new Set<Socket>()
  server.on('connection', (socket: Socket) => {
    open.add(socket)
    socket.once('close', () => open.delete(socket))
  })
  server.on('clientError', (_, socket) => socket.destroy())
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

/** The two ways in which a server holds its WebSockets. */
import { HibernatingSockets, type ObjectSocket } from '../../../packages/server/src/cloudflare/sockets.ts'
import type { Sessions } from '../../../packages/server/src/http/sessions.ts'
import type { ServerSocket, SocketListener } from '../runtime/line.ts'
import { ORIGIN } from './schema.ts'

export interface Sockets {
  /** Called whenever the server has started. */
  attach(sessions: Sessions): void
  accept(socket: ServerSocket): SocketListener
  /** Called after an HTTP request that may have changed data. */
  changed(): void
  /** Returns true if the server can now stop without closing its sockets. */
  park(): boolean
}

export function nodeSockets(): Sockets {
  let sessions: Sessions
  return {
    attach(started) {
      sessions = started
    },
    accept({ send, close }) {
      const session = sessions.accept({ waitingBytes: 0, send, close, drop: close }, crypto.randomUUID())
      session.sentBy({ remoteAddress: '127.0.0.1', request: () => new Request(ORIGIN) })
      return { message: (frame) => session.receive(frame), closed: () => session.closed() }
    },
    changed() {},
    park: () => false,
  }
}

export function durableObjectSockets(): Sockets {
  const open = new Set<ObjectSocket>()
  let held: HibernatingSockets
  return {
    attach(sessions) {
      held = new HibernatingSockets({
        getWebSockets: () => [...open],
        acceptWebSocket() {},
        setWebSocketAutoResponse() {},
      })
      held.attach(sessions)
    },
    accept(accepted) {
      const socket = objectSocket(accepted)
      open.add(socket)
      held.accept(new Request(ORIGIN))
      return {
        message: (frame) => held.message(socket, frame.slice().buffer),
        closed() {
          open.delete(socket)
          held.closed(socket)
        },
      }
    },
    changed: () => held.changed(),
    park: () => held.park(),
  }
}

function objectSocket({ send, close }: ServerSocket): ObjectSocket {
  let attachment: unknown = null
  const socket = {
    readyState: 1,
    send,
    close() {
      socket.readyState = 3
      close()
    },
    serializeAttachment(value: unknown) {
      attachment = structuredClone(value)
    },
    deserializeAttachment: () => attachment,
  }
  return socket
}

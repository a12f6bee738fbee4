/** Clients in the same process as the server. They need no port and no authentication. */
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { Access, Sender } from '../access/access.ts'
import type { SyncApp } from '../sync-app.ts'
import { LocalSocket } from './local-socket.ts'

const HOST: Sender = { remoteAddress: undefined, request: () => new Request('http://localhost') }
/** The key id that the policy sees for in-process clients. No stored key has this id. */
const HOST_KEY = 'host'

/** Wraps `access` so that in-process clients are admitted without credentials. */
export function withHost(access: Access): Access {
  return {
    ...access,
    admit: (claim, sender) =>
      sender === HOST && claim.tenant !== undefined
        ? { tenant: claim.tenant, key: HOST_KEY }
        : access.admit(claim, sender),
    admits: (key) => key === HOST_KEY || access.admits(key),
  }
}

export function localSockets({ accept }: SyncApp, newName: () => string): OpenWebSocket {
  return () =>
    new LocalSocket((link) => {
      const session = accept(link, newName())
      session.sentBy(HOST)
      return session
    })
}

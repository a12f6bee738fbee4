/**
 * Disconnects the clients of a page from their servers. It patches prototypes, so that pages without the inspector
 * carry no code for it, and so that it covers sessions created later, such as those of a lazy client.
 */
import { ClientError } from '@joinery/http-client/common'
import { SyncSession } from '@joinery/sync'
import { SyncBackend } from '../client/sync-backend.ts'

const REASON = 'switched offline in the inspector'

/** Fails all HTTP requests, and disconnects each session when it is next used. Returns a function that undoes this. */
export function blockNetwork(): () => void {
  const restoreSessions = blockSessions()
  const restoreRequests = override(SyncBackend.prototype, {
    request: () => Promise.reject(new ClientError('CLIENT_OFFLINE', REASON)),
  })
  return () => {
    restoreSessions()
    restoreRequests()
  }
}

function blockSessions(): () => void {
  const { receive } = SyncSession.prototype
  function disconnect(this: SyncSession): void {
    // The link is private, but a session closes it on receiving an invalid frame.
    receive.call(this, new Uint8Array(1))
    if (this.online) this.disconnected()
  }
  return override(SyncSession.prototype, {
    goodbye: { kind: 'goodbye', code: 'unavailable', message: REASON, retryAfterMs: 0, windowMs: 0 },
    connected: (link) => link.drop(),
    probe: disconnect,
    receive: disconnect,
    send(this: SyncSession) {
      // Deferred, because callers do not expect the session's state to change while they send.
      queueMicrotask(() => disconnect.call(this))
    },
  })
}

function override<T extends object>(prototype: T, members: Partial<T>): () => void {
  const original = Object.getOwnPropertyDescriptors(prototype)
  for (const [name, value] of Object.entries(members)) Object.defineProperty(prototype, name, { value })
  return () => void Object.defineProperties(prototype, original)
}

/** Exposes a server's sessions, so that sockets can reach them without Node's streams. */
import {
  liveSessions as create,
  type Sessions,
  type SessionsOptions,
} from '../../../packages/server/src/http/sessions.ts'

export const sessionsByService = new WeakMap<object, Sessions>()

export function liveSessions(options: SessionsOptions): Sessions {
  const sessions = create(options)
  sessionsByService.set(options.service, sessions)
  return sessions
}

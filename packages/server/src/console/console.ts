/** The part of the console that runs before any request, because it answers the consoles of other servers. */
import type { Sessions } from '../http/sessions.ts'
import type { KeyRing } from '../keys.ts'
import { ConnectionList } from './connections.ts'
import type { ServerConsole } from './endpoint.ts'
import { ServerGroup } from './server-group.ts'

export interface RunningConsole extends ServerConsole {
  readonly connections: ConnectionList
  readonly group: ServerGroup
}

export function startConsole(console: ServerConsole, sessions: Sessions, keys: KeyRing): RunningConsole {
  const parts = { ...console, connections: new ConnectionList(sessions, keys) }
  return { ...parts, group: new ServerGroup(parts) }
}

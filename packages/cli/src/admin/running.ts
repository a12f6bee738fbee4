/** An embedded store that a running server or node has locked. */
import { controlSocketPath } from '@joinery/server'
import { connectAdmin } from '@joinery/server/internal'
import type { StoreUrl } from '@joinery/storage/url'
import { DamagedRecordError, DamagedStoreError, type StoreError } from '@joinery/sync'
import { DamagedDataError } from '../failures/damage.ts'
import { backupSocketPath } from '../nodes/backup-socket.ts'
import type { Environment } from '../process/environment.ts'
import { pathsOf } from './existing-store.ts'
import { filesOpener } from './files-source.ts'
import type { OpenedAdmin, OpenOptions } from './types.ts'

const notices = {
  keyCreated:
    'From now on, every request to the running server requires credentials, such as this key. An embedded server with `authenticate` ignores keys.\n',
}

/** Returns the sockets on which the owner of a store may listen, with undefined for those that cannot exist. */
function socketsOf(paths: readonly string[], { access }: OpenOptions): (string | undefined)[] {
  return [
    ...paths.map(controlSocketPath),
    ...(access === 'read' || access === 'keys' ? paths.map(backupSocketPath) : []),
  ]
}

/** Returns undefined if no process responds on a socket of the store. */
export async function connectToOwner(
  url: StoreUrl,
  options: OpenOptions,
  environment: Environment,
): Promise<OpenedAdmin | undefined> {
  for (const socket of socketsOf(pathsOf(url), options)) {
    const admin = socket && (await connectAdmin(socket))
    if (admin) return { ...admin, notices, openFiles: filesOpener(url, admin, environment), explain, async close() {} }
  }
  return undefined
}

/** Adds the reason to a `STORE_LOCKED` error if the owner of the store cannot have a socket. */
export function explainLock(error: StoreError, url: StoreUrl, options: OpenOptions): StoreError {
  if (!socketsOf(pathsOf(url).slice(0, 1), options).includes(undefined)) return error
  const advice =
    process.platform === 'win32'
      ? 'On Windows, commands cannot reach a running server or node. Stop it, then try again.'
      : "Commands cannot reach a running server if its store's path is longer than 92 bytes, or 87 for a node. Stop the process that uses the store, then try again or move the store to a shorter path."
  return Object.assign(error, { advice })
}

/** Advises to stop the server if its files are damaged: data cannot be salvaged while they are changing. */
function explain(error: unknown): unknown {
  if (!(error instanceof DamagedStoreError) || error instanceof DamagedRecordError) return error
  return new DamagedDataError(
    `the running server cannot read all data: ${error.message}`,
    'Stop the server if it is still running, then rerun this command to read all undamaged data.',
  )
}

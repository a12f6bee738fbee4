/** Listens on a Unix socket that only the user running this process can read or write. */
import { once } from 'node:events'
import { lstat, rm } from 'node:fs/promises'
import type { Server } from 'node:net'

const OWNER_ONLY = 0o177

/** Resolves once the server is listening. The caller holds the directory lock, so an existing socket is stale. */
export async function listenForOwner(server: Server, path: string): Promise<void> {
  await removeLeftover(path)
  const listening = once(server, 'listening')
  // Use the umask so that the socket never exists with wider permissions, even briefly.
  const umask = process.umask(OWNER_ONLY)
  try {
    server.listen(path)
  } finally {
    process.umask(umask)
  }
  await listening
}

/** Removes a stale socket, or the empty file that some tools create in its place when copying a directory. */
async function removeLeftover(path: string): Promise<void> {
  const found = await lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })
  if (found === undefined) return
  const isLeftover = found.isSocket() || (found.isFile() && found.size === 0)
  if (!isLeftover) throw new Error(`${path} exists and is not a socket: move it elsewhere`)
  await rm(path, { force: true })
}

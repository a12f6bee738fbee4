/**
 * A second proof that an embedded store has an owner. SQLite and LevelDB use POSIX locks, which a process loses when it
 * closes any descriptor of the locked file, as after copying it. Reading files cannot release a listening socket, and
 * like a lock it ends with its process and is visible to other containers that share the directory.
 *
 * The file lock still decides between processes that open a store at the same moment.
 */
import { once } from 'node:events'
import { closeSync, existsSync, lstatSync, openSync, realpathSync, rmSync, statSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import type { Store } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'

/** Operating systems limit socket paths to between 103 and 107 bytes. */
const PATH_BYTES_MAX = 103

/** Opens a store unless another owner listens beside its `locked` file, and listens there until it is closed. */
export async function openAsOwner(locked: string, open: () => Promise<Store>): Promise<Store> {
  // Locks on Windows belong to their handle, and cannot be lost.
  if (process.platform === 'win32') return await open()
  if (existsSync(locked) && (await hasOwner(locked))) {
    throw new StoreError('STORE_LOCKED', `${locked} is locked: the store is already open`)
  }
  const store = await open()
  const release = await listenBeside(locked).catch(() => {
    // The file lock alone protects a store whose file system is full or has no sockets, and it must stay readable.
  })
  const close = store.close.bind(store)
  let closed: Promise<void> | undefined
  store.close = () => {
    closed ??= close().finally(() => release?.())
    return closed
  }
  return store
}

interface SocketPath {
  readonly path: string
  /** Call this once the path is out of use. */
  close(): void
}

/** The name has the file's inode, so that a store that replaces a deleted one does not count as owned. */
function socketBeside(locked: string): SocketPath {
  const directory = dirname(realpathSync(locked))
  const name = `.joinery-owner-${statSync(locked, { bigint: true }).ino.toString(36)}`
  const path = join(directory, name)
  if (Buffer.byteLength(path) <= PATH_BYTES_MAX) return { path, close() {} }
  // On Linux, an open directory has a short path. Elsewhere, this one does not exist.
  const descriptor = openSync(directory, 'r')
  return { path: `/proc/self/fd/${descriptor}/${name}`, close: () => closeSync(descriptor) }
}

const isSocket = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSocket() === true

async function hasOwner(locked: string): Promise<boolean> {
  const beside = socketBeside(locked)
  try {
    if (!isSocket(beside.path)) return false
    const socket = connect(beside.path)
    await once(socket, 'connect')
    socket.destroy()
    return true
  } catch (error) {
    // A busy owner's queue of connections can be full. Any other failure leaves the decision to the file lock.
    return (error as NodeJS.ErrnoException).code === 'EAGAIN'
  } finally {
    beside.close()
  }
}

/** Returns a function that stops listening. The caller has the file lock, so an existing socket is stale. */
async function listenBeside(locked: string): Promise<() => void> {
  const beside = socketBeside(locked)
  const server = createServer((socket) => socket.destroy()).unref()
  const release = (): void => {
    server.close()
    beside.close()
  }
  try {
    if (isSocket(beside.path)) rmSync(beside.path)
    // Any user may connect, because a connection reveals only that there is an owner.
    await once(server.listen({ path: beside.path, exclusive: true, writableAll: true }), 'listening')
    return release
  } catch (error) {
    release()
    throw error
  }
}

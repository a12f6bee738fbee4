/** Collects the frames for a socket until the next tick, so that those of many documents share one system call. */
import type { Writable } from 'node:stream'

/** In a large broadcast, the first sockets are written to while the frames for the others are still being made. */
export const CORKED_SOCKETS_MAX = 8

const corked: Writable[] = []

export function corkForTick(socket: Writable): void {
  if (socket.writableCorked > 0) return
  if (corked.length === 0) process.nextTick(release)
  else if (corked.length === CORKED_SOCKETS_MAX) release()
  corked.push(socket)
  socket.cork()
}

function release(): void {
  for (const socket of corked.splice(0)) socket.uncork()
}

/**
 * Monitors open connections, including upgraded ones, and closes those whose clients send nothing or stop reading.
 * Unread data stays in this process's memory. Each response, stream and session has its own limit, but thousands of
 * them add up, so there is also a total limit. Above it, the connections with the most unread data are closed.
 */
import type { Socket } from 'node:net'
import type { Link } from '@joinery/sync'
import type { HttpLimits } from './limits.ts'

export interface ConnectionsOptions {
  readonly limits: Pick<HttpLimits, 'unreadBytesMax' | 'idleTimeoutMs' | 'headersTimeoutMs'>
  /** Returns the current time in milliseconds. */
  readonly now: () => number
  /** Called with the number of connections that were forcibly closed. */
  readonly onCutOff: (count: number) => void
}

/** A client without a socket of its own, such as a sync session over plain HTTP requests. */
type Reader = Pick<Link, 'waitingBytes' | 'drop'>

export interface Connections {
  /** The total number of bytes that clients had not yet read at the last check. */
  readonly unreadBytes: number
  /** Also counts unread bytes for clients without a socket. `readers` is called at each check. */
  include(readers: () => Iterable<Reader>): void
  close(): void
}

export interface WatchedConnections extends Connections {
  /** Watches a connection until it closes. */
  readonly watch: (socket: Socket) => void
}

/** Check interval, short enough that unread data cannot grow far beyond the limit between checks. */
const LOOK_MS = 250

interface Watched {
  readonly sinceMs: number
  /** The number of bytes that the client has not read yet. */
  unread: number
  /** The number of bytes that the client has read, and when that count last changed. */
  taken: number
  takenMs: number
}

export function watchConnections({ limits, now, onCutOff }: ConnectionsOptions): WatchedConnections {
  const watched = new Map<Socket, Watched>()
  let others: () => Iterable<Reader> = () => []
  let total = 0
  const look = (): void => {
    const nowMs = now()
    total = 0
    let cut = 0
    for (const [socket, about] of watched) {
      update(socket, about, nowMs)
      // Close connections that never start a request. Node times out only incomplete requests.
      if (socket.bytesRead === 0 && nowMs - about.sinceMs > limits.headersTimeoutMs) socket.destroy()
      // Close connections whose client has stopped reading. Node has no timeout for upgraded connections.
      else if (nowMs - about.takenMs > limits.idleTimeoutMs) {
        socket.destroy()
        cut += 1
      } else total += about.unread
    }
    for (const { waitingBytes } of others()) total += waitingBytes
    for (const { unread, cutOff } of total > limits.unreadBytesMax ? worstFirst(watched, others()) : []) {
      if (total <= limits.unreadBytesMax) break
      cutOff()
      total -= unread
      cut += 1
    }
    if (cut > 0) onCutOff(cut)
  }
  const timer = setInterval(look, LOOK_MS).unref()
  return {
    get unreadBytes() {
      return total
    },
    include(readers) {
      others = readers
    },
    watch(socket) {
      const nowMs = now()
      watched.set(socket, { sinceMs: nowMs, unread: 0, taken: 0, takenMs: nowMs })
      socket.once('close', () => watched.delete(socket))
    },
    close: () => clearInterval(timer),
  }
}

function update(socket: Socket, about: Watched, nowMs: number): void {
  about.unread = socket.writableLength
  if (about.unread === 0) {
    // Usually the client has read everything, so there is no need to compute `bytesWritten`.
    about.takenMs = nowMs
    return
  }
  const taken = socket.bytesWritten - about.unread
  if (taken !== about.taken) about.takenMs = nowMs
  about.taken = taken
}

interface Debtor {
  readonly unread: number
  readonly cutOff: () => void
}

function worstFirst(watched: ReadonlyMap<Socket, Watched>, others: Iterable<Reader>): Debtor[] {
  const debtors: Debtor[] = []
  for (const [socket, { unread }] of watched) {
    if (!socket.destroyed) debtors.push({ unread, cutOff: () => socket.destroy() })
  }
  for (const reader of others) debtors.push({ unread: reader.waitingBytes, cutOff: () => reader.drop() })
  return debtors.sort((a, b) => b.unread - a.unread)
}

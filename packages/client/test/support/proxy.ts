/** A TCP proxy before a server, to cut the line, and to lose answers to requests that the server has carried out. */
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export interface CuttableLine {
  readonly url: string
  /** Closes all connections and refuses new ones. */
  cut(): void
  restore(): void
  /** Connections that are open carry nothing any more, and nobody is told; nor do new ones until `restore`. */
  silence(): void
  /** From now on WebSockets do not get through, as at some proxies. */
  blockWebSockets(): void
  /** How many of the next answers are dropped, after the server has sent them in full. */
  loseAnswers(count: number): void
  /** Sends what comes later to another port. */
  redirect(port: number): void
  readonly lost: number
  /** Connections that were opened during a silence. */
  readonly unanswered: number
  /** Bytes that clients have sent through it. */
  readonly sentBytes: number
  close(): Promise<void>
}

/** @param onData sees the bytes of both directions. */
export async function startProxy(targetPort: number, onData?: (chunk: Buffer) => void): Promise<CuttableLine> {
  const sockets = new Set<Socket>()
  /** Makes each connection a dead one. */
  const lines = new Set<() => void>()
  let port = targetPort
  let isCut = false
  let isSilent = false
  let blocksWebSockets = false
  let toLose = 0
  let lost = 0
  let unanswered = 0
  let sentBytes = 0
  const server = createServer((socket) => {
    if (isCut) {
      socket.destroy()
      return
    }
    if (isSilent) {
      unanswered += 1
      sockets.add(socket)
      socket.on('error', () => undefined)
      return
    }
    const upstream = connect(port, '127.0.0.1')
    let isDead = false
    lines.add(() => {
      isDead = true
    })
    for (const one of [socket, upstream]) {
      sockets.add(one)
      if (onData) one.on('data', onData)
      one.on('close', () => sockets.delete(one))
      one.on('error', () => undefined)
    }
    socket.on('data', (chunk) => {
      if (isDead) return
      sentBytes += chunk.length
      if (blocksWebSockets && /upgrade: websocket/i.test(chunk.toString('latin1'))) socket.destroy()
      else if (!upstream.write(chunk)) {
        socket.pause()
        upstream.once('drain', () => socket.resume())
      }
    })
    upstream.on('data', (chunk) => {
      if (isDead) return
      if (toLose > 0) {
        toLose -= 1
        lost += 1
        // The request is carried out, and the client will never know from this connection.
        socket.destroy()
        upstream.destroy()
      } else socket.write(chunk)
    })
    socket.on('close', () => upstream.destroy())
    upstream.on('close', () => socket.destroy())
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cut() {
      isCut = true
      for (const socket of sockets) socket.destroy()
    },
    restore() {
      isCut = false
      isSilent = false
    },
    silence() {
      isSilent = true
      for (const die of lines) die()
      lines.clear()
    },
    blockWebSockets() {
      blocksWebSockets = true
    },
    loseAnswers(count) {
      toLose = count
    },
    redirect(to) {
      port = to
    },
    get unanswered() {
      return unanswered
    },
    get lost() {
      return lost
    },
    get sentBytes() {
      return sentBytes
    },
    close: () =>
      new Promise((resolve) => {
        for (const socket of sockets) socket.destroy()
        server.close(() => resolve())
      }),
  }
}

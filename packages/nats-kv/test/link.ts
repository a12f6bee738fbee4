/** A connection to a server that can be blocked and cut. Messages on their way are lost, as with an unplugged cable. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export interface Link {
  readonly url: string
  /** Holds back all further messages of the server. */
  hold(): void
  /** Delivers the messages that were held back. */
  release(): void
  /** Closes all connections, and allows new ones. */
  cut(): void
  close(): Promise<void>
}

export async function startLink(target: string): Promise<Link> {
  const { port: targetPort } = new URL(target)
  const sockets = new Set<Socket>()
  let held: (() => void)[] | undefined
  const server = createServer((client) => {
    const upstream = connect(Number(targetPort), '127.0.0.1')
    client.pipe(upstream)
    upstream.on('data', (data) => {
      if (held === undefined) client.write(data)
      else held.push(() => client.write(data))
    })
    for (const [socket, other] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(socket)
      socket.on('error', () => {})
      socket.on('close', () => {
        sockets.delete(socket)
        other.destroy()
      })
    }
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const cut = (): void => {
    held = undefined
    for (const socket of sockets) socket.destroy()
  }
  return {
    url: `nats://127.0.0.1:${(server.address() as AddressInfo).port}`,
    hold() {
      held ??= []
    },
    release() {
      for (const write of held ?? []) write()
      held = undefined
    },
    cut,
    async close() {
      const closed = once(server, 'close')
      server.close()
      cut()
      await closed
    },
  }
}

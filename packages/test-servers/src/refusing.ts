/** A server that drops every connection, for testing failures or asserting that no connection is attempted. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'

export interface RefusingServer {
  /** Host and port. */
  readonly address: string
  /** The number of connections received. */
  readonly asked: number
  close(): Promise<void>
}

export async function startRefusing(): Promise<RefusingServer> {
  let asked = 0
  const server = createServer((socket) => {
    asked += 1
    socket.on('error', () => {
      // Ignore errors: the socket is destroyed on purpose.
    })
    socket.destroy()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    get asked() {
      return asked
    },
    close: async () => {
      server.close()
      await once(server, 'close')
    },
  }
}

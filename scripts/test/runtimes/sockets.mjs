/** A WebSocket server that runs the action named by the query. */
import { randomBytes } from 'node:crypto'
import { createServer } from 'node:http'

const lib = import.meta.resolve('joinery/package.json').replace('package.json', 'lib/')
// No entry point exports this module.
const { acceptWebSockets } = await import(new URL('transport/dist/websocket-server.js', lib).href)

const actions = {
  goodbye(link) {
    for (const size of [1, 100_000, 2]) link.send(new Uint8Array(size))
    link.close(1008)
  },
  fill(link) {
    const incompressible = randomBytes(1_000_000)
    for (let count = 0; count < 32; count++) link.send(incompressible)
    setImmediate(() => console.log(`waiting: ${link.waitingBytes > 1_000_000}`))
  },
  async stop() {
    sockets.terminate()
    await sockets.closed()
    server.close()
  },
}

const server = createServer()
const sockets = acceptWebSockets(server, {
  path: '/',
  messageBytesMax: 1_000,
  newId: () => 'id',
  check() {},
  onConnection: (link, _, { url }) => ({
    receive: () => actions[url.slice(2)](link),
    drained: () => link.close(1000),
    pinged() {},
    closed() {},
  }),
})
server.listen(Number(process.argv[2]), '127.0.0.1', () => console.log('listening'))

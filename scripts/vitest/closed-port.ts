/**
 * An address that refuses connections, and that no other program listens on. Node cannot bind a TCP port without
 * listening, so this holds the port as the local end of an idle connection.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'

const host = '127.0.0.1'
const server = createServer((socket) => socket.unref()).listen(0, host)
await once(server, 'listening')
const holder = connect({ host, port: (server.address() as AddressInfo).port, localAddress: host })
await Promise.all([once(holder, 'connect'), once(server, 'connection')])
holder.unref()
server.close()

export const closedAddress: string = `${host}:${holder.localPort}`
export const closedUrl: string = `http://${closedAddress}`

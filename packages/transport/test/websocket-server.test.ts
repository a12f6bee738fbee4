/**
 * What a server writes to clients that read slowly: connections over a stream whose writes end when the test says so.
 */
import type { IncomingMessage } from 'node:http'
import { Duplex } from 'node:stream'
import type { Link } from '@joinery/sync'
import { expect, test } from 'vitest'
import { webSocketUpgrades } from '../src/websocket-server.ts'

const MESSAGE = [0x82, 0x81, 0, 0, 0, 0, 7]
const PING = [0x89, 0x80, 0, 0, 0, 0]
const PONG = Buffer.from([0x8a, 0])

/** @param receive answers a message */
function connect(receive: (link: Link) => void = () => {}) {
  const writing: (() => void)[] = []
  const written: Buffer[] = []
  const socket = new Duplex({
    read() {},
    write(chunk: Buffer, _, done) {
      written.push(chunk)
      writing.push(done)
    },
  })
  let link: Link | undefined
  let drained = 0
  const { upgrade } = webSocketUpgrades({
    path: '/sync',
    messageBytesMax: 1_000,
    newId: () => 'request',
    check: () => undefined,
    onConnection(opened) {
      link = opened
      const count = (): void => {
        drained += 1
      }
      return { receive: () => receive(opened), pinged() {}, drained: count, closed() {} }
    },
  })
  const headers = {
    upgrade: 'websocket',
    'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    'sec-websocket-version': '13',
  }
  upgrade({ method: 'GET', url: '/sync', headers } as unknown as IncomingMessage, socket, Buffer.alloc(0))
  return {
    ...{ socket, written, link: link as Link },
    drained: () => drained,
    /** The client reads what was written first. */
    async read(): Promise<void> {
      writing.shift()?.()
      await turn()
    },
  }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

test('a sender that waits hears that there is room, also if short frames go on leaving', async () => {
  const { link, read, drained } = connect()
  await read()
  for (const length of [5_000, 10]) link.send(new Uint8Array(length))
  await turn()
  await read()
  // One is always under way.
  for (let i = 0; i < 5; i += 1) {
    link.send(new Uint8Array(10))
    await turn()
    await read()
  }
  expect(drained()).toBeGreaterThan(0)
})

test('a ping is answered that comes with a message', async () => {
  const { socket, read, written } = connect((link) => link.send(new Uint8Array(10)))
  await read()
  socket.push(Buffer.from([...MESSAGE, ...PING]))
  for (let i = 0; i < 5; i += 1) await read()
  expect(written).toContainEqual(PONG)
})

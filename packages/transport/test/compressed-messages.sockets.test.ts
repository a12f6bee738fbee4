/** Browsers get large messages compressed by the WebSocket extension. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import zlib from 'node:zlib'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type ClientOptions, WebSocket } from 'ws'
import { CompressedMessages } from '../src/compressed-messages.ts'
import { acceptWebSockets } from '../src/websocket-server.ts'

const CHROME = 'Mozilla/5.0 (X11) AppleWebKit/537.36 Chrome/140.0 Safari/537.36'
const MESSAGE_BYTES_MAX = 300_000
/** Like browsers, which also compress the shortest messages. */
const ALWAYS = { perMessageDeflate: { threshold: 0 } }

/** Bytes that compress to a little more than half. */
const digits = (length: number): Buffer => Buffer.from(randomBytes(length).toString('hex').slice(0, length))

/** A connection to a server that sends each message back. */
async function connect(agent: string, options: ClientOptions = {}) {
  const server = createServer()
  const acceptor = acceptWebSockets(server, {
    path: '/sync',
    messageBytesMax: MESSAGE_BYTES_MAX,
    newId: () => 'request',
    check: () => undefined,
    onConnection: (link) => ({ receive: (frame) => link.send(frame), pinged() {}, drained() {}, closed() {} }),
  })
  onTestFinished(() => {
    acceptor.terminate()
    server.close()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const socket = new WebSocket(`ws://127.0.0.1:${port}/sync`, { ...options, headers: { 'user-agent': agent } })
  const [[wire]] = await Promise.all([once(server, 'connection'), once(socket, 'open')])
  const received: Buffer[] = []
  socket.on('message', (data: Buffer) => received.push(data))
  /** Resolves to the number of bytes that the server has sent. */
  async function echo(sent: readonly Buffer[]): Promise<number> {
    for (const message of sent) socket.send(message)
    await expect.poll(() => received.length).toBe(sent.length)
    expect(received.map((message, i) => message.equals(sent[i]!))).not.toContain(false)
    return (wire as Socket).bytesWritten
  }
  return { socket, echo }
}

test.each([
  ['Chrome', true, CHROME, {}],
  ['Firefox', true, 'Mozilla/5.0 (X11) Gecko/20100101 Firefox/140.0', {}],
  ['Safari', false, 'Mozilla/5.0 (Macintosh) AppleWebKit/605.1.15 Version/18.0 Safari/605.1.15', {}],
  ['Chrome on iOS', false, 'Mozilla/5.0 (iPhone) AppleWebKit/605.1.15 CriOS/140.0 Safari/604.1', {}],
  ['a program', false, 'node', {}],
  ['a proxy that removes the offer', false, CHROME, { perMessageDeflate: false }],
  ['a proxy with a small window', false, CHROME, { perMessageDeflate: { serverMaxWindowBits: 10 } }],
])('%s gets compressed messages: %s', async (_name, isCompressed, agent, options) => {
  const { echo } = await connect(agent, options)
  expect((await echo([Buffer.alloc(100_000)])) < 2_000).toBe(isCompressed)
})

test('compressed and plain messages of all lengths arrive whole and in order', async () => {
  const { echo } = await connect(CHROME, ALWAYS)
  const lengths = [0, 1_023, 1_024, 5, 16_385, 200_000, 7]
  const sent = lengths.flatMap((length) => [digits(length), randomBytes(length), Buffer.alloc(length), digits(length)])
  expect(await echo(sent)).toBeLessThan(0.6 * Buffer.concat(sent).length)
})

test('small messages are decompressed without a stream', async () => {
  const streams = vi.spyOn(zlib, 'createInflateRaw')
  onTestFinished(() => streams.mockRestore())
  const { echo } = await connect(CHROME, ALWAYS)
  await echo(Array.from({ length: 300 }, (_, i) => (i % 2 === 0 ? digits(i) : randomBytes(i))))
  expect(streams).not.toHaveBeenCalled()
})

test('the fragments of a compressed message are joined', async () => {
  const { socket } = await connect(CHROME, ALWAYS)
  for (const parts of [[digits(50), digits(50)], [digits(20)], [digits(5_000), digits(9), digits(9)]]) {
    for (const part of parts) socket.send(part, { fin: part === parts.at(-1) })
    expect((await once(socket, 'message'))[0]).toEqual(Buffer.concat(parts))
  }
})

test('the size limit applies to a received message after decompression', async () => {
  const { socket } = await connect(CHROME)
  expect(socket.extensions).toBe('permessage-deflate')
  socket.send(Buffer.alloc(MESSAGE_BYTES_MAX + 1))
  expect((await once(socket, 'close'))[0]).toBe(1009)
})

test('equal frames share a message until many others have followed', () => {
  const messages = new CompressedMessages()
  const frame = digits(2_000)
  const first = messages.of(frame)
  messages.of(digits(2_000))
  expect(messages.of(Buffer.from(frame))).toBe(first)
  for (let i = 0; i < 100; i += 1) messages.of(digits(2_000))
  expect(messages.of(frame)).not.toBe(first)
})

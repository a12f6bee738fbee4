/** A client and a server of different protocol versions say what to upgrade, and no edit is lost. */
import { defineSchema, text } from '@joinery/core'
import { type ClientFrame, decodeClientFrame, encodeFrame, features, protocolVersion } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import { client } from '../../../client/test/live/support.ts'
import { startServer } from './harness.ts'
import { hello, openRaw } from './raw-client.ts'

test.each([
  ['an older client', { versions: [1, 10] }, 'unsupported_version', 'upgrade Joinery in the application'],
  ['one with a long token', { versions: [1, 10], features: features.auth }, 'unavailable', 'upgrade Joinery in the'],
  ['a newer client', { versions: [12, 12] }, 'unsupported_version', 'upgrade the server'],
])('the server tells %s what to upgrade', async (_, members, code, advice) => {
  const raw = await openRaw((await startServer()).wsUrl)
  raw.send({ ...hello('anna'), ...members } as ClientFrame)
  expect(await raw.end()).toBe(1008)
  expect(raw.heard).toMatchObject([{ kind: 'goodbye', code, message: expect.stringContaining(advice) }])
})

test('a client keeps its edits at an older server, and sends them once that is upgraded', async () => {
  const offered: unknown[] = []
  const older = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  onTestFinished(() => older.close())
  older.on('connection', (socket) =>
    socket.once('message', (bytes: Buffer) => {
      offered.push(decodeClientFrame(bytes))
      const message = 'expected protocol version 1 to 10'
      socket.send(encodeFrame({ kind: 'goodbye', code: 'unsupported_version', message, retryAfterMs: 0, windowMs: 0 }))
      socket.close(1008)
    }),
  )
  await new Promise((resolve) => older.once('listening', resolve))
  const { server, wsUrl } = await startServer()
  let address = `ws://127.0.0.1:${(older.address() as { port: number }).port}`
  const schema = defineSchema({ body: text() })
  const anna = client(server.url, 'anna', { openSocket: () => new WebSocket(address) as never })
  const doc = anna.open('note', schema)
  await doc.ready
  doc.change(({ body }) => body.insert(0, 'kept'))
  await expect
    .poll(() => anna.status.lastError)
    .toMatchObject({ code: 'CLIENT_REFUSED', message: expect.stringContaining('upgrade the server') })
  expect(offered[0]).toMatchObject({ versions: [protocolVersion, protocolVersion] })
  address = wsUrl
  await doc.saved()
  const other = client(server.url, 'ben').open('note', schema)
  await other.loaded
  expect(other.root.body.toString()).toBe('kept')
})

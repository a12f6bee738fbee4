import { once } from 'node:events'
import { connect } from 'node:net'
import { defineSchema, lww } from '@joinery/core'
import { expect, it } from 'vitest'
import { type ServerMetrics, serverMetrics } from '../../src/metrics/metrics.ts'
import { connectClient, startServer } from './harness.ts'

async function bytes(metrics: ServerMetrics, kind: 'network' | 'session') {
  const text = await metrics.text()
  const read = (direction: string): number =>
    Number(new RegExp(`joinery_${kind}_bytes_total\\{direction="${direction}"\\} (\\d+)`).exec(text)?.[1])
  return { sent: read('sent'), received: read('received') }
}

it('counts each byte of a connection once, while it is open and after it has closed', async () => {
  const metrics = serverMetrics()
  const { server } = await startServer({ metrics })
  const socket = connect(server.port, server.host)
  socket.write('GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n')
  await once(socket, 'data')
  expect((await bytes(metrics, 'network')).received).toBe(socket.bytesWritten)
  socket.write('GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n')
  await once(socket.resume(), 'close')
  expect(await bytes(metrics, 'network')).toEqual({ sent: socket.bytesRead, received: socket.bytesWritten })
  expect(await bytes(metrics, 'session')).toEqual({ sent: 0, received: 0 })
})

it('counts the frames of sessions, which are part of the network traffic', async () => {
  const metrics = serverMetrics()
  const { wsUrl } = await startServer({ metrics })
  const client = connectClient(wsUrl, 'anna')
  const followed = client.follow('a', defineSchema({ title: lww<string>() }))
  const doc = await followed.opened()
  const before = await bytes(metrics, 'session')
  doc.change((root) => root.title.set('x'))
  await followed.saved()
  const [session, network] = [await bytes(metrics, 'session'), await bytes(metrics, 'network')]
  for (const direction of ['sent', 'received'] as const) {
    expect(session[direction]).toBeGreaterThan(before[direction])
    expect(network[direction]).toBeGreaterThan(session[direction])
  }
  client.connection.close()
})

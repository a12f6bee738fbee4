/** The position of a client that writes alone follows its saved edits, so a reconnect does not download them. */
import { Doc, defineSchema, encodeBundle, readBundle, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import type { ClientFrame } from '@joinery/sync'
import { expect, it } from 'vitest'
import { connectClient, openSocket, startServer, type TestServer, until } from './harness.ts'
import { hello, openRaw, subscribe } from './raw-client.ts'

const schema = defineSchema({ body: text() })
const LONG = 'x'.repeat(10_000)

async function author(first: TestServer, node: string) {
  let server = first
  let socket: ReturnType<typeof openSocket> | undefined
  const received: Uint8Array[] = []
  const open = () => {
    socket = openSocket(server.wsUrl)
    return socket
  }
  let wasConnecting = false
  const onStatus = (): void => {
    wasConnecting ||= followed.state === 'connecting'
  }
  const onUpdate = (payload: Uint8Array) => received.push(payload)
  const followed = connectClient(first.wsUrl, node, { open }).follow('note', schema, {}, { onUpdate, onStatus })
  const doc = await followed.opened()
  return {
    doc,
    followed,
    received,
    write(words: string): Promise<void> {
      doc.change(({ body }) => body.insert(0, words))
      return followed.saved()
    },
    /** Resolves to the bytes of the payloads that the client needed to catch up. */
    async reconnect(to = first): Promise<number> {
      server = to
      wasConnecting = false
      received.length = 0
      socket?.close()
      await until(() => wasConnecting && followed.state === 'live', 'reconnected')
      return Buffer.concat(received).length
    },
  }
}

it('a large edit is not downloaded again', async () => {
  const anna = await author(await startServer(), 'anna')
  await anna.write(LONG)
  expect(await anna.reconnect()).toBeLessThan(10)
})

it('typing moves the position now and then, also past a compaction', async () => {
  const server = await startServer({ serviceLimits: { historyVersionsMin: 50 } })
  const anna = await author(server, 'anna')
  await anna.write(LONG)
  for (let i = 0; i < 200; i += 1) await anna.write('a')
  await expect.poll(() => server.store.snapshot({ tenant: 'acme', id: 'note' })).toBeDefined()
  expect(anna.received.length).toBeLessThan(20)
  expect(await anna.reconnect()).toBeLessThan(2_048)
})

it('a store that was set back and written past the position gets the lost edits, and sends its own', async () => {
  const server = await startServer()
  const anna = await author(server, 'anna')
  await anna.write('first')
  const key = { tenant: 'acme', id: 'note' }
  const { incarnation, attributes } = (await server.store.head(key))!
  const entries = await server.store.log(key, { after: 0, limit: 1 })
  const store = Object.defineProperty(memoryStore(), 'identity', { value: server.store.identity })
  await store.commit({ key, kind: 'begin', expectedVersion: 0, incarnation, attributes, entries })
  await anna.write(LONG)
  await expect.poll(() => anna.followed.position?.version).toBe(2)
  const restored = await startServer({ store })
  const ben = await author(restored, 'ben')
  for (const word of ['b', 'e', 'n']) await ben.write(word)
  await anna.reconnect(restored)
  await expect.poll(() => [anna, ben].map(({ doc }) => doc.root.body.length)).toEqual([10_008, 10_008])
})

it('an empty update moves the position past them', async () => {
  const client = await openRaw((await startServer()).wsUrl)
  const actor = newActor('anna')
  client.send(hello('anna'))
  client.send({ ...subscribe('note'), actor: actor.id } as ClientFrame)
  const { handle } = await client.next('subscribed')
  const change = new Doc({ actor, incarnation: 'life', schema }).change(({ body }) => body.insert(0, LONG))
  const payload = encodeBundle([change!])
  client.send({ kind: 'changes', handle, batch: 1, tellReceived: false, restart: false, payload })
  await client.next('ack')
  client.send({ kind: 'ping', nonce: 1 })
  await client.next('pong')
  const updates = client.heard.filter((frame) => frame.kind === 'update')
  expect(updates.map((each) => ({ version: each.version, changes: readBundle(each.payload) }))).toEqual([
    { version: 1, changes: [] },
  ])
})

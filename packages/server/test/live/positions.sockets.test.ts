/**
 * What docs/protocol/sync.md promises to a client that comes back: whatever it names as here, it is sent all that it
 * lacks, or told.
 */
import { Doc, defineSchema, encodeBundle, readBundle, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import type { ClientFrame, From } from '@joinery/sync'
import { describe, expect, it } from 'vitest'
import { startServer, type TestServer } from './harness.ts'
import { hello, openRaw, type RawClient, subscribe } from './raw-client.ts'

const schema = defineSchema({ value: text() })

const batch = (handle: number, number: number, bytes: Uint8Array): ClientFrame => ({
  kind: 'changes',
  handle,
  batch: number,
  tellReceived: false,
  restart: false,
  payload: bytes,
})

interface Author {
  readonly client: RawClient
  readonly handle: number
  readonly doc: Doc<{ value: ReturnType<typeof text> }>
  /** Writes, and waits until it is stored. */
  write(words: string): Promise<number>
}

async function author({ wsUrl }: TestServer, node: string, window = 1_048_576): Promise<Author> {
  const client = await openRaw(wsUrl)
  const actor = newActor(node)
  client.send(hello(node), { ...subscribe('note'), type: 'text', actor: actor.id, window } as ClientFrame)
  const { handle } = await client.next('subscribed')
  const doc = new Doc({ actor, incarnation: 'life', schema })
  let number = 0
  return {
    client,
    handle,
    doc,
    async write(words) {
      number += 1
      client.send(
        batch(handle, number, encodeBundle([doc.change(({ value }) => value.insert(0, words)) as Uint8Array])),
      )
      return (await client.next('ack')).version
    },
  }
}

/** The versions that somebody is sent who says what is here. */
async function caughtUp(server: TestServer, from: From, resume?: { transfer: string; offset: number }) {
  const client = await openRaw(server.wsUrl)
  client.send(hello('late'), { ...subscribe('note'), type: 'text', from, resume } as ClientFrame)
  await client.next('synced')
  return client.heard.flatMap((frame) => (frame.kind === 'update' ? readBundle(frame.payload) : []))
}

const position = (server: TestServer, version: number, incarnation = 'life'): From => ({
  by: 'position',
  storeId: server.store.identity.storeId,
  incarnation,
  version,
})

describe('a client that goes on from the version of an ack', () => {
  it('gets what others had stored before its own change, and it was not sent yet', async () => {
    // So little may be under way to her that the last of his changes waits.
    const server = await startServer({ sessionLimits: { frameBytesMax: 4_096 } })
    const ben = await author(server, 'ben')
    await ben.write('x'.repeat(2_500))
    const anna = await author(server, 'anna', 1)
    await anna.client.next('update')
    for (const word of ['y', 'z']) await ben.write(word.repeat(2_500))
    await anna.client.next('update')
    const acked = await anna.write('mine')
    expect((await caughtUp(server, position(server, acked))).length).toBeGreaterThanOrEqual(2)
    expect(acked).toBe(2)
  })

  it('is at its own change where nobody else wrote', async () => {
    const ben = await author(await startServer(), 'ben')
    expect([await ben.write('a'), await ben.write('b')]).toEqual([1, 2])
  })
})

it('a transfer is gone on with only by who has what came before it', async () => {
  const server = await startServer()
  const ben = await author(server, 'ben')
  for (const word of ['a', 'b', 'c', 'd']) await ben.write(word)
  expect(await caughtUp(server, position(server, 2))).toHaveLength(2)
  const resume = { transfer: 'life/2-4', offset: 0 }
  expect(await caughtUp(server, position(server, 2), resume)).toHaveLength(2)
  expect(await caughtUp(server, position(server, 1), resume), 'the second change is lacking, too').toHaveLength(3)
})

it('another incarnation is answered with the one that is there, and the subscription ends', async () => {
  const server = await startServer()
  await (await author(server, 'ben')).write('a')
  const client = await openRaw(server.wsUrl)
  const from = position(server, 1, 'another')
  client.send(hello('late'), { ...subscribe('note'), type: 'text', from } as ClientFrame)
  expect(await client.next('subscribed')).toMatchObject({ incarnation: 'life' })
  expect(await client.next('closed')).toMatchObject({ code: 'incarnation_mismatch' })
  client.send({ ...subscribe('note', 2), type: 'text' } as ClientFrame)
  expect(await client.next('synced')).toMatchObject({ version: 1 })
})

it('the actor that writes is one of the node of hello', async () => {
  const client = await openRaw((await startServer()).wsUrl)
  client.send(hello('anna'), { ...subscribe('note'), actor: newActor('ben').id } as ClientFrame)
  expect(await client.next('refused')).toMatchObject({ batch: 0, code: 'permission_denied', retryAfterMs: 0 })
})

it('a change that cannot be read is refused, and the connection stays', async () => {
  const { client, handle, write } = await author(await startServer(), 'ben')
  await write('a')
  client.send(batch(handle, 2, Uint8Array.of(0x15, 1, 1, 0x13)), { kind: 'ping', nonce: 3 })
  expect(await client.next('refused')).toMatchObject({ batch: 2, accepted: 0, code: 'malformed' })
  expect(await client.next('pong')).toMatchObject({ nonce: 3 })
})

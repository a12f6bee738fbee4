import { expect, it } from 'vitest'
import { encodeFrame, Packer, ServerSession } from '../../src/index.ts'
import type { ExtensionSubscriber } from '../../src/internal.ts'
import { decodeAnyServerFrame } from '../../src/session/wire/frame-codec.ts'
import { TestHost, turn } from './host.ts'

/** Subscribes to a document of a host that echoes the messages of channel 9. */
async function subscribed(version: number) {
  const host = new TestHost()
  const document = host.document('t', 'd')
  const heard: object[] = []
  const ends: unknown[] = []
  const echo = (subscriber: ExtensionSubscriber) => ({
    receive: subscriber.send,
    ended(code: unknown) {
      ends.push(code)
      subscriber.send(Uint8Array.of(0))
    },
  })
  const session = new ServerSession({
    name: 's',
    scheduler: host.time,
    packer: new Packer({ deflate: (bytes) => bytes, inflate: (bytes) => bytes }),
    link: { waitingBytes: 0, send: (bytes) => heard.push(decodeAnyServerFrame(bytes)), close() {}, drop() {} },
    host: {
      storeId: 'store',
      admit: async (hello) => hello,
      open: async () => ({ document, known: 0, knownCheck: 0, isLacking: false }),
    },
    extensions: { 9: echo },
  })
  const names = { tenant: 't', node: 'n', credential: '', agent: '' }
  session.receive(encodeFrame({ kind: 'hello', versions: [1, version], features: 0, ...names }))
  const request = { request: 1, id: 'd', type: 'doc', actor: '', window: 0, resume: undefined }
  session.receive(encodeFrame({ kind: 'subscribe', ...request, from: { by: 'nothing' } }))
  await turn()
  heard.length = 0
  const send = (channel: number, handle = document.handle): void =>
    session.receive(encodeFrame({ kind: 'request-extension', handle, channel, payload: Uint8Array.of(5) }))
  return { session, heard, ends, send }
}

it('serves a channel until the subscription ends, and ignores unknown channels and handles', async () => {
  const { session, heard, ends, send } = await subscribed(8)
  send(3)
  send(9, 999)
  send(9)
  send(9)
  session.end(1008, 'unauthenticated', 'revoked')
  const echoed = { kind: 'extension', channel: 9, payload: Uint8Array.of(5) }
  expect(heard).toMatchObject([echoed, echoed, { kind: 'goodbye' }])
  expect(ends).toEqual(['unauthenticated'])
})

it('refuses extension frames before version 8', async () => {
  const { heard, send } = await subscribed(7)
  send(9)
  expect(heard).toMatchObject([{ kind: 'goodbye', code: 'malformed' }])
})

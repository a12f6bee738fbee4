import { expect, it } from 'vitest'
import { encodeFrame, Packer, protocolVersion, ServerSession } from '../../src/index.ts'
import type { ExtensionSubscriber } from '../../src/internal.ts'
import { decodeServerFrame } from '../../src/session/wire/frame-codec.ts'
import { TestHost, turn } from './host.ts'

/** Subscribes to a document of a host that echoes the messages of channel 9. */
async function subscribed() {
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
    link: { waitingBytes: 0, send: (bytes) => heard.push(decodeServerFrame(bytes)), close() {}, drop() {} },
    host: {
      storeId: 'store',
      admit: async (hello) => hello,
      open: async () => ({ document, known: 0, knownCheck: 0, isLacking: false }),
    },
    extensions: { 9: echo },
  })
  const names = { tenant: 't', node: 'n', credential: '', agent: '' }
  session.receive(encodeFrame({ kind: 'hello', versions: [protocolVersion, protocolVersion], features: 0, ...names }))
  const request = {
    request: 1,
    id: 'd',
    type: 'doc',
    actor: '',
    window: 0,
    resume: undefined,
    deflates: false,
    shortens: false,
  }
  session.receive(encodeFrame({ kind: 'subscribe', ...request, from: { by: 'nothing' } }))
  await turn()
  heard.length = 0
  const send = (channel: number, handle = document.handle): void =>
    session.receive(encodeFrame({ kind: 'request-extension', handle, channel, payload: Uint8Array.of(5) }))
  return { session, heard, ends, send }
}

it('serves a channel until the subscription ends, and ignores unknown channels and handles', async () => {
  const { session, heard, ends, send } = await subscribed()
  send(3)
  send(9, 999)
  send(9)
  send(9)
  session.end(1008, 'unauthenticated', 'revoked')
  const echoed = { kind: 'extension', channel: 9, payload: Uint8Array.of(5) }
  expect(heard).toMatchObject([echoed, echoed, { kind: 'goodbye' }])
  expect(ends).toEqual(['unauthenticated'])
})
